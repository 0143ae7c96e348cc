/** The header `webhook-tenant`: who gets it, its encoding, and what it costs. */
import assert from "node:assert/strict";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { Json } from "../../routes/api/support.ts";
import { type Scene, test, urlOf } from "./payload_versions/support.ts";

const HEADER = "webhook-tenant";

const ofPlatform = (s: Scene, name: string, more: Json = {}): Promise<Json> =>
  s.ok("POST", "/v1/webhooks", { url: urlOf(name), events: ["order.paid"], ...more });

test("tenant header: any id arrives whole, and only at an endpoint that serves many tenants", async (s) => {
  await ofPlatform(s, "all");
  await s.endpoint("own");
  await s.send([]);
  const ids = ["customer_42", "müller & co", "100%41+ x", "顧客/😀,;", "é".repeat(128)];
  for (const tenant of ids) await s.send([], { tenant });
  await s.ok("PATCH", s.base, { external_id: "named-later" });
  await s.send([]);
  const [unnamed, ...values] = s.header("all", HEADER);
  assert.equal(unnamed, undefined);
  assert.deepEqual(values.map((value) => decodeURIComponent(value!)), [...ids, "named-later"]);
  assert.equal(values[1], "m%C3%BCller%20%26%20co");
  for (const value of values) assert.match(value!, /^[\x21-\x7e]+$/);
  assert.deepEqual(s.header("own", HEADER), [undefined, undefined]);
});

test("tenant header: an endpoint's header that reads the same stays alone, and an event cannot set it", async (s) => {
  await ofPlatform(s, "all", { headers: { Webhook_Tenant: "mine" } });
  await s.send([], { tenant: "acme" });
  assert.deepEqual([s.header("all", "webhook_tenant"), s.header("all", HEADER)], [["mine"], [undefined]]);
  for (const name of [HEADER, "webhook_tenant"]) {
    await s.refused(400, "POST", "/v1/events", s.event({ headers: { [name]: "other" } }));
  }
});

test("tenant header: retries have it, and attempts that share a stored response each show their own", async (s) => {
  const path = `/v1/webhooks/${(await ofPlatform(s, "all")).id}/deliveries`, shown: string[] = [];
  s.w.net.at(urlOf("all"), 500);
  for (const tenant of ["a", "b"]) await s.send([], { tenant });
  await s.w.advance(60_000);
  for (const { id } of (await s.ok("GET", path)).data) {
    shown.push((await s.ok("GET", `${path}/${id}`)).request.headers[HEADER]);
  }
  assert.ok(shown.length >= 4);
  assert.deepEqual(new Set(shown), new Set(["a", "b"]));
  assert.deepEqual(shown.sort(), s.header("all", HEADER).sort());
});

test("tenant header: a partner's endpoint gets it, and its attempts read no tenant", async (s) => {
  const { w } = s, partner = await w.partner(), tenant = await w.tenant(partner);
  await s.ok("PATCH", `/v1/tenants/${tenant.id}`, { external_id: "acme" });
  await w.endpoint(partner, urlOf("partner"));
  const send = (): Promise<void> => w.append(tenant).then(() => w.settle());
  await send();
  let reads = 0;
  w.first.kv.beforeRead = (key) => void (key[0] === tenantKeys.tenants()[0] && reads++);
  for (let i = 0; i < 5; i++) await send();
  assert.deepEqual([reads, s.header("partner", HEADER)], [0, Array(6).fill("acme")]);
});
