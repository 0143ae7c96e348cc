/** What `config apply` changes, and what it must leave alone. */
import assert from "node:assert/strict";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { ALL, type Json, URL_OK } from "../../routes/api/support.ts";
import { secretOf, withOperator } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const HOOK = { url: URL_OK, events: ["*"] };
const GOOD = {
  types: { "order.paid": {} },
  branding: { name: "Shop" },
  portal_options: { disabled_kinds: ["s3"] },
  policies: { acme: { keep_answers: false } },
  endpoints: { first: { ...HOOK, url: `${URL_OK}/first`, all_tenants: true, svix_id: "ep_1" } },
};
const many = (count: number, settings: object): object =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`n.n${i}`, settings]));

Deno.test(
  "config: a fault in the last entry changes nothing, and is named with its place",
  withOperator(async (o) => {
    await o.call("POST", "/v1/webhooks", { ...HOOK, url: `${URL_OK}/stored`, external_id: "stored" });
    const ofEndpoint: [object, RegExp][] = [
      [{ url: "https://127.0.0.1/in" }, /\.url /],
      [{ filter: { total: { $big: 1 } } }, /\.filter/],
      [{ transformation: { code: "export default (" } }, /transformation.code does not load/],
      [{ events: ["order.payed"] }, /events.0 .*"order.paid"/],
      [{ timout_seconds: 5 }, /timout_seconds is not a known field; the nearest is "timeout_seconds"/],
      [{ auth: { type: "bearer", tokn: "x" } }, /auth.tokn .* "token"/],
      [{ svix_id: "ep_1" }, /2 endpoints with the id "ep_1"|svix_id cannot change/],
    ];
    const cases: [keyof typeof GOOD, object, RegExp][] = [
      ["endpoints", { stored: { ...HOOK, integration: "slack" } }, /integration cannot change/],
      ["endpoints", many(19, HOOK), /would make 21 endpoints/],
      ["types", { last: { schema: { type: "text" } } }, /types.last.schema.type/],
      ["types", { last: { schema: { type: "string" }, example: 1 } }, /types.last.example/],
      ["policies", { last: { retention: { event_days: 1 } } }, /"events_days"/],
      ["branding", { colour: "#000000" }, /branding.colour .* "color"/],
    ];
    for (const name of sized(["stored"], ["new", "stored"])) {
      for (const [fault, message] of ofEndpoint) {
        cases.push(["endpoints", { [name]: { ...HOOK, ...fault } }, message]);
      }
    }
    for (const [section, last, message] of cases) {
      const file = { ...GOOD, [section]: { ...GOOD[section], ...last } };
      assert.match((await o.expectNoWrite(1, "config apply --prune", file)).text, message);
    }
  }),
);

Deno.test(
  "config: a key does only what its permissions and its level allow",
  withOperator(async (o) => {
    const admin = o.key, { endpoints: _, ...readable } = GOOD;
    o.key = (await o.api.key({ permissions: ALL.filter((one) => one !== "tenants:manage") })).secret;
    assert.match((await o.expectNoWrite(1, "config apply", GOOD)).text, /policies needs .* tenants:manage/);
    const body = { entries: [{ section: "policies", name: "acme", settings: {} }] };
    assert.equal((await o.api.call("POST", "/v1/config/apply", { key: o.key, body })).status, 403);
    o.key = (await o.api.key({ permissions: ALL.filter((one) => one.endsWith(":read")) })).secret;
    await o.expectNoWrite(3, "config diff", readable);
    assert.match((await o.expect(1, "config diff", GOOD)).text, /lacks webhooks:manage/);
    o.key = (await o.api.key({ level: "tenant", tenant_id: await o.api.tenant(admin, "acme") })).secret;
    assert.match((await o.expect(1, "config export")).text, /platform or partner key/);
    o.key = admin;
    await o.becomePartner();
    const limited = { ...GOOD, policies: { acme: { max_endpoints: 5 } } };
    assert.match((await o.expectNoWrite(1, "config apply", limited)).text, /platform-level key/);
  }),
);

Deno.test(
  "config: only --prune deletes, and only the key's own entries in the file's sections",
  withOperator(async (o) => {
    const empty = { types: {}, branding: {}, portal_options: {}, policies: {}, endpoints: {} },
      platform = o.key;
    await o.expect(0, "config apply", GOOD);
    const { id } = await o.call("POST", "/v1/tenants/acme/webhooks", { ...HOOK, external_id: "first" });
    await o.expect(3, "config diff", empty);
    await o.expectNoWrite(0, "config apply", empty);
    const unstated = await o.expectNoWrite(0, "config apply --prune", { policies: { acme: {} } });
    assert.match(unstated.notices.join(), /keep_answers is set on the service/);
    await o.becomePartner();
    assert.deepEqual((await o.expect(0, "config export")).json, empty);
    await o.expectNoWrite(0, "config apply --prune", empty);
    o.key = platform;
    await o.expectNoWrite(4, "config diff --prune", empty);
    await o.expect(0, "config apply --prune --yes", empty);
    assert.deepEqual((await o.expect(0, "config export")).json, { ...empty, policies: GOOD.policies });
    await o.call("GET", `/v1/webhooks/${id}`);
  }),
);

Deno.test(
  "config: a changed URL or secret updates the same endpoint, and no value is printed",
  withOperator(async (o) => {
    const { id } = await o.call("POST", "/v1/webhooks", { ...HOOK, headers: { "X-Key": "hidden-1" } });
    const [name] = Object.keys((await o.expect(0, "config export")).json.endpoints);
    const entry = {
      ...HOOK,
      url: "https://${PYLOTA_HOST}/in",
      headers: { "X-Key": "${PYLOTA_A}" },
      secret: "${PYLOTA_B}",
    };
    const file = { endpoints: { [name!]: entry } };
    o.env = { PYLOTA_HOST: "hidden.example.com", PYLOTA_A: "hidden-2\r\n", PYLOTA_B: secretOf("B") };
    const applied = await o.expect(0, "config apply --yes", file);
    assert.deepEqual(applied.json.changes[0].fields.map(({ field }: Json) => field), [
      "url",
      "headers.x-key",
      "secret",
    ]);
    await o.expect(0, "config diff", file);
    assert.notEqual((await o.call("GET", `/v1/webhooks/${id}`)).previous_secret_expires_at, null);
    await o.call("POST", `/v1/webhooks/${id}/test`);
    assert.match(Deno.inspect(o.api.dialled), /"hidden-2"/);
    const refused = await o.expect(1, "config diff", {
      endpoints: { a: { ...HOOK, events: ["${PYLOTA_A}"] } },
    });
    assert.doesNotMatch(JSON.stringify([applied, refused]), /hidden|whsec_/);
  }),
);

Deno.test(
  "config: an endpoint that is paused or that the service disabled stays so",
  withOperator(async (o) => {
    const { id } = await o.call("POST", "/v1/webhooks", { ...HOOK, external_id: "a" }),
      key = endpointKeys.endpoint(id);
    const { value } = await o.api.kv.get<EndpointRow>(key);
    await o.api.kv.set(key, { ...value, enabled: false, disabled_reason: "failing", paused_at: 1 });
    await o.expect(0, "config diff", { endpoints: { a: HOOK } });
    await o.expect(0, "config apply", { endpoints: { a: { ...HOOK, enabled: true } } });
    const { enabled, paused_at } = await o.call("GET", `/v1/webhooks/${id}`);
    assert.ok(enabled && paused_at);
  }),
);

Deno.test(
  "config: hundreds of types take a few requests",
  withOperator(async (o) => {
    const file = { types: many(210, {}) };
    await o.expect(0, "config apply", file);
    await o.expect(0, "config diff", file);
    assert.ok(o.requests <= 20, String(o.requests));
  }),
);
