/** The audit trail: `/v1/audit-events`, and the history of one endpoint. */
import * as z from "zod";
import { type AuditReadDeps, listAudit } from "../../../actors/accounts/audit/read.ts";
import { hasAction, isByActor, showAudit, STATE_ACTIONS } from "../../../actors/accounts/audit/show.ts";
import { MAX_USER_CHARS } from "../../../actors/accounts/portal/user.ts";
import { actorShown } from "../../../actors/audit/actor.ts";
import { endpointOfEntry } from "../../../actors/audit/write.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { type EndpointId, ulidFloor } from "../../../lib/ids.ts";
import { misspells, nearest } from "../../../lib/text/nearest.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { fieldChange } from "../../../lib/store/rows/audit.ts";
import type { AuditRow, KeyRow } from "../../../lib/store/rows/control.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { page, type PageContext, type PageDeps } from "../../server/cursor.ts";
import { namedScope } from "../api_keys.ts";
import { instantShown, iso, listOf, listQuery, windowEnd, windowStart } from "../../server/schemas.ts";
import { windowedListOf, windowWarning, withWarnings } from "../../server/selectors.ts";
import { scopeDenied } from "../../server/scope.ts";
import { idOf, type Route, route } from "../../server/table.ts";

const auditShown = z.object({
  id: idOf("audit"),
  at: instantShown,
  action: z.string(),
  key_id: z.union([idOf("key"), idOf("portalLink"), idOf("person"), z.literal("outbox")]).nullable().meta({
    description:
      "Who did it: a key, a person or a portal link. Null: a command on the machine, or the service.",
  }),
  tenant_id: idOf("tenant").nullable(),
  partner_id: idOf("partner").nullable(),
  subject: z.string(),
  actor: actorShown.meta({ description: "Who did it, as they were called then." }),
  changes: z.array(fieldChange).meta({
    description: "Empty if no field changed, if the changes were not recorded, or if its tenant is deleted.",
  }),
  unchanged: z.literal(true).optional().meta({ description: "An endpoint or tenant was saved as it was." }),
});
export type AuditShown = z.infer<typeof auditShown>;

const auditQuery = {
  ...listQuery,
  tenant_id: tenantRef.optional(),
  partner_id: idOf("partner").optional(),
  action: z.string().min(1).max(64).optional().meta({
    description: "Only this action, such as `key.created`.",
  }),
  portal_links: z.enum(["include", "exclude"]).optional().meta({
    description:
      "`exclude` leaves out `portal_link.created` and `portal_link.used`, which each view of a portal adds.",
  }),
  since: windowStart.optional(),
  until: windowEnd.optional(),
  webhook_id: idOf("endpoint").optional(),
  actor: z.string().min(1).max(MAX_USER_CHARS).optional().meta({
    description: "The id, e-mail address or name of the actor, or of whoever created their portal link.",
  }),
};

type Needs = PageDeps & AuditReadDeps;
type AuditContext = PageContext & {
  key: KeyRow;
  services: Needs;
  query: z.output<z.ZodObject<typeof auditQuery>>;
};

/** @param read the actions of the entries that the page was chosen from */
function actionWarning(action: string | undefined, read: ReadonlySet<string>): FieldError | null {
  if (
    action === undefined || read.has(action) || STATE_ACTIONS.has(action) ||
    !misspells(action.toLowerCase(), read)
  ) return null;
  return { path: "action", message: `matches no entry; the nearest is "${nearest(action, read)}"` };
}

async function auditPage(
  ctx: AuditContext,
  scope: Scope,
  endpoint: EndpointId | undefined,
  { skipsUnchanged = false }: { skipsUnchanged?: boolean } = {},
): Promise<object> {
  const { query, key, services } = ctx, actions = new Set<string>();
  const isWanted = (row: AuditRow): boolean =>
    (row.action === (query.action ?? row.action) ||
      row.action === "webhook.updated" && STATE_ACTIONS.has(query.action!)) &&
    !(query.portal_links === "exclude" && /^portal_link\.(created|used)$/.test(row.action)) &&
    (endpoint === undefined || endpointOfEntry(row) === endpoint);
  const body = await page(ctx, {
    list: await listAudit(services, scope, endpoint),
    from: query.since === undefined ? undefined : `aud_${ulidFloor(query.since)}`,
    to: query.until === undefined ? undefined : `aud_${ulidFloor(query.until)}`,
    show: async (listed) => {
      const rows = listed.flatMap(({ value }) => value ?? []), shown = new Map<string, AuditShown>();
      for (const { action } of rows) actions.add(action);
      for (const view of await showAudit(services.kv, key, rows.filter(isWanted))) {
        if (skipsUnchanged && view.unchanged) continue;
        if (query.action !== undefined && !hasAction(view, query.action)) continue;
        if (query.actor === undefined || isByActor(view, query.actor)) {
          shown.set(view.id, { ...view, at: iso(view.at) } as AuditShown);
        }
      }
      return listed.map(({ id }) => shown.get(id) ?? null);
    },
  });
  // Of one endpoint's few actions, `webhook.created` would be taken for what `webhook.updated` misspells.
  const ofAction = endpoint === undefined ? actionWarning(query.action, actions) : null;
  return withWarnings(body, [ofAction, windowWarning(query, "since", "until")]);
}

export const auditRoutes: Route<Needs>[] = [
  route({
    method: "GET",
    path: "/v1/audit-events",
    permission: "audit:read",
    scope: { by: "caller" },
    summary: "List the audit log of the calling key's scope, or of a tenant or partner that it can access.",
    query: auditQuery,
    response: windowedListOf(auditShown),
    status: 200,
    handler: async (ctx) => {
      const { query, key, services } = ctx;
      if (key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
      const { scope } = await namedScope(services, key, query);
      return { body: await auditPage(ctx, scope, query.webhook_id) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/history",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id" },
    summary:
      "List the audit log of one endpoint, without saves that changed nothing. The names of its actors need audit:read.",
    params: { webhook_id: idOf("endpoint") },
    query: listQuery,
    response: listOf(auditShown),
    status: 200,
    handler: async (ctx) => ({
      body: await auditPage(ctx, scopeOfEndpoint(ctx.endpoint), ctx.endpoint.id, { skipsUnchanged: true }),
    }),
  }),
];
