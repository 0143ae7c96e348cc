/** Creates the tenant of a Svix application. Messages and portal calls may do so, too. */
import { importViewOf } from "../../../actors/accounts/tenants/imports/import_view.ts";
import { tenantInReach } from "../../../actors/accounts/tenants/in_reach.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { createTenant, type TenancyDeps } from "../../../actors/accounts/tenants/tenancy.ts";
import { SVIX_POLICY } from "../../../actors/accounts/tenants/policy.ts";
import type { Admission } from "../../../actors/ingest/admission.ts";
import { ApiError, invalidRequest, notFound } from "../../../lib/errors.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { scopeDenied } from "../../server/scope.ts";
import type { Uses } from "../../server/table.ts";
import { renamingFields, svixError } from "../dialect/errors.ts";
import { type ApplicationIn, tenantPatchOf } from "./schemas.ts";

export type CallerDeps = TenancyDeps & Uses<"tenantNames" | "tenantCachesExpired">;

export interface Caller {
  key: KeyRow;
  services: CallerDeps;
  /** Present where the request is limited like an event. */
  admission?: Admission | null;
}

/** The application with this id or uid. Null if the key reaches none. */
export async function findApplication({ key, services }: Caller, name: string): Promise<TenantRow | null> {
  try {
    return await tenantInReach(services.kv, await services.tenantNames.idOf(principalOf(key), name), key);
  } catch (error) {
    if (error instanceof ApiError && error.code === "tenant_not_found") return null;
    throw error;
  }
}

const findByUid = (caller: Caller, uid: string): Promise<TenantRow | null> =>
  renamingFields({ tenant_id: "uid" }, () => findApplication(caller, uid));

/** The store keeps a uid unique in one namespace, and a caller with a view of imports has several. */
export const isTakenInView = async (caller: Caller, uid: string | null | undefined): Promise<boolean> =>
  Boolean(uid && importViewOf(caller.key) && await findByUid(caller, uid));

/** Null if the uid is taken. @throws ApiError 403 */
export async function createApplication(
  { key, services, admission }: Caller,
  input: ApplicationIn,
): Promise<TenantRow | null> {
  if (!principalOf(key).mayCreateTenants) {
    throw scopeDenied("creating an application needs a platform or partner key with tenants:manage");
  }
  if (key.level === "partner") admission?.createsTenant(); // as with its first event
  if (await isTakenInView({ key, services }, input.uid)) return null;
  const partner = importViewOf(key)?.home ?? key.partner_id;
  const patch = tenantPatchOf(input), policy = { ...SVIX_POLICY, ...patch.policy };
  try {
    return await createTenant(services, { ...patch, policy, idPath: "uid", partner }, key);
  } catch (error) {
    if (error instanceof ApiError && error.details?.field === "external_id") return null;
    throw error;
  }
}

export const uidTaken = (): ApiError =>
  svixError(409, "conflict", "Cannot use this uid: another application has it.");

export async function getOrCreateApplication(
  caller: Caller,
  input: ApplicationIn,
): Promise<{ tenant: TenantRow; created: boolean }> {
  const find = async (): Promise<TenantRow | null> => input.uid ? await findByUid(caller, input.uid) : null;
  const found = await find(), created = found === null ? await createApplication(caller, input) : null;
  const tenant = found ?? created ?? await find();
  if (tenant === null) throw uidTaken();
  return { tenant, created: created !== null };
}

/**
 * The application that a path names. A missing one is created from the request's `application`.
 * @throws ApiError 404 without that; 400 if its uid is not the name in the path
 */
export async function applicationOrCreated(
  caller: Caller,
  name: string,
  input: ApplicationIn | null | undefined,
): Promise<TenantRow> {
  const found = await findApplication(caller, name);
  if (found !== null) return found;
  if (!input || !principalOf(caller.key).mayCreateTenants) throw notFound("tenant");
  if (input.uid !== name) {
    throw invalidRequest([{ path: "application.uid", message: "must be the application's uid in the path" }]);
  }
  return (await getOrCreateApplication(caller, input)).tenant;
}
