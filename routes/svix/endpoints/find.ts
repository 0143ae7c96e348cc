/** The endpoint that a path names, and the id that this API shows for it. */
import * as z from "zod";
import { endpointExternalId, findEndpoint } from "../../../actors/accounts/endpoints/names.ts";
import { notFound } from "../../../lib/errors.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope, TenantRow } from "../../../lib/store/rows/tenants.ts";
import { svixIdOf, ulidOfSvixId } from "../../../lib/svix/ids.ts";
import type { Uses } from "../../server/table.ts";
import { appRef } from "../dialect/schemas.ts";

/** An id, a uid or an imported id. Any other text finds nothing. */
export const endpointRef = z.string().min(1);

/** What the rows below `/api/v1/app/{tenant_id}/endpoint/{endpoint_id}` share. */
export const ONE_ENDPOINT = {
  scope: { by: "tenant", param: "tenant_id" },
  params: { tenant_id: appRef, endpoint_id: endpointRef },
} as const;

export const scopeOfApp = (tenant: Pick<TenantRow, "id">): Scope => ({ level: "tenant", tenant: tenant.id });

/** Whether Svix's API takes the text as an endpoint's uid. An `external_id` may be more. */
export const isUid = (text: string): boolean =>
  /^(?!ep_|\.\.?$)[\w.-]{1,256}$/.test(text) && endpointExternalId.safeParse(text).success;

interface AppContext {
  services: Uses<"kv">;
  tenant: TenantRow;
}

/** The application's live endpoint with this id in either form, uid or imported id. */
export async function endpointNamed(
  { services: { kv }, tenant }: AppContext,
  name: string,
): Promise<EndpointRow | null> {
  const scope = scopeOfApp(tenant), ulid = ulidOfSvixId("ep", name);
  const byId = ulid === null ? null : await findEndpoint(kv, scope, `whk_${ulid}`);
  return byId ?? await findEndpoint(kv, scope, name);
}

/** @throws ApiError 404 if the application has no such endpoint, or has deleted it */
export async function endpointOf(
  ctx: AppContext & { params: { endpoint_id: string } },
): Promise<EndpointRow> {
  const row = await endpointNamed(ctx, ctx.params.endpoint_id);
  if (row === null) throw notFound("webhook");
  return row;
}

/** An imported endpoint keeps the id that products have stored for it. */
export const endpointIdOf = (row: Pick<EndpointRow, "id" | "svix_id">): string =>
  row.svix_id ?? svixIdOf("ep", row.id);
