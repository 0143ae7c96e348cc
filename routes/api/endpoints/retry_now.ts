/** "Retry now": every delivery that waits for a retry at an endpoint is tried at once. */
import * as z from "zod";
import { live } from "../../../actors/accounts/endpoints/endpoints.ts";
import { NOTHING } from "../../../actors/delivery/stats/backlog.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { audit, type AuditDeps } from "../deliveries.ts";

export const retryNowRoute: Route<AuditDeps & Uses<"backlog" | "catchUps">> = route({
  method: "POST",
  path: "/v1/webhooks/{webhook_id}/retry-now",
  permission: "webhooks:operate",
  feature: "resend",
  scope: { by: "endpoint", param: "webhook_id" },
  summary: "Retry every delivery that waits in backoff now, without using up its scheduled attempts.",
  params: { webhook_id: idOf("endpoint") },
  response: z.object({
    webhook_id: idOf("endpoint"),
    count: z.int().meta({
      description:
        "Deliveries that waited in backoff at `counted_at`. They are sent in the background at the " +
        "endpoint's rate, after any `throttled_until`. The endpoint's `backlog` shows the progress.",
    }),
    counted_at: instantShown,
  }),
  status: 202,
  handler: async ({ params: { webhook_id }, endpoint, key, services }) => {
    live(endpoint);
    const [{ endpoints, at }, extra] = await Promise.all([
      services.backlog.read(webhook_id),
      audit(services, "webhook.retried", endpoint, key),
    ]);
    await services.catchUps.retryNow(webhook_id, extra);
    const { in_backoff } = endpoints.get(webhook_id) ?? NOTHING;
    return { body: { webhook_id, count: in_backoff, counted_at: iso(at) } };
  },
});
