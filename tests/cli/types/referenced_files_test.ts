/** A type's schema may be in files of its own, which refer to each other by path or by `$id`. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { faultsOf } from "../../../cli/types/definition.ts";
import { withOperator } from "../config/support.ts";
import { type Files, read, refusalOf } from "./support.ts";

const BASE = "https://schemas.example.com/v1/";
const ORDER = { $ref: "schemas/order.json" };
const SCHEMAS: Files = {
  "schemas/order.json": {
    $id: `${BASE}order-paid`,
    properties: {
      lines: { $ref: "parts/lines" },
      buyer: { $ref: `${BASE}parts/person#/$defs/name` },
      parent: { $ref: "#" },
    },
  },
  "schemas/shared/a.json": { $id: `${BASE}parts/lines`, type: "array", items: { $ref: "line" } },
  "schemas/shared/b.yaml": `$id: ${BASE}parts/line\nproperties: { count: { type: integer } }`,
  "schemas/person.json": { $id: `${BASE}parts/person`, $defs: { name: { type: "string" } } },
  "schemas/broken.json": '{ "$id": ',
};
const FORMATS: Record<string, object> = {
  "a file of types": { a: { schema: ORDER } },
  "a configuration": { types: { a: { schema: ORDER } } },
  "an OpenAPI document": {
    openapi: "3.1.0",
    webhooks: { a: { post: { requestBody: { content: { "application/json": { schema: ORDER } } } } } },
  },
};

/** The places at which the type `a` refuses the data. */
async function refusedIn(files: Files, example: object): Promise<string[]> {
  const type = (await read(files)).types.get("a")!;
  return faultsOf("a", { ...type, example }).map(({ path }) => path);
}

Deno.test("types: every format follows a $ref to a file, and an $id among the files beside it", async () => {
  for (const [format, document] of Object.entries(FORMATS)) {
    const files = { "main.json": document, ...SCHEMAS };
    assert.deepEqual(await refusedIn(files, { lines: [{ count: 1 }], buyer: "Ada", parent: {} }), [], format);
    assert.deepEqual(
      await refusedIn(files, { lines: [{ count: "1" }], buyer: 7, parent: { lines: 1 } }),
      ["example.lines.0.count", "example.buyer", "example.parent.lines"],
      format,
    );
  }
});

Deno.test("types: # stays the schema itself, and one without other files stays as written", async () => {
  const own = { $id: "own", properties: { n: { $ref: "#/$defs/n" } }, $defs: { n: { type: "integer" } } };
  const mixed = { ...own, properties: { ...own.properties, order: ORDER, next: { $ref: "#" } } };
  const files = { "main.json": { a: { schema: mixed }, b: { schema: own } }, ...SCHEMAS };
  assert.deepEqual((await read(files)).types.get("b")!.schema, own);
  assert.deepEqual(await refusedIn(files, { order: { buyer: 1 }, next: { n: "1" } }), [
    "example.order.buyer",
    "example.next.n",
  ]);
});

Deno.test("types: the nearest $id counts, and a reference that is missing or ambiguous is refused", async () => {
  const referring = { $id: `${BASE}a`, properties: { n: { $ref: "n" } } };
  const versions = {
    "v1/a.json": referring,
    "v1/n.json": { $id: `${BASE}n`, type: "string" },
    "v2/a.json": referring,
    "v2/n.json": { $id: `${BASE}n`, type: "integer" },
  };
  const to = ($ref: string): Files => ({ "main.json": { a: { schema: { $ref } } }, ...versions });
  assert.deepEqual(await refusedIn(to("v1/a.json"), { n: 1 }), ["example.n"]);
  assert.deepEqual(await refusedIn(to("v2/a.json"), { n: 1 }), []);
  assert.match(await refusalOf(to(`${BASE}n`)), /a: schema has the \$ref .* is the \$id of both/);
  assert.match(await refusalOf(to("v3/a.json")), /a file that does not exist/);
  assert.match(await refusalOf(to(`${BASE}other`)), /is a URL, and none is fetched/);
  const wide = Buffer.from(JSON.stringify(versions["v2/n.json"]), "utf16le");
  assert.match(
    await refusalOf({ ...to("v2/a.json"), "v2/n.json": wide }),
    /n\.json, whose encoding is not UTF-8/,
  );
  const outside = { "in/main.json": { a: { schema: { $ref: "../private.json" } } }, "private.json": {} };
  assert.match(await refusalOf(outside), /outside the document's folder/);
});

Deno.test(
  "config apply: a type's schemas come from files, and a changed file is a difference",
  withOperator(async (o) => {
    const write = (type: string): Promise<void> =>
      Deno.writeTextFile(`${o.folder}/n.json`, JSON.stringify({ properties: { n: { type } } }));
    const file = { types: { a: { schema: { $ref: "n.json" }, schemas: { 1: { $ref: "n.json" } } } } };
    assert.match((await o.expectNoWrite(1, "config apply", file)).text, /types.a.schemas.1 has the \$ref/);
    await write("string");
    await o.expect(0, "config apply", file);
    const { schema, schemas } = await o.call("GET", "/v1/event-types/a");
    assert.deepEqual([schema.properties.n.type, schemas[1].properties.n.type], ["string", "string"]);
    await o.expect(0, "types push --check", file);
    await write("integer");
    await o.expect(4, "config diff", file);
  }),
);
