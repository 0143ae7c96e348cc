/** A tenant whose events are sent and erased through the API. */
import { siteOf } from "../../accounts/deletion/support.ts";
import type { Json } from "../../../routes/api/support.ts";
import { attempts } from "../../../support/rows.ts";
import type { World } from "../../../support/world.ts";
import type { EndpointId } from "../../../../lib/ids.ts";

export async function sceneOf(w: World) {
  const site = await siteOf(w), tenant = await w.tenant(), base = `/v1/tenants/${tenant.id}`;
  await site.ok("PUT", "/v1/event-types/order.paid", { schema: true, example: 1 });
  return {
    site,
    tenant,
    base,
    /** @returns the event's id */
    async send(owner: string, data: unknown, more: Json = {}, headers: Json = {}): Promise<string> {
      w.time.now++;
      const event = { tenant: tenant.id, type: "order.paid", owner, data, ...more };
      const body = await site.ok("POST", "/v1/events", event, undefined, headers);
      await w.settle();
      return body.event.id;
    },
    /** An endpoint that fails, and retries after ten hours. */
    async failing(name: string, more: Json = {}) {
      const url = `https://hooks.example.com/${name}`;
      w.net.at(url, 500);
      return await w.endpoint(tenant, url, { retry_schedule: [36_000], ...more });
    },
    erase: (id: string) => w.done(site.ok("DELETE", `/v1/events/${encodeURIComponent(id)}/payload`)),
    eraseOwner: (owner_id: string) => w.done(site.ask("POST", `${base}/payload-erasures`, { owner_id })),
    /** How each attempt of an event ended. */
    outcomes: async (endpoint: EndpointId, id: string) =>
      (await attempts(w, endpoint)).filter(({ event_id }) => event_id === id).sort((a, b) =>
        a.attempt - b.attempt
      )
        .map(({ error, http_status }) => http_status ?? error),
  };
}
