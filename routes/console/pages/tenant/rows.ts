/** The routes of tenants and partners. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { tenantsPage } from "./list.tsx";
import { createTenantPage } from "./create.tsx";
import { deleteTenantPage, tenantDeletionPage } from "./delete.tsx";
import { tenantSettingsPage } from "./settings.tsx";

export const tenantRows: readonly ConsoleRow[] = [
  get("/tenants", "session", tenantsPage),
  get("/tenant-deletions/{deleted_tenant_id}", "tenants:read", tenantDeletionPage),
  get("/{scope}/settings", "tenants:read", tenantSettingsPage),
  post("/{scope}/settings", "tenants:manage", tenantSettingsPage),
  get("/{scope}/delete", "tenants:manage", deleteTenantPage),
  post("/{scope}/delete", "tenants:manage", deleteTenantPage),
  ...[get, post].map((row) => row("/tenants/new", "tenants:manage", createTenantPage)),
];
