/** An export holds every setting and no secret, and an empty service becomes its equal. */
import assert from "node:assert/strict";
import { createBody } from "../../../actors/accounts/endpoints/settings/all.ts";
import { DESTINATION_KINDS } from "../../../lib/destinations/kinds.ts";
import { PLAIN_SAMPLES } from "../../actors/accounts/setting_samples.ts";
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";
import { type Operator, secretOf, withOperator } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const client = issue("client");
const FULL = {
  ...PLAIN_SAMPLES,
  url: `${URL_OK}?token=hidden-1`,
  events: ["order.paid", "order.old", "of.a_tenant"],
  transformation: { code: "export default (event) => ({\r\n  body: { text: `${event.type}` },\r\n});" },
  metadata: { note: "${HOME}", zip: "01234" },
  svix_id: "ep_1",
  svix_version: 2,
  filter: { note: "${x}" },
  description: "no",
  retry_schedule: [],
  enabled: false,
  headers: { "X-Api-Key": "hidden-2" },
  signature_versions: ["v1", "v1a"],
  legacy_signature: { header: "X-Old", value: "${hex}", secret: "hidden-3" },
  auth: {
    type: "oauth2",
    token_url: "https://login.example.com/token?code=hidden-4",
    client_id: "id",
    client_secret: "hidden-5",
    scopes: ["write"],
    extra_params: { resource: "api", key: ["hidden-6", "hidden-7"] },
  },
  tls: { client_certificate: client.cert, client_key: client.key, ca: client.cert },
};
const GIVEN: Record<string, Json> = {
  full: FULL,
  key: { url: URL_OK, auth: { type: "basic", username: "hidden-8", password: "" } },
};
const SECRETS = ["hidden-", "whsec_", "PRIVATE KEY"];
for (const kind of Object.keys(DESTINATION_KINDS)) {
  const { given, secrets } = (await import(`../../lib/destinations/kinds/${kind}.ts`)).default;
  GIVEN[kind] = given;
  SECRETS.push(...secrets);
}

async function fill(o: Operator): Promise<void> {
  await o.call(
    "PUT",
    "/v1/event-types/order.paid",
    '{"example":{"id":1234567890123456789,"total":42.50},"group":"g"}',
  );
  await o.call("PUT", "/v1/event-types/order.old", {
    description: "a\r\nb".repeat(400),
    schemas: { 1: {} },
    feature_flags: ["beta"],
  });
  for (const [external_id, given] of Object.entries(GIVEN)) {
    const { id } = await o.call("POST", "/v1/webhooks", {
      events: ["*"],
      secret: secretOf("A"),
      ...given,
      external_id,
    });
    if (external_id === "slack") await o.call("PATCH", `/v1/webhooks/${id}`, { max_per_second: null });
  }
  await o.call("PATCH", "/v1/event-types/order.old", { archived: true });
  await o.call("PUT", "/v1/branding", { name: "${Shop} $${x}", color: "#0f766e" });
  await o.call("PUT", "/v1/portal-options", {});
  await o.call("PUT", "/v1/tenants/customer_42", { policy: { delivery_rules: "svix" } });
  await o.call("POST", "/v1/tenants", {
    slug: "old",
    name: "Old",
    policy: { retention: { events_days: 9 } },
  });
}

/** Each reference of an export, with the value that was given at its place. */
function variablesOf(exported: Json, given: Json): [string, string][] {
  if (typeof exported === "string") {
    return exported.startsWith("${PYLOTA_") ? [[exported.slice(2, -1), given ?? secretOf("A")]] : [];
  }
  return Object.entries(exported ?? {}).flatMap(([key, value]) => variablesOf(value, given?.[key]));
}

async function settingsOf(o: Operator): Promise<Json> {
  const { data } = await o.call("GET", "/v1/webhooks"), names = Object.keys(createBody.shape);
  return Object.fromEntries(data.map((one: Json) => [one.external_id, names.map((name) => one[name])]));
}

const EXPORTS = [["platform", "yaml"], ["partner", "json"]];

for (const [level, format] of sized(EXPORTS.slice(0, 1), EXPORTS)) {
  Deno.test(
    `config: a ${level}'s export as ${format} makes an empty service its equal`,
    withOperator(async (source) => {
      if (level === "partner") await source.becomePartner();
      await fill(source);
      const { text, json } = await source.expectNoWrite(0, `config export --format ${format}`);
      for (const secret of SECRETS) assert.ok(!text.includes(secret), secret);
      assert.doesNotMatch(text, /\b(whk|ten|ptn)_|_at\b|\*\*\*/);
      assert.match(text, /1234567890123456789[^]*42\.50/);
      assert.deepEqual(Object.keys(json.policies), ["customer_42", "old"]);
      const uncompared = (await source.expectNoWrite(0, "config diff", text)).notices.join();
      source.env = Object.fromEntries(variablesOf(json.endpoints, GIVEN));
      for (const name of Object.keys(source.env)) {
        assert.ok(uncompared.includes(`not compared, because ${name} `), name);
      }
      await source.expectNoWrite(0, "config diff", text);
      await withOperator(async (target) => {
        if (level === "partner") await target.becomePartner();
        const unset = await target.expectNoWrite(1, "config apply", text);
        for (const name of Object.keys(source.env)) assert.ok(unset.text.includes(`${name},`), name);
        await target.expectNoWrite(3, "config diff", text);
        target.env = source.env;
        await target.expectNoWrite(3, "config diff", text);
        await target.expect(0, "config apply", text);
        await target.expect(0, "config diff", text);
        await target.expectNoWrite(0, "config apply --prune", text);
        assert.equal((await target.expect(0, `config export --format ${format}`)).text, text);
        assert.deepEqual(await settingsOf(target), await settingsOf(source));
      }, 8)();
    }),
  );
}

Deno.test(
  "config: a setting or member that is left out returns to its default",
  withOperator(async (o) => {
    await o.call("POST", "/v1/webhooks", { ...FULL, external_id: "full" });
    const bare = { url: URL_OK, events: ["*"], svix_id: "ep_1" };
    const auth = { type: "oauth2", token_url: URL_OK, client_id: "id", client_secret: "hidden-5" };
    const exported = async (full: object): Promise<Json> => {
      assert.doesNotMatch(
        JSON.stringify(await o.expect(0, "config apply --yes", { endpoints: { full } })),
        /hidden-/,
      );
      return (await o.expect(0, "config export")).json.endpoints.full;
    };
    const fewer = await exported({ ...bare, auth, tls: { ca: client.cert } });
    assert.deepEqual([fewer.auth.scopes, fewer.auth.extra_params, Object.keys(fewer.tls)], [[], undefined, [
      "ca",
    ]]);
    assert.deepEqual(await exported(bare), { ...bare, all_tenants: true, secret: "${PYLOTA_FULL_SECRET}" });
  }),
);
