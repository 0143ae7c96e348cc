/** `GET /v1/events`: the events that a key reaches, by filters and by a search text. */
import { partnerInReach, tenantInReach } from "../../../actors/accounts/tenants/in_reach.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { tenantNotFound } from "../../../lib/json/lookalike_ids.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { searchQuery, searchResponse } from "./schemas.ts";
import { type SearchDeps, searchPage } from "./search_page.ts";

export const searchRoutes: Route<SearchDeps & Uses<"tenantNames">>[] = [
  route({
    method: "GET",
    path: "/v1/events",
    permission: "events:read",
    scope: { by: "caller" },
    summary:
      "Search events by owner, id, tenant, type or payload text, or list the newest, with their delivery status.",
    query: {
      ...searchQuery,
      tenant_id: tenantRef.optional(),
      partner_id: idOf("partner").optional(),
    },
    response: searchResponse,
    status: 200,
    handler: async (ctx) => {
      const { query, key, services: { kv, tenantNames } } = ctx;
      let scope: Scope = scopeOf(key);
      if (query.partner_id !== undefined) {
        scope = { level: "partner", partner: (await partnerInReach(kv, query.partner_id, key)).id };
      }
      if (query.tenant_id !== undefined) {
        const id = await tenantNames.idOf({ ...principalOf(key), scope }, query.tenant_id);
        const tenant = await tenantInReach(kv, id, key);
        if (scope.level === "partner" && tenant.partner_id !== scope.partner) throw tenantNotFound(id);
        scope = { level: "tenant", tenant: tenant.id };
      }
      return { body: await searchPage(ctx, scope) };
    },
  }),
];
