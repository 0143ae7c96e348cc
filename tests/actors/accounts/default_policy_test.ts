/** `PM_DEFAULT_POLICY`: what it accepts, and which new tenants get it. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import { textsOf } from "../../../runtimes/workers/variables.ts";
import { type Answer, type Api, type Json, refused, withApi, world } from "../../routes/api/support.ts";
import { parseConfig } from "../../support/settings.ts";

const GUIDE = parseEnv(
  /PM_INTERNAL_TARGETS=[^`]*/.exec(readFileSync("docs/guides/svix.md", "utf8"))![0],
) as Json;
const EXAMPLE = `
PM_INTERNAL_TARGETS=billing:3000
PM_DEFAULT_POLICY='{"internal_targets":true,"max_endpoints":100}'
`;

type Ask = (method: string, path: string, body?: Json, key?: string) => Promise<Answer>;
type Scene = Awaited<ReturnType<typeof world>> & { api: Api; ask: Ask };

const test = (
  name: string,
  body: (scene: Scene) => Promise<void>,
  policy: string = GUIDE.PM_DEFAULT_POLICY,
): void =>
  Deno.test(
    `default policy: ${name}`,
    withApi(async (api) => {
      const w = await world(api);
      await body({
        ...w,
        api,
        ask: (method, path, body, key = w.platform) => api.call(method, path, { key, body }),
      });
    }, {
      svixApi: true,
      unknownTypes: "register",
      internalTargets: GUIDE.PM_INTERNAL_TARGETS,
      defaultPolicy: policy,
    }),
  );

/** Each way in which a key creates the tenant of this name. */
const CREATIONS: Record<string, (name: string) => [method: string, path: string, body: Json]> = {
  post: (name) => ["POST", "/v1/tenants", { name, slug: name, external_id: name }],
  put: (name) => ["PUT", `/v1/tenants/${name}`, {}],
  event: (tenant) => ["POST", "/v1/events", { tenant, type: "order.paid", data: {} }],
  svix: (uid) => ["POST", "/api/v1/app", { uid, name: uid }],
  config: (name) => ["POST", "/v1/config/apply", { entries: [{ section: "policies", name, settings: {} }] }],
};

test("every new tenant gets it, but a partner's no internal targets", async ({ api, ask, platform, p }) => {
  const policyOf = async (name: string, key?: string): Promise<unknown[]> => {
    const { policy } = (await ask("GET", `/v1/tenants/${name}`, undefined, key)).body;
    return [policy.max_endpoints, policy.internal_targets];
  };
  for (const [name, request] of Object.entries(CREATIONS)) {
    for (const key of [platform, p.key]) {
      const { status, text } = await ask(...request(name), key);
      assert.ok(status < 300, text);
      assert.deepEqual(await policyOf(name, key), [100, key === platform], name);
    }
  }
  const ofPartner = await ask("POST", "/v1/tenants", { name: "Given", slug: "given", partner_id: p.id });
  assert.deepEqual(await policyOf(ofPartner.body.id), [100, false]);
  await ask("POST", "/v1/tenants/of-source/sources", { name: "stripe", provider: "stripe" });
  assert.deepEqual(await policyOf("of-source"), [100, true]);
  const relay = { id: "outbox", scope: { level: "platform" }, mayCreateTenants: true } as const;
  assert.deepEqual(await policyOf(await api.services.tenantNames.idOrMade(relay, "relayed")), [100, true]);
  const policy = { internal_targets: true };
  refused(await ask("PUT", "/v1/tenants/asks", { policy }, p.key), 403, "scope_denied");
});

test("with the guide's settings, a new Svix application takes 21 internal endpoints", async ({ api, ask }) => {
  assert.deepEqual(GUIDE, parseEnv(EXAMPLE));
  api.dns.set("billing", { a: ["10.0.0.7"], aaaa: [] });
  const { id } = (await ask("POST", "/api/v1/app", { name: "Meters" })).body;
  for (let i = 0; i < 21; i++) {
    const { status, text } = await ask("POST", `/api/v1/app/${id}/endpoint`, {
      url: `http://billing:3000/${i}`,
    });
    assert.equal(status, 201, text);
  }
});

test("a request's fields win, and the audit log and exports know the rest", async ({ ask }) => {
  const { id, policy } = (await ask("PUT", "/v1/tenants/acme", { policy: { max_endpoints: null } })).body;
  assert.deepEqual([policy.max_endpoints, policy.retention.events_days], [null, 90]);
  assert.match((await ask("GET", `/v1/audit-events?tenant_id=${id}`)).text, /events_days/);
  assert.equal((await ask("GET", "/v1/config")).body.default_policy.max_endpoints, 5);
}, '{"max_endpoints":5,"retention":{"events_days":90}}');

Deno.test("default policy: a bad one stops the start, and the message names the field", () => {
  const cases: [text: string, fault: RegExp][] = [
    ["{max_endpoints:100}", /not JSON/],
    ['{"max_endpoint":100}', /max_endpoint\b/],
    ['{"retention":{"events_days":0}}', /retention\.events_days: /],
    ['{"internal_targets":"true"}', /internal_targets: /],
    ["[]", /object/],
    ["null", /object/],
  ];
  for (const [PM_DEFAULT_POLICY, fault] of cases) {
    assert.throws(() => parseConfig({ PM_DEFAULT_POLICY }), /PM_DEFAULT_POLICY must be a policy in JSON/);
    assert.throws(() => parseConfig({ PM_DEFAULT_POLICY }), fault);
  }
});

Deno.test("default policy: a Worker's variable may be an object", () => {
  const policy = { max_endpoints: 100 };
  assert.deepEqual(parseConfig(textsOf({ PM_DEFAULT_POLICY: policy })).pipeline.defaultPolicy, policy);
});
