/** The endpoint that a path names, and the id that this API shows for it. */
import * as z from "zod";
import { findEndpoint } from "../../../actors/accounts/settings/endpoint_names.ts";
import { notFound } from "../../../lib/errors.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope, TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Services } from "../../server/services.ts";

/** An id, a uid or an imported id. Any other text finds nothing. */
export const endpointRef = z.string().min(1);

export const scopeOfApp = (tenant: Pick<TenantRow, "id">): Scope => ({ level: "tenant", tenant: tenant.id });

/** @throws ApiError 404 if the application has no such endpoint, or has deleted it */
export async function endpointOf(
  ctx: { services: Pick<Services, "kv">; tenant: TenantRow; params: { endpoint_id: string } },
): Promise<EndpointRow> {
  const row = await findEndpoint(ctx.services.kv, scopeOfApp(ctx.tenant), ctx.params.endpoint_id);
  if (row === null) throw notFound("webhook");
  return row;
}

/** An imported endpoint keeps the id that products have stored for it. */
export const endpointIdOf = (row: Pick<EndpointRow, "id" | "svix_id">): string => row.svix_id ?? row.id;
