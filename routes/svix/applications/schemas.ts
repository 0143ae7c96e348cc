/** Svix's application object, and its translation to and from a tenant. */
import * as z from "zod";
import type { TenantPatch } from "../../../actors/accounts/tenants/tenancy.ts";
import { type ExternalId, parseExternalId } from "../../../lib/ids.ts";
import { MAX_PER_SECOND } from "../../../lib/store/rows/endpoints.ts";
import { MAX_TENANT_NAME_CHARS, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { ulidOfSvixId } from "../../../lib/svix/ids.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import { echoed } from "../dialect/inputs.ts";
import { appIdOf, freeText, metadata, uid, uidShown } from "../dialect/schemas.ts";

const MAX_THROTTLE_RATE = 65_535;

const appUid = uid
  .refine((text) => parseExternalId(text) !== null, "must not begin with ten_, nor be . or ..")
  .refine(
    (text) => ulidOfSvixId("app", text) === null,
    "must not be an application's id",
  ) as unknown as z.ZodType<ExternalId, string>;

/** Older SDKs call it `rateLimit`. 0 removes it. */
const rate = z.int().min(0).max(MAX_THROTTLE_RATE).nullish();

export const applicationIn = z.object({
  name: freeText(MAX_TENANT_NAME_CHARS).min(1).overwrite((name) => name.replace(/\p{Cc}+/gu, " ")),
  uid: appUid.nullish(),
  metadata: metadata.nullish(),
  throttleRate: rate,
  rateLimit: rate,
  id: echoed,
  createdAt: echoed,
  updatedAt: echoed,
});
export type ApplicationIn = z.output<typeof applicationIn>;

export const applicationPatch = applicationIn.extend({ name: applicationIn.shape.name.nullish() });

export const applicationOut = z.object({
  id: z.string(),
  uid: z.string().nullable(),
  name: z.string(),
  metadata: z.record(z.string(), z.string()),
  throttleRate: z.int().nullable(),
  rateLimit: z.int().nullable(),
  createdAt: instantShown,
  updatedAt: instantShown,
});

const rateShown = ({ policy }: TenantRow): number | null =>
  policy.endpoint_max_per_second === undefined ? null : Math.ceil(policy.endpoint_max_per_second);

export const showApplication = (tenant: TenantRow): z.output<typeof applicationOut> => ({
  id: appIdOf(tenant),
  uid: uidShown(tenant.external_id),
  name: tenant.name,
  metadata: tenant.metadata ?? {},
  throttleRate: rateShown(tenant),
  rateLimit: rateShown(tenant),
  createdAt: iso(tenant.created_at),
  updatedAt: iso(tenant.updated_at),
});

/**
 * The change of a tenant: an absent field stays, null clears it. A client may read an application, change the rate
 * under one of its names and send both back. So the name whose value differs counts, or the lower rate.
 */
export function tenantPatchOf(input: z.output<typeof applicationPatch>, old?: TenantRow): TenantPatch {
  const rates = [input.throttleRate, input.rateLimit]
    .filter((rate) => rate !== undefined)
    .map((rate) => rate || null)
    .filter((rate) => rate !== (old ? rateShown(old) : null));
  const limits = rates.filter((rate) => rate !== null);
  return {
    name: input.name ?? undefined,
    external_id: input.uid ?? undefined,
    metadata: input.metadata,
    replaces: true,
    policy: rates.length === 0
      ? {}
      : { endpoint_max_per_second: limits.length === 0 ? null : Math.min(...limits, MAX_PER_SECOND) },
  };
}
