/** Erasing content: a message's payload, and the response that an attempt got. */
import { auditWrites } from "../../../actors/audit/write.ts";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import type { Write } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { eraseEvent } from "../../api/events/erasure.ts";
import type { Route, Uses } from "../../server/table.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";
import { messageOf, messageRef } from "../messages/find.ts";
import { type AttemptDeps, attemptOf, attemptParams } from "./attempts.ts";

const auditOf = (
  { services, tenant, key }: { services: Uses<"now" | "ids">; tenant: TenantRow; key: KeyRow },
  action: string,
  subject: string,
): Write[] =>
  auditWrites(services, { action, by: key, tenant: tenant.id, partner: tenant.partner_id, subject });

export const expungeRoutes: Route<AttemptDeps & Uses<"now" | "ids" | "erasures">>[] = [
  svixRoute({
    method: "DELETE",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/content",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Erase a message's payload. It is not delivered any more.",
    params: { tenant_id: appRef, msg_id: messageRef },
    status: 204,
    handler: async (ctx) => {
      const { event } = await messageOf(ctx);
      await eraseEvent(ctx.services, ctx.key, event);
      return {};
    },
  }),
  svixRoute({
    method: "DELETE",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/attempt/{attempt_id}/content",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Erase the response that an attempt got.",
    params: attemptParams,
    status: 204,
    handler: async (ctx) => {
      const { endpoint, row } = await attemptOf(ctx);
      const extra = auditOf(ctx, "delivery.response_erased", row.id);
      await ctx.services.exchanges.erase(endpoint.id, row, maskedUrl(endpoint), extra);
      return {};
    },
  }),
];
