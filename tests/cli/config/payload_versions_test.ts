/** The list of payload versions in a configuration file. */
import assert from "node:assert/strict";
import { URL_OK } from "../../routes/api/support.ts";
import { withOperator } from "./support.ts";

const crm = { url: URL_OK, events: ["*"], all_tenants: true };

Deno.test(
  "config: one file lists versions and pins an endpoint, which no later file moves by accident",
  withOperator(async (o) => {
    const file = { payload_versions: ["a", "b"], endpoints: { crm: { ...crm, payload_version: "a" } } };
    await o.expectNoWrite(3, "config diff", file);
    await o.expect(0, "config apply", file);
    await o.expect(0, "config apply", { payload_versions: ["a", "b", "c"], endpoints: { crm } });
    assert.deepEqual((await o.call("GET", "/v1/payload-versions")).endpoints, { a: 1, b: 0, c: 0 });
    for (
      const [text, says] of [
        ["payload_versions: [b, c]", /1 endpoint off a/],
        ["payload_versions: []", /1 endpoint off a/],
        ["payload_versions: [a, 1.10]", /line 1: .* must be a string/],
        ["payload_versions: a", /must be a list/],
        [
          "payload_versions: [a, d]\ntypes: { t: { schemas: { d: { type: text } } } }",
          /types.t.schemas.d.type/,
        ],
      ]
    ) assert.match((await o.expectNoWrite(1, "config apply", text)).text, says);
    await o.expect(0, "config apply --yes", "payload_versions: { versions: [b, 2026-10-01], force: true }");
    assert.deepEqual((await o.call("GET", "/v1/payload-versions")).endpoints, { b: 1, "2026-10-01": 0 });
    await o.becomePartner();
    assert.match(
      (await o.expectNoWrite(1, "config apply", { payload_versions: ["z"] })).text,
      /platform key/,
    );
  }),
);

Deno.test(
  "config: an export names the version of an endpoint from before the list, and matches the service",
  withOperator(async (o) => {
    await o.expect(0, "config apply", { endpoints: { crm } });
    assert.doesNotMatch((await o.expect(0, "config export")).text, /payload_version/);
    await o.expect(0, "config apply", { payload_versions: ["1", "2"] });
    const { json, text } = await o.expect(0, "config export");
    assert.deepEqual([json.payload_versions, json.endpoints.crm.payload_version], [["1", "2"], "1"]);
    await o.expectNoWrite(0, "config diff", text);
  }),
);

Deno.test(
  "config: a removed version, and a changed schema of a listed one, are breaking",
  withOperator(async (o) => {
    const types = (a: string, unlisted: string) => ({
      t: { schemas: { a: { type: a }, unlisted: { type: unlisted } } },
    });
    await o.expect(0, "config apply", { payload_versions: ["a", "b"], types: types("string", "string") });
    await o.expect(3, "config diff", { payload_versions: ["a", "b", "c"], types: types("string", "number") });
    assert.match(
      (await o.expect(4, "config diff", { types: types("number", "string") })).text,
      /! versions\.a /,
    );
    assert.match((await o.expect(4, "config diff", { payload_versions: ["b"] })).text, /! a is removed/);
  }),
);

Deno.test(
  "config: a name in schemas that is no version gets one warning, also where its type is unchanged",
  withOperator(async (o) => {
    const warned = async (file: object) =>
      (await o.expect(0, "config apply", file)).notices.join().match(
        /schemas\.\w+(?= is not a payload version)/g,
      );
    const types = { t: { schemas: { V1: {} } } };
    assert.equal(await warned({ types }), null);
    assert.deepEqual(await warned({ payload_versions: ["v1"], types }), ["schemas.V1"]);
    const changed = { t: { schemas: { V1: {}, v2: {} } } };
    assert.deepEqual(await warned({ payload_versions: ["v1", "v2"], types: changed }), ["schemas.V1"]);
  }),
);
