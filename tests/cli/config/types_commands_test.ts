/** The `types` commands with a configuration file, and their options that have no effect. */
import assert from "node:assert/strict";
import { read, refusalOf } from "../types/support.ts";
import { withOperator } from "./support.ts";

const types = {
  "order.old": { archived: true },
  "order.paid": {
    description: "long ".repeat(300),
    group: "orders",
    schema: { type: "object", required: ["total"] },
  },
  "order.sent": { schemas: { 1: { type: "string" } } },
};
const FILE = {
  types,
  endpoints: { crm: { url: "${PYLOTA_UNSET}", events: ["*"] } },
};

Deno.test(
  "types push and generate: a configuration's types mean what they mean to config apply",
  withOperator(async (o) => {
    await o.call("PUT", "/v1/event-types/order.paid", { deprecated: true });
    assert.match(
      (await o.expect(0, "types push --yes", FILE)).notices.join(),
      /endpoints is a section that only/,
    );
    await o.expect(0, "config diff", { types, endpoints: {} });
    await o.expect(0, "types push --check", FILE);
    await Deno.writeTextFile(
      `${o.folder}/a.json`,
      JSON.stringify({ ...FILE, environment: "${PYLOTA_UNSET}" }),
    );
    await o.expect(0, `config export --output ${o.folder}/a.yaml`);
    const ofService = await o.expect(0, "types generate --lang ts");
    for (const name of ["a.json", "a.yaml"]) {
      assert.deepEqual(
        await o.expect(
          0,
          `types generate --lang ts --from ${o.folder}/${name}`,
        ),
        ofService,
      );
    }
    assert.match(
      (await o.expect(1, "types push", { branding: { name: "Shop" } })).text,
      /types is missing/,
    );
  }),
);

Deno.test("types file: a type may have the name of a section", async () => {
  for (
    const file of [{ types: { description: "A" } }, {
      branding: {},
      environment: {},
    }, {
      types: {},
      "a.b": {},
    }]
  ) {
    assert.deepEqual(
      [...(await read({ "t.json": file })).types.keys()],
      Object.keys(file),
    );
  }
  assert.equal(
    (await read({ "t.json": { types: {}, endpoints: {} } })).types.size,
    0,
  );
  assert.match(
    await refusalOf({ "t.yaml": "types:\n a:\n  shema: {}" }),
    /line 3: types.a.shema .*"schema"/,
  );
});

Deno.test(
  "types and config: what has no effect gets a warning",
  withOperator(async (o) => {
    await o.expect(0, "config apply", {
      types,
      policies: { a: { endpoint_defaults: { body: "data" } } },
    });
    const generate = "types generate --lang ts";
    const cases: [string, RegExp, object?][] = [
      [`${generate} --decimal --client`, /--decimal has no effect.*--client/],
      [`${generate} --body data`, /--body has no effect/],
      [
        `${generate} --from ${o.folder}/file --tenant a`,
        /--tenant has no effect/,
      ],
      ["types push --body envelope", /--body has no effect/, { a: {} }],
      ["types push --check", /mandatory/, { b: { schema: { mandatory: [] } } }],
      ["config export --json --format yaml", /--format has no effect/],
      [`config export --format yaml --output ${o.folder}/a.json`, /gets YAML/],
      ["config diff", /endpoint_defaults.body is set on the service/, {
        policies: { a: { endpoint_defaults: { svix_headers: true } } },
      }],
    ];
    for (const [words, warning, file] of cases) {
      assert.match((await o.run(words, file)).notices.join(), warning);
    }
    await assert.rejects(
      o.run("types delete a --tenant a"),
      /deleted for this tenant/,
    );
  }),
);
