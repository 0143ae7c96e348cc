/** A tenant with endpoints in every state, dead letters and outboxes: whatever makes a page offer an action. */
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { SVIX_ON } from "../../../routes/server/isolation/svix_applications.ts";
import { type Api, callsOf, type Json, serve } from "../../../routes/api/support.ts";
import { seedOutboxes } from "../../../routes/console/outboxes.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import type { World } from "../../../support/world.ts";
import assert from "node:assert/strict";

/** The receiver's status, the endpoint's settings, and a change after its creation. */
const ENDPOINTS: Record<string, [status: number, settings?: Json, change?: Json]> = {
  healthy: [200, { headers: { "x-plan": "pro" } }],
  failing: [503],
  failed: [503, { retry_schedule: [1] }],
  stopped: [503, { ordering: "owner", on_dead: "stop", retry_schedule: [1] }],
  gone: [410],
  paused: [200, {}, { paused: true }],
  disabled: [200, {}, { enabled: false }],
  unverified: [503, { require_verification: true }],
  unused: [200, { events: ["webhook.disabled"] }],
  coded: [200],
  deleted: [200],
};

export async function troubledSite(w: World): Promise<{ api: Api; tenant: string; endpoints: string[] }> {
  const { system, metrics } = w.first, log = { debug() {}, info() {}, warn() {}, error() {} };
  const served = serve(system, { hashKey: HASH_KEY, keyPepper: HASH_KEY, log, metrics }, SVIX_ON);
  const api = { ...served, ...callsOf({ ...served, kv: w.store }) } as Api, { secret: key } = await api.key();
  const call = async (method: string, path: string, body?: Json): Promise<Json> => {
    const response = await w.done(api.call(method, `/v1${path}`, { key, body }));
    assert.ok(response.status < 300, `${path}: ${response.text}`);
    return response.body;
  };
  await call("POST", "/partners", { name: "Reseller" });
  await call("PUT", "/event-types/order.paid");
  const { id: tenant } = await call("PUT", "/tenants/shop", {
    name: "Shop",
    policy: { readable_secrets: true },
  });
  const ids: Record<string, string> = {};
  for (const [name, [status, settings, change]] of Object.entries(ENDPOINTS)) {
    const url = `https://hooks.example.com/${name}`;
    w.net.at(url, status);
    ids[name] =
      (await call("POST", "/tenants/shop/webhooks", { url, events: ["order.paid"], ...settings })).id;
    if (change) await call("PATCH", `/webhooks/${ids[name]}`, change);
  }
  await call("PUT", `/webhooks/${ids.coded}/transformation`, {
    code: "export default (event) => event.no.field",
  });
  api.services.alerts = { wake() {} };
  await call("POST", "/tenants/shop/alert-recipients", { addresses: ["ops@example.com"] });
  await w.advance(MINUTE_MS);
  const event = { tenant, type: "order.paid", owner: "order-1", data: {} };
  await call("POST", "/events/batch", { events: [event, event, event, { ...event, type: "order.payed" }] });
  await w.advance(6 * MINUTE_MS);
  await call("DELETE", `/webhooks/${ids.deleted}`);
  await call("POST", `/webhooks/${ids.paused}/recoveries`);
  for (const endpoint of [ids.healthy, ids.failing]) {
    const id = api.services.ids.next("deadLetter"), job = { v: 1, kind: "deliver", endpoint, items: [] };
    await w.store.set(jobKeys.deadLetter(id), { id, job, error: "internal", created_at: w.now() });
  }
  await seedOutboxes(api.services);
  return { api, tenant, endpoints: Object.values(ids) };
}
