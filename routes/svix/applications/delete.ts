/** `DELETE /api/v1/app/{app}`. The uid is free for a new application from the response on. */
import type { Route, Uses } from "../../server/table.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";

export const applicationDeletionRoutes: Route<Uses<"deleteTenant">>[] = [
  svixRoute({
    method: "DELETE",
    path: "/api/v1/app/{tenant_id}",
    permission: "tenants:manage",
    scope: { by: "tenant", param: "tenant_id", tenantKeys: false },
    summary: "Delete an application with its messages and endpoints.",
    params: { tenant_id: appRef },
    status: 204,
    handler: async ({ tenant, key, services }) => {
      await services.deleteTenant(tenant.id, key);
      return {};
    },
  }),
];
