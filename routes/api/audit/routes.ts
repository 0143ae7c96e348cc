/** The audit trail: the row of `/v1/audit-events`. */
import * as z from "zod";
import { aboutHiddenTypes, listAudit } from "../../../actors/accounts/audit/read.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { ulidFloor } from "../../../lib/ids.ts";
import { misspells, nearest } from "../../../lib/nearest.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { page, type PageDeps } from "../../server/cursor.ts";
import { namedScope } from "../api_keys.ts";
import { instantShown, iso, listQuery, windowEnd, windowStart } from "../../server/schemas.ts";
import { windowedListOf, windowWarning, withWarnings } from "../../server/selectors.ts";
import { scopeDenied } from "../../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";

const auditShown = z.object({
  id: idOf("audit"),
  at: instantShown,
  action: z.string(),
  key_id: z.union([idOf("key"), idOf("portalLink")]).nullable().meta({
    description:
      "Who did it: a key, or the portal link of a console session; null: a command on the machine.",
  }),
  tenant_id: idOf("tenant").nullable(),
  partner_id: idOf("partner").nullable(),
  subject: z.string(),
});

/** @param read the actions of the entries that the page was chosen from */
function actionWarning(action: string | undefined, read: ReadonlySet<string>): FieldError | null {
  if (action === undefined || read.has(action) || !misspells(action.toLowerCase(), read)) return null;
  return { path: "action", message: `matches no entry; the nearest is "${nearest(action, read)}"` };
}

export const auditRoutes: Route<PageDeps & Uses<"kv">>[] = [
  route({
    method: "GET",
    path: "/v1/audit-events",
    permission: "audit:read",
    scope: { by: "caller" },
    summary: "List the audit log of the calling key's scope, or of a tenant or partner that it can access.",
    query: {
      ...listQuery,
      tenant_id: tenantRef.optional(),
      partner_id: idOf("partner").optional(),
      action: z.string().min(1).max(64).optional(),
      since: windowStart.optional(),
      until: windowEnd.optional(),
    },
    response: windowedListOf(auditShown),
    status: 200,
    handler: async (ctx) => {
      const { query, key, services } = ctx;
      if (key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
      const { scope } = await namedScope(services, key, query);
      const actions = new Set<string>();
      const body = await page(ctx, {
        list: listAudit(services.kv, scope),
        from: query.since === undefined ? undefined : `aud_${ulidFloor(query.since)}`,
        to: query.until === undefined ? undefined : `aud_${ulidFloor(query.until)}`,
        show: async (rows) => {
          const hidden = await aboutHiddenTypes(services.kv, key, rows.map(({ value }) => value));
          return rows.map(({ value: { before: _, actor: __, ...value } }) => {
            actions.add(value.action);
            return query.action === undefined || value.action === query.action
              ? { ...value, at: iso(value.at), ...hidden.has(value.id) && { subject: "(hidden)" } }
              : null;
          });
        },
      });
      const ofAction = actionWarning(query.action, actions);
      return { body: withWarnings(body, [ofAction, windowWarning(query, "since", "until")]) };
    },
  }),
];
