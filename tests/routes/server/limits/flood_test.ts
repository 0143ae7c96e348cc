/** F1 through the whole API: what one tenant sends at once is not in the way of another's request. */
import assert from "node:assert/strict";
import { ratesOf } from "../../../../lib/settings/rates.ts";
import { withApi } from "../../api/support.ts";

const FLOOD = 120;
const NO_LIMITS = ratesOf({
  PM_EVENTS_PER_SECOND: 0,
  PM_EVENT_BYTES_PER_SECOND: 0,
  PM_REQUESTS_PER_MINUTE: 0,
  PM_TENANT_REQUESTS_PER_MINUTE: 0,
});

/** @param oneKey the application sends for both tenants, with its platform key */
const flooded = (oneKey: boolean) =>
  withApi(async (api) => {
    const platform = (await api.key()).secret;
    const makeTenant = async (slug: string) => {
      const tenant = await api.tenant(platform, slug), path = `/v1/tenants/${tenant}`;
      const type = { description: "", schema: { type: "object" }, example: {} };
      await api.call("PUT", `${path}/event-types/order.paid`, { key: platform, body: type });
      const key = oneKey ? platform : (await api.key({ level: "tenant", tenant_id: tenant })).secret;
      return { tenant, path, key };
    };
    const busy = await makeTenant("busy"), calm = await makeTenant("calm");
    const event = { type: "order.paid", data: { note: "x".repeat(50) } };
    const many = (more: object) => ({ events: Array.from({ length: 100 }, () => ({ ...event, ...more })) });
    const answered: string[] = [];
    const send = async (who: string, answer: ReturnType<typeof api.call>) => {
      const { status, text } = await answer;
      assert.ok(status < 300, text);
      answered.push(who);
    };
    const flood = Array.from(
      { length: FLOOD },
      (_, i) =>
        send(
          "busy",
          oneKey
            ? api.call("POST", "/v1/events/batch", {
              key: busy.key,
              body: many({ tenant: busy.tenant, owner: `o${i}` }),
            })
            : api.call("POST", `${busy.path}/owners/o${i}/events/batch`, { key: busy.key, body: many({}) }),
        ),
    );
    const calmOne = send(
      "calm",
      oneKey
        ? api.call("POST", "/v1/events", { key: calm.key, body: { ...event, tenant: calm.tenant } })
        : api.call("POST", `${calm.path}/owners/o/events`, { key: calm.key, body: event }),
    );
    await Promise.all([...flood, calmOne, send("health", api.call("GET", "/health"))]);
    const before = [answered.indexOf("calm"), answered.indexOf("health")];
    assert.ok(Math.max(...before) < FLOOD / 10, `so many were answered before: ${before}`);
  }, { rates: NO_LIMITS });

Deno.test(
  "F1: of many requests at once, nearly all of them batches of one tenant, another tenant's and /health are among the first answered",
  flooded(false),
);

Deno.test(
  "F1: … also when one key sends for both tenants",
  flooded(true),
);
