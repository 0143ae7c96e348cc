/** What happens to endpoints and tenants. */
import type { EndpointId } from "../../../../../lib/ids.ts";
import { DAY_MS, DEADLINE_MS, HOUR_MS } from "../../../../../lib/limits.ts";
import { endpointKeys } from "../../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../../lib/store/rows/tenants.ts";
import { emittable } from "../../../../../actors/outbox/platform/platform_types.ts";
import type { Causes, Scene } from "../scene.ts";

const URL = "https://hooks.acme.dev/in";

const endpoint = async ({ call }: Scene, path: string) =>
  (await call("POST", path, { url: URL, events: ["*"] })).id as string;
const ofTenant = (s: Scene) => endpoint(s, `/v1/tenants/${s.tenant}/webhooks`);
/** Appends an event, and lets it be delivered. */
const append = async (s: Scene) => {
  await s.w.append({ id: s.tenant } as TenantRow);
  await s.w.settle();
};
/** Attempts of deliveries fail so long that one of them succeeds, or dies. */
const goOn = async ({ w }: Scene, hours: number) => {
  for (let i = 0; i < hours; i++) {
    // Only a request that hangs needs the clock to pass timer by timer.
    await w.settle();
    await (w.net.open > 0 ? w.advance(DEADLINE_MS) : w.jump(DEADLINE_MS));
    await w.jump(HOUR_MS);
  }
};
const change = (policy: object) => (s: Scene) => s.call("PATCH", `/v1/tenants/${s.tenant}`, { policy });

/** What only an application knows to have happened. */
const told: Causes = Object.fromEntries(
  emittable.map(({ name: type, example: data }) => [type, {
    "by its application": (s) => s.call("POST", `/v1/tenants/${s.tenant}/platform-events`, { type, data }),
  }]),
);

export const platform: Causes = {
  ...told,
  "webhook.disabled": {
    "a tenant's that is gone": async (s) => {
      s.w.net.at(URL, 410);
      await ofTenant(s);
      await append(s);
    },
    "the platform's that is gone": async (s) => {
      s.w.net.at(URL, 410);
      await endpoint(s, "/v1/webhooks");
      await append(s);
    },
    "at its 100th failure": async (s) => {
      s.w.net.at(URL, 500);
      await s.w.store.set(endpointKeys.health(await ofTenant(s) as EndpointId), {
        consecutive_failures: 99,
        failing_since: s.w.now() - DAY_MS,
        last_success_at: null,
        last_failure_at: s.w.now(),
      });
      await append(s);
    },
  },
  "endpoint.failing": {
    "an hour after its first failure": async (s) => {
      s.w.net.at(URL, 503);
      await ofTenant(s);
      await append(s);
      await goOn(s, 2);
    },
    "one that does not answer": async (s) => {
      s.w.net.at(URL, "hang");
      await ofTenant(s);
      await append(s);
      await goOn(s, 2);
    },
  },
  "endpoint.degraded": {
    "one type fails": async (s) => {
      s.w.net.at(URL, ({ body }) => body.includes("invoice.paid") ? 422 : 200);
      await ofTenant(s);
      await append(s);
      await s.w.append({ id: s.tenant } as TenantRow, Array(10).fill({ type: "invoice.paid" }));
      await s.w.advance(DEADLINE_MS);
    },
  },
  "endpoint.recovered": {
    "at its first success": async (s) => {
      s.w.net.at(URL, 503);
      await ofTenant(s);
      await append(s);
      await goOn(s, 2);
      s.w.net.at(URL, 200);
      await goOn(s, 3);
    },
  },
  "endpoint.disabled": {
    "one that is gone": async (s) => {
      s.w.net.at(URL, 410);
      await ofTenant(s);
      await append(s);
    },
    "by hand": async (s) => s.call("PATCH", `/v1/webhooks/${await ofTenant(s)}`, { enabled: false }),
  },
  "endpoint.deliveries_dead": {
    "after its 13th attempt": async (s) => {
      s.w.net.at(URL, 400);
      await ofTenant(s);
      await append(s);
      await goOn(s, 100);
    },
  },
  "svix.endpoint.created": { "of a tenant": ofTenant },
  "svix.endpoint.updated": {
    "with a uid": async (s) =>
      s.call("PATCH", `/v1/webhooks/${await ofTenant(s)}`, { external_id: "orders" }),
  },
  "svix.endpoint.deleted": {
    "of a tenant": async (s) => s.call("DELETE", `/v1/webhooks/${await ofTenant(s)}`),
  },
  "svix.message.attempt.exhausted": {
    "without retries": async (s) => {
      s.w.net.at(URL, 400);
      await s.call("PATCH", `/v1/webhooks/${await ofTenant(s)}`, { retry_schedule: [] });
      await append(s);
    },
  },
  "webhook.test": {
    "of a tenant's": async (s) => s.call("POST", `/v1/webhooks/${await ofTenant(s)}/test`),
    "of the platform's": async (s) =>
      s.call("POST", `/v1/webhooks/${await endpoint(s, "/v1/webhooks")}/test`),
  },
  "tenant.policy_updated": {
    "one field": change({ webhook_text_bytes: 1_000 }),
    "every field": change({
      webhook_text_bytes: 1_000,
      retention: { events_days: 7 },
      events_per_second: 10,
      event_bytes_per_second: 100_000,
      storage_quota_bytes: 1_000_000,
      keep_answers: false,
    }),
  },
};
