/** What several entries exceed together, or only the write would refuse, is found before the first change. */
import assert from "node:assert/strict";
import { MAX_PREVIOUS_SECRETS } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { MAX_SOURCES_PER_TENANT } from "../../../actors/accounts/sources/sources.ts";
import { ALL, URL_OK } from "../../routes/api/support.ts";
import { type Operator, secretOf, withOperator } from "./support.ts";

const HOOK = { url: URL_OK, events: ["*"], all_tenants: true };
const handler = (path: string, more = {}): object => ({ url: `${URL_OK}/${path}`, ...more });
const source = (endpoints: object): object => ({ provider: "github", tenant: "ours", endpoints });

/** `diff` and `apply` refuse the file alike, and an earlier entry of it is not applied. */
async function expectRefusal(o: Operator, file: object, message: RegExp, options = ""): Promise<void> {
  for (const words of [`config diff${options}`, `config apply --yes${options}`]) {
    assert.match((await o.expectNoWrite(1, words, { branding: { name: "New" }, ...file })).text, message);
  }
}

Deno.test(
  "config: the handlers of a tenant count together, against the limit that the same file sets",
  withOperator(async (o) => {
    const two = { a: source({ x: handler("x"), y: handler("y") }) };
    const apart = { a: source({ x: handler("x") }), b: source({ y: handler("y") }) };
    const tooMany = /would make 2 endpoints in the tenant "ours", and the limit is 1/;
    const limited = (max_endpoints: number): object => ({ policies: { ours: { max_endpoints } } });
    await expectRefusal(o, { ...limited(1), sources: two }, tooMany);
    await o.expect(0, "config apply", limited(1));
    for (const sources of [two, apart]) await expectRefusal(o, { sources }, tooMany);
    await o.expect(0, "config apply", { sources: { a: apart.a } });
    await o.expect(0, "config apply", { ...limited(2), sources: apart });
  }),
);

Deno.test(
  "config: new sources count together, and two entries cannot take one name",
  withOperator(async (o) => {
    for (let i = 1; i < MAX_SOURCES_PER_TENANT; i++) {
      await o.call("POST", "/v1/tenants/ours/sources", { name: `s${i}`, provider: "github" });
    }
    await expectRefusal(o, { sources: { a: source({}), b: source({}) } }, /sources.b would make 101 sources/);
    const named = { provider: "github", endpoints: { app: handler("x", { external_id: "app" }) } };
    await expectRefusal(o, { sources: { a: named, b: named } }, /2 endpoints with the id "app"/);
    await expectRefusal(o, { policies: { acme: {}, Acme: {} } }, /2 tenants named "acme"/);
  }),
);

Deno.test(
  "config: a rotation or a move that the service would refuse is found in the plan",
  withOperator(async (o) => {
    const headers = { "X-Key": "k" }, { all_tenants: _, ...body } = HOOK;
    const { id } = await o.call("POST", "/v1/webhooks", { ...body, headers, external_id: "crm" });
    for (let i = 0; i < MAX_PREVIOUS_SECRETS; i++) {
      await o.call("POST", `/v1/webhooks/${id}/rotate-secret`, {});
    }
    const rotated = { endpoints: { crm: { ...HOOK, headers, secret: secretOf("A") } } };
    await expectRefusal(o, rotated, /previous secrets are still signing/);
    const moved = { ...HOOK, url: "https://other.example.com/in", headers: { "X-Key": "${PYLOTA_K}" } };
    const refusal = await o.expectNoWrite(1, "config apply --yes", { endpoints: { crm: moved } });
    assert.match(refusal.text, /needs the variable PYLOTA_K/);
  }),
);

Deno.test(
  "config diff: it names a permission that the key lacks for apply",
  withOperator(async (o) => {
    o.key = (await o.api.key({ permissions: ALL.filter((one) => one !== "tenants:manage") })).secret;
    const { notices } = await o.expect(3, "config diff", { policies: { acme: {} } });
    assert.match(notices.join(), /policies needs a key with the permission tenants:manage/);
  }),
);

Deno.test(
  "config: a renamed entry is refused, with the command that renames its endpoint, and listed twins are not",
  withOperator(async (o) => {
    const slack = { ...HOOK, integration: "slack", url: "https://hooks.slack.com/services/T0/B0/secret" };
    for (const entry of [HOOK, slack]) {
      await o.expect(0, "config apply --prune --yes", { endpoints: { old: entry } });
      const file = { endpoints: { renamed: entry } };
      await expectRefusal(o, file, /has the URL of the endpoint "old".*--external-id "renamed"/);
      await expectRefusal(o, file, /has the URL of the endpoint "old"/, " --prune");
      await o.expect(0, "config apply", { endpoints: { old: entry, twin: entry } });
      await o.expect(0, "config apply --prune --yes", { endpoints: {} });
    }
    await o.expect(0, "config apply", { sources: { a: source({ old: handler("x") }) } });
    const file = { sources: { a: source({ renamed: handler("x") }) } };
    await expectRefusal(o, file, /--external-id "a:renamed"/, " --prune");
    const { data: [{ id }] } = await o.call("GET", "/v1/tenants/ours/webhooks");
    await o.call("PATCH", `/v1/webhooks/${id}`, { external_id: "a:renamed" });
    await o.expect(0, "config diff", file);
  }),
);

Deno.test(
  "config: a new endpoint gets every tenant's events only if its entry or a person says so",
  withOperator(async (o) => {
    const { all_tenants: _, ...unnamed } = HOOK, file = { endpoints: { crm: unnamed } };
    await o.expectNoWrite(4, "config diff", file);
    assert.match(
      (await o.expectNoWrite(1, "config apply", file)).text,
      /every customer's events.*all_tenants/,
    );
    await o.expect(0, "config apply", { endpoints: { crm: HOOK } });
    await o.expect(0, "config diff", file);
    await expectRefusal(o, { sources: { a: source({ x: HOOK }) } }, /all_tenants must be left out/);
  }),
);

Deno.test(
  "config: a filter is judged by the schemas that the file leaves behind, before anything changes",
  withOperator(async (o) => {
    const typesWith = (field: string): object => ({
      a: {
        schema: { type: "object", properties: { [field]: { type: "number" } }, additionalProperties: false },
      },
    });
    const filtered = (filter: object): object => ({ endpoints: { crm: { ...HOOK, events: ["a"], filter } } });
    const wrong = filtered({ data: { amount: 5 } }), correction = /Did you mean the filter \{"amount":5\}/;
    await expectRefusal(o, { types: typesWith("amount"), ...wrong }, correction);
    await o.expect(0, "config apply", { types: typesWith("amount") });
    await expectRefusal(o, wrong, correction);
    await expectRefusal(o, filtered({ amounts: 5 }), correction);
    await o.expect(0, "config apply --yes", { types: typesWith("amounts"), ...filtered({ amounts: 5 }) });
  }),
);

Deno.test(
  "config: an entry creates no tenant under a deleted name, or under another's name in another case",
  withOperator(async (o) => {
    await o.expect(0, "config apply", { policies: { acme: {}, ours: {} } });
    await expectRefusal(o, { policies: { Acme: {} } }, /differs only in case/);
    await o.call("DELETE", "/v1/tenants/ours");
    await expectRefusal(o, { policies: { ours: {} } }, /was deleted/);
    await expectRefusal(o, { sources: { a: source({}) } }, /was deleted/);
  }),
);
