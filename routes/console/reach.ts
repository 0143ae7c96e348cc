/**
 * Finds the things that a page names, by the API's own rules of reach (`routes/server/scope.ts`). What the
 * visitor's key does not reach is not found.
 */
import { partnerInReach, tenantInReach } from "../../actors/accounts/in_reach.ts";
import { maskedUrl } from "../../lib/destinations/chat/masking.ts";
import { type UrlProblem, urlProblemOf } from "../../lib/destinations/chat/url_problem.ts";
import { notFound } from "../../lib/errors.ts";
import type { EndpointId, PartnerId, TenantId } from "../../lib/ids.ts";
import { getAll, type Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import {
  endpointKeys,
  type EndpointRow,
  type HealthRow,
  scopeOfEndpoint,
  withUrlAs,
} from "../../lib/store/rows/endpoints.ts";
import { type PartnerRow, type Scope, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../lib/limits.ts";
import { holds, scopeOf } from "../../actors/accounts/reach.ts";
import { withPolicies } from "../../actors/accounts/tenants/scope_policy.ts";
import { type EffectiveEndpoint, withPolicy } from "../../actors/delivery/model/endpoint_policy.ts";
import { newestAttempts } from "../../actors/delivery/attempts/attempt_store.ts";
import { eventsWaiting } from "../../actors/delivery/transform/waiting_for_code.ts";
import { demand } from "../server/auth.ts";
import { resolveScope } from "../server/scope.ts";

/**
 * A scope with the name people know it by. `path` stands for it in the console's addresses:
 * `platform`, `ptn_…` or `ten_…`.
 */
export interface Place {
  scope: Scope;
  path: string;
  name: string;
  tenant: TenantRow | null;
  partner: PartnerRow | null;
}

export interface Reach {
  kv: Kv;
  key: KeyRow;
}

const PLATFORM: Place = {
  scope: { level: "platform" },
  path: "platform",
  name: "Platform",
  tenant: null,
  partner: null,
};

/**
 * A tenant's or partner's name, or its id where the API would not tell the key that name. The audit log's export has
 * the names, too. Every visitor sees the name of their own scope.
 */
export function nameFor(key: KeyRow, { id, name }: { id: TenantId | PartnerId; name: string }): string {
  const manages = holds(key, id.startsWith("ten_") ? "tenants:manage" : "partners:manage");
  return manages || holds(key, "audit:read") || id === homeOf(key) ? name : id;
}

/** The place of a path's `{scope}`. @throws ApiError 404 */
export async function placeOf(r: Reach, path: string): Promise<Place> {
  if (path.startsWith("ten_")) {
    const tenant = await tenantInReach(r.kv, path as TenantId, r.key);
    return {
      scope: { level: "tenant", tenant: tenant.id },
      path,
      name: nameFor(r.key, tenant),
      tenant,
      partner: null,
    };
  }
  if (path.startsWith("ptn_")) {
    const partner = await partnerInReach(r.kv, path as PartnerId, r.key);
    return {
      scope: { level: "partner", partner: partner.id },
      path,
      name: nameFor(r.key, partner),
      tenant: null,
      partner,
    };
  }
  if (r.key.level !== "platform") throw notFound("route");
  return PLATFORM;
}

/** The place of a scope that the caller knows to be in reach. */
export const placeOfScope = (r: Reach, scope: Scope): Promise<Place> =>
  placeOf(
    r,
    scope.level === "tenant" ? scope.tenant : scope.level === "partner" ? scope.partner : "platform",
  );

/** The path of the place where a visitor starts. */
export const homeOf = (key: KeyRow): string => {
  const scope = scopeOf(key);
  return scope.level === "tenant" ? scope.tenant : scope.level === "partner" ? scope.partner : "platform";
};

export interface Endpoint {
  /** A chat's URL is masked, for every visitor. */
  row: EffectiveEndpoint;
  health: HealthRow | null;
  /** Events wait because its transformation has failed on them. That costs no attempt, so `health` does not show it. */
  codeFails: boolean;
  /** Nothing was ever delivered, and its transformation has skipped the latest event. */
  onlySkips: boolean;
  urlProblem?: UrlProblem | null;
}

/** Pages get this in place of the stored row, so none of them can show a chat's URL. */
function masked(row: EffectiveEndpoint): EffectiveEndpoint {
  const url = maskedUrl(row);
  return url === row.url ? row : withUrlAs(row, url);
}

const codeFails = async (kv: Kv, row: EndpointRow): Promise<boolean> =>
  (await eventsWaiting(kv, row)).length > 0;

async function onlySkips(kv: Kv, row: EndpointRow, health: HealthRow | null): Promise<boolean> {
  if (row.transformation === undefined || health?.last_success_at) return false;
  for await (const { value } of newestAttempts(kv, row.id)) return value.status === "skipped";
  return false;
}

/** Those of `ids` that exist. The caller has checked that they are in reach. */
export async function readEndpoints(kv: Kv, ids: EndpointId[]): Promise<Endpoint[]> {
  const [rows, health] = await Promise.all([
    getAll(kv, ids.map(endpointKeys.endpoint)),
    getAll(kv, ids.map(endpointKeys.health)),
  ]);
  const healthOf = new Map(ids.map((id, i) => [id, health[i]!.value]));
  const found = (await withPolicies(kv, rows.flatMap(({ value }) => value ?? []))).map((row) => ({
    row: masked(row),
    health: healthOf.get(row.id) ?? null,
    urlProblem: urlProblemOf(row),
  }));
  return await Promise.all(
    found.map(async (one) => ({
      ...one,
      codeFails: await codeFails(kv, one.row),
      onlySkips: await onlySkips(kv, one.row, one.health),
    })),
  );
}

/** The rows of endpoints that a response of the API names by id. All are null for a key that may not read endpoints. */
export async function endpointRows(
  { kv, key }: Reach,
  ids: readonly string[],
): Promise<(EndpointRow | null)[]> {
  if (!holds(key, "webhooks:read")) return ids.map(() => null);
  return (await getAll(kv, ids.map((id) => endpointKeys.endpoint(id as EndpointId)))).map(({ value }) =>
    value
  );
}

/** One endpoint, deleted ones included. @throws ApiError 403, 404 */
export async function endpointOf(r: Reach, id: string): Promise<Endpoint & { place: Place }> {
  demand(r.key, "webhooks:read");
  const rule = { by: "endpoint", param: "id", identityKeys: true } as const;
  const { context } = await resolveScope(r.kv, rule, { id }, r.key);
  const row = context.endpoint as EndpointRow;
  const [health, fails, place] = await Promise.all([
    r.kv.get(endpointKeys.health(row.id)),
    codeFails(r.kv, row),
    placeOfScope(r, scopeOfEndpoint(row)),
  ]);
  return {
    row: masked(withPolicy(row, place.tenant?.policy)),
    health: health.value,
    codeFails: fails,
    onlySkips: await onlySkips(r.kv, row, health.value),
    urlProblem: urlProblemOf(row),
    place,
  };
}

/** The endpoints of a place, newest first. @throws ApiError 403 */
export async function endpointsOf(r: Reach, place: Place): Promise<Endpoint[]> {
  demand(r.key, "webhooks:read");
  const ids: EndpointId[] = [];
  const options = { reverse: true, limit: MAX_ENDPOINTS_PER_TENANT };
  for await (const entry of r.kv.list({ prefix: endpointKeys.endpointsOfScope(place.scope) }, options)) {
    ids.push(entry.key.at(-1) as EndpointId);
  }
  return await readEndpoints(r.kv, ids);
}

/** What the tenants of things in reach are called. */
export async function tenantNames(
  { kv, key }: Reach,
  tenants: Iterable<TenantId | null>,
): Promise<ReadonlyMap<TenantId, string>> {
  const ids = [...new Set(tenants)].filter((id) => id !== null);
  const rows = await getAll(kv, ids.map(tenantKeys.tenant));
  return new Map(ids.map((id, i) => [id, nameFor(key, rows[i]!.value ?? { id, name: id })]));
}
