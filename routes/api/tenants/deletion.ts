/** Deleting a tenant, and seeing how far the removal of its data is. */
import * as z from "zod";
import { readDeletion } from "../../../actors/accounts/deletion/delete_tenant.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { notFound } from "../../../lib/errors.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import type { DeletionRow } from "../../../lib/store/rows/tenants.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";

export const deletionShown = z.object({
  tenant_id: idOf("tenant"),
  partner_id: idOf("partner").nullable(),
  status: z.enum(["running", "completed"]).meta({
    description: "`running`: the tenant is gone, and its data is being removed.",
  }),
  requested_at: instantShown,
  completed_at: instantShown.nullable(),
});

const showDeletion = (row: DeletionRow): z.input<typeof deletionShown> => ({
  tenant_id: row.tenant_id,
  partner_id: row.partner_id,
  status: row.completed_at === null ? "running" : "completed",
  requested_at: iso(row.requested_at),
  completed_at: row.completed_at === null ? null : iso(row.completed_at),
});

export const tenantDeletionRoutes: Route<Uses<"kv" | "deleteTenant">>[] = [
  route({
    method: "DELETE",
    path: "/v1/tenants/{tenant_id}",
    permission: "tenants:manage",
    scope: { by: "tenant", param: "tenant_id", tenantKeys: false },
    summary:
      "Delete a tenant with its events, endpoints and keys. It is gone at once and cannot be restored. " +
      "Its data is removed in the background.",
    params: { tenant_id: tenantRef },
    response: deletionShown,
    status: 202,
    handler: async ({ tenant, key, services }) => ({
      body: showDeletion(await services.deleteTenant(tenant.id, key)),
    }),
  }),
  route({
    method: "GET",
    path: "/v1/tenant-deletions/{deleted_tenant_id}",
    permission: "tenants:read",
    scope: { by: "caller" },
    summary: "See whether all data of a deleted tenant is removed.",
    tag: "tenants",
    params: { deleted_tenant_id: idOf("tenant") },
    response: deletionShown,
    status: 200,
    handler: async ({ params, key, services }) => {
      const scope = scopeOf(key);
      if (scope.level === "tenant") throw scopeDenied("it needs a platform or partner key");
      const deletion = await readDeletion(services.kv, params.deleted_tenant_id, scope);
      if (deletion === null) throw notFound("tenant_deletion");
      return { body: showDeletion(deletion) };
    },
  }),
];
