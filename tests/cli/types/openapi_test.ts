/** The webhooks of an OpenAPI document as event types. */
import assert from "node:assert/strict";
import { errorsOf } from "../../lib/json_schema/support.ts";
import { read, refusalOf } from "./support.ts";

const ref = (name: string) => ({ $ref: `#/components/schemas/${name}` });
const object = (properties: object) => ({ type: "object", properties });
const TEXT = { type: "string" }, ORDER = object({ id: TEXT });

const hook = (media: object, more: object = {}) => ({
  post: { ...more, requestBody: { content: { "application/json": media } } },
});
const api = (webhooks: object, schemas: object = {}) => ({
  "api/openapi.json": { openapi: "3.1.0", webhooks, components: { schemas } },
});
const said = (warnings: { path: string; message: string }[]) =>
  warnings.map(({ path, message }) => `${path} ${message}`).join("\n");

Deno.test("OpenAPI: references to path items, bodies, examples and schemas are followed", async () => {
  const { types, warnings } = await read({
    "openapi.yaml": `openapi: 3.1.0
webhooks:
  order.paid: { $ref: "#/components/pathItems/Paid" }
  ping: { post: { summary: A ping. } }
components:
  pathItems:
    Paid:
      post:
        summary: Paid
        description: An order was paid.
        requestBody: { $ref: "#/components/requestBodies/Order" }
  requestBodies:
    Order:
      content:
        application/xml: { schema: { type: string } }
        application/vnd.shop+json; charset=utf-8:
          schema: { $ref: "#/components/schemas/Order" }
          examples: { small: { $ref: "#/components/examples/Small" } }
  examples:
    Small: { value: { id: ord_1 } }
  schemas:
    Order: { type: object, properties: { id: { type: string } } }
`,
  });
  assert.deepEqual([...types], [
    ["order.paid", { description: "An order was paid.", schema: ORDER, example: { id: "ord_1" } }],
    ["ping", { description: "A ping.", schema: {}, example: null }],
  ]);
  assert.deepEqual(warnings, []);
});

Deno.test("OpenAPI: a type's schema holds what it references and nothing else, cycles included", async () => {
  const data = { const: ref("Unused") };
  const pay = {
    oneOf: [ref("Card")],
    discriminator: { propertyName: "kind", mapping: { card: "Card", cash: ref("Cash").$ref } },
  };
  const { types } = await read(api({ a: hook({ schema: ref("Order") }) }, {
    Order: object({ lines: { items: ref("Line") }, pay, $ref: data, id: ref("Card/properties/id") }),
    Line: object({ order: ref("Order"), next: ref("Line") }),
    Card: object({ id: { type: "integer" } }),
    Cash: TEXT,
    Unused: { type: "null" },
  }));
  const local = (name: string) => ({ $ref: `#/$defs/${name}` });
  const mapping = { card: "#/$defs/Card", cash: "#/$defs/Cash" };
  assert.deepEqual(types.get("a")!.schema, {
    ...object({
      lines: { items: local("Line") },
      pay: { oneOf: [local("Card")], discriminator: { propertyName: "kind", mapping } },
      $ref: data,
      id: local("id"),
    }),
    $defs: {
      Line: object({ order: { $ref: "#" }, next: local("Line") }),
      Card: object({ id: { type: "integer" } }),
      Cash: TEXT,
      id: { type: "integer" },
    },
  });
});

Deno.test("OpenAPI: a discriminator names its branches in the bundle, also those that were renamed", async () => {
  const pet = object({ kind: TEXT });
  const union = {
    oneOf: [ref("Cat"), ref("Dog"), ref("3Toed"), ref("Home"), { $ref: "Fish.json" }],
    discriminator: { propertyName: "kind", mapping: { dog: ref("Dog").$ref } },
  };
  const { types } = await read({
    ...api({ a: hook({ schema: ref("Home") }) }, {
      Home: object({ other: ref("Other/properties/Cat"), pet: union }),
      Other: object({ Cat: TEXT }),
      Cat: pet,
      Dog: pet,
      "3Toed": pet,
    }),
    "api/Fish.json": pet,
  });
  const errors = (kind: string) => errorsOf(types.get("a")!.schema, { pet: { kind } });
  for (const kind of ["Cat", "dog", "3Toed", "Home", "Fish"]) assert.deepEqual(errors(kind), [], kind);
  assert.match(errors("Bird").join(), /satisfies several/);
});

Deno.test("OpenAPI: pasted $defs, anchors, ids and relative files are resolved", async () => {
  const items = (target: string, more: object = {}) => hook({ schema: { items: { $ref: target }, ...more } });
  const { types } = await read({
    ...api({
      pasted: items("#/$defs/Id", { $defs: { Id: TEXT } }),
      anchor: items("#id"),
      id: items("https://shop.example/id"),
      file: { $ref: "hooks/paid%20order.yaml" },
    }, { A: { $anchor: "id", ...TEXT }, B: { $id: "https://shop.example/id", ...TEXT } }),
    "api/hooks/paid order.yaml": items("../common.json#/Id"),
    "api/common.json": { Id: TEXT },
  });
  assert.equal(types.size, 4);
  for (const [name, { schema }] of types) {
    const { items, $defs } = schema as { items: { $ref: string }; $defs: object };
    assert.deepEqual(Object.entries($defs), [[items.$ref.replace("#/$defs/", ""), TEXT]], name);
  }
});

Deno.test("OpenAPI: 3.0 has x-webhooks, and ignores constraints beside a $ref", async () => {
  const webhooks = {
    a: hook({ schema: object({ id: { ...ref("Id"), maxLength: 1, description: "Ours." } }) }),
  };
  const idIn = async (document: object) => {
    const { types } = await read({ "api.json": { ...document, components: { schemas: { Id: TEXT } } } });
    return (types.get("a")!.schema as { properties: { id: unknown } }).properties.id;
  };
  const kept = { $ref: "#/$defs/Id", description: "Ours." };
  assert.deepEqual(await idIn({ openapi: "3.0.3", "x-webhooks": webhooks }), kept);
  assert.deepEqual(await idIn({ openapi: "3.1.1", webhooks, "x-webhooks": webhooks }), {
    ...kept,
    maxLength: 1,
  });
});

Deno.test("OpenAPI: of a body that is an envelope, the data is registered under the type it states", async () => {
  const envelope = (type: string) => ({
    allOf: [ref("Base"), object({ type: { const: type }, data: ref("Order") })],
  });
  const files = api({
    order_paid: hook({ schema: envelope("order.paid"), example: { type: "order.paid", data: { id: "1" } } }),
    standard: hook({ schema: object({ type: TEXT, timestamp: TEXT, data: ref("Order") }) }),
    any: hook({ schema: { oneOf: [envelope("order.sent"), envelope("order.lost")] } }),
    upload: hook({ schema: object({ type: TEXT, size: TEXT, data: ref("Order") }) }),
  }, { Order: ORDER, Base: object({ type: TEXT, id: TEXT }) });
  const { types, warnings } = await read(files);
  const unwrapped = [...types].filter(([, { schema }]) => JSON.stringify(schema) === JSON.stringify(ORDER));
  assert.deepEqual(unwrapped.map(([name]) => name), ["order.paid", "standard", "order.sent", "order.lost"]);
  assert.deepEqual(types.get("order.paid")!.example, { id: "1" });
  assert.match(said(warnings), /^standard has an envelope .*--body data/m);
  assert.deepEqual([...(await read(files, "data")).types.keys()], [
    "order_paid",
    "standard",
    "any",
    "upload",
  ]);
  assert.deepEqual((await read(files, "envelope")).types.get("upload")!.schema, ORDER);
  assert.match(await refusalOf(api({ a: hook({ schema: ORDER }) }), "envelope"), /a has no data field/);
});

Deno.test("OpenAPI: an example or a default of the type field shows an envelope", async () => {
  const body = (type: object) => object({ id: TEXT, type, created_at: TEXT, account: TEXT, data: ORDER });
  const schemasOf = async (type: object) => {
    const shared = hook({ schema: body(type) });
    const files = api({ "pay.made": shared, "pay.failed": shared }, {
      Type: { ...TEXT, example: "pay.made" },
    });
    return [...(await read(files)).types].map(([name, { schema }]) => [name, schema]);
  };
  for (
    const type of [
      { ...TEXT, example: "pay.made" },
      { ...TEXT, default: "pay.made" },
      { ...TEXT, examples: ["other", "pay.made"] },
      { ...TEXT, examples: { made: { value: "pay.made" } } },
      ref("Type"),
    ]
  ) {
    assert.deepEqual(
      await schemasOf(type),
      [["pay.made", ORDER], ["pay.failed", ORDER]],
      JSON.stringify(type),
    );
  }
  const image = { ...TEXT, example: "image" };
  assert.deepEqual((await schemasOf(image))[0], ["pay.made", body(image)]);
});

Deno.test("OpenAPI: a payload that merely has a type and data keeps its name and its fields", async () => {
  const body = (type: object, more: object = {}) => object({ type, data: ORDER, ...more });
  const payloads = {
    "chart.saved": body(TEXT),
    "chart.drawn": body({ const: "line" }),
    "file.uploaded": body({ enum: ["image/png", "video/mp4"] }, { id: TEXT, created_at: TEXT }),
    "message.posted": { oneOf: [body({ const: "text" }), body({ const: "image" })] },
  };
  const { types, warnings } = await read(api({
    ...Object.fromEntries(Object.entries(payloads).map(([name, schema]) => [name, hook({ schema })])),
    orderPaid: hook({ schema: body(TEXT), example: { type: "order.paid", data: { id: "1" } } }),
  }));
  assert.deepEqual(Object.fromEntries([...types].map(([name, { schema }]) => [name, schema])), {
    ...payloads,
    orderPaid: ORDER,
  });
  assert.match(said(warnings), /^chart\.saved has a type and data .*--body envelope/m);
});

Deno.test("OpenAPI: what cannot be taken as it is gets a warning and blocks nothing", async () => {
  const { types, warnings } = await read(api({
    stale: hook({ schema: ORDER, example: { id: 1 } }),
    second: hook({ schema: ORDER, examples: { old: { value: { id: 1 } }, new: { value: { id: "1" } } } }),
    long: hook({}, { description: "x".repeat(2_000) }),
    "New order": hook({}, { operationId: "order.created" }),
    "webhook.test": hook({}),
    form: { post: { requestBody: { content: { "multipart/form-data": { schema: ORDER } } } } },
  }));
  assert.deepEqual([...types.keys()], ["stale", "second", "long", "order.created", "form"]);
  assert.deepEqual(types.get("stale"), { description: "", schema: ORDER, example: null });
  assert.deepEqual(types.get("second")!.example, { id: "1" });
  assert.match(
    said(warnings),
    /^stale gets no example, because example\.id must be .*\nlong .* cut .*\norder\.created .*operationId.*\nwebhook\.test is skipped.*\nform has no JSON/,
  );
});

Deno.test("OpenAPI: every reference that cannot be followed is refused by name", async () => {
  const refused: [string, RegExp][] = [
    ["https://shop.example/order.json", /is a URL, and none is fetched/],
    ["#/components/schemas/Odrer", /points to nothing/],
    ["#/components/schemas/Loop", /leads back to itself/],
    ["missing.yaml", /does not exist/],
    ["../private.json", /outside the document's folder/],
    ["broken.json", /line 1, column 2/],
  ];
  const webhooks = Object.fromEntries(refused.map(([$ref], i) => [`t${i}`, hook({ schema: { $ref } })]));
  const message = await refusalOf({
    ...api(webhooks, { Loop: ref("Loop") }),
    "private.json": {},
    "api/broken.json": "{x",
  });
  for (const [i, [target, cause]] of refused.entries()) {
    const line = message.split("\n")[i + 1]!;
    assert.ok(line.startsWith(`  t${i} has the $ref "${target}"`), line);
    assert.match(line, cause);
  }
  assert.match(await refusalOf(api({})), /webhooks is missing or empty/);
});
