/**
 * Writes and lists the incidents that a success has ended. The instance that records the success may not know that the
 * endpoint was failing. So the failure that begins an incident leaves a row, and the endpoint's catch-up resolves it.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { IncidentRow } from "../../../lib/store/rows/incidents.ts";
import {
  type BegunIncident,
  keysOfResolved,
  RESOLVED_KEPT_MS,
  type ResolvedIncident,
  resolvedKeys,
} from "../../../lib/store/rows/resolved_incidents.ts";
import { type Scope, scopeName } from "../../../lib/store/rows/tenants.ts";
import type { Delay } from "../../../lib/store/rows/delays.ts";
import type { Target } from "../model/target.ts";
import type { Directory } from "./directory.ts";
import { allFail } from "./outage.ts";

type Failure = BegunIncident["failure"];

/** A shorter streak is a burst in which the failures happened to be recorded together. */
const MIN_FAILING_MS = SECOND_MS;

const failureOf = ({ http_status, error, cause }: Failure): Failure => ({
  http_status,
  error,
  ...cause && { cause },
});

/** For the commit of an attempt that has changed the endpoint's health. */
export function begunWrites(
  row: EndpointRow,
  before: HealthRow,
  after: HealthRow,
  attempt: Failure,
): Write[] {
  if (allFail(row, before) || !allFail(row, after)) return [];
  const begun = {
    since: after.failing_since!,
    failure: failureOf(attempt),
    last_success_at: after.last_success_at,
  };
  return [setRow(resolvedKeys.begun(row.id, begun.since), begun, { expireIn: RESOLVED_KEPT_MS })];
}

/** Streaks with no success between them are one incident, as when a disabled endpoint is enabled and fails again. */
export async function resolveFailing(
  endpoint: EndpointId,
  d: CommitDeps & { directory: Pick<Directory, "endpoint"> },
): Promise<void> {
  const begun = await Array.fromAsync(d.kv.list({ prefix: resolvedKeys.begunOf(endpoint) }, { limit: 50 }));
  if (begun.length === 0) return;
  const [{ value: health }, target] = await Promise.all([
    d.kv.get(endpointKeys.health(endpoint)),
    d.directory.endpoint(endpoint),
  ]);
  const ended = begun.filter(({ value }) =>
    value.last_success_at !== health?.last_success_at ||
    value.since === health.last_success_at && health.failing_since === null
  );
  if (!health?.last_success_at || target === null || ended.length === 0) return;
  const { key, versionstamp, value: { since, failure } } = ended[0]!,
    ended_at = health.last_success_at;
  // An endpoint that is degraded has not recovered. It is listed when that ends.
  const isListed = ended_at - since >= MIN_FAILING_MS && !target.row.degraded;
  await d.committer.commit({
    checks: [{ key, versionstamp }],
    writes: [
      ...ended.map(({ key }): Write => ({ op: "delete", key })),
      ...isListed ? resolvedWrites(target, { status: "failing", since, ended_at, failure, types: [] }) : [],
    ],
  });
}

/** For the commit that deletes the incident of a degraded endpoint. */
export const resolvedDegradedWrites = (
  target: Target,
  { since, types, share }: IncidentRow,
  now: number,
): Write[] =>
  resolvedWrites(target, {
    status: "degraded",
    since,
    ended_at: now,
    failure: failureOf(share ?? types[0]!),
    types: types.map(({ type }) => type),
  });

/** For the commit that ends an endpoint's delay. */
export const resolvedDelayWrites = (
  target: Target,
  { since, cause, calm_since }: Delay,
  now: number,
): Write[] =>
  resolvedWrites(target, {
    status: "degraded",
    since,
    ended_at: calm_since ?? now,
    failure: null,
    types: [],
    delay: cause,
  });

export function resolvedWrites(
  { row, partner }: Pick<Target, "row" | "partner">,
  incident: Omit<ResolvedIncident, "endpoint" | "tenant">,
): Write[] {
  const resolved = { ...incident, endpoint: row.id, tenant: row.tenant_id };
  return keysOfResolved(resolved, partner).map((key) =>
    setRow(key, resolved, { expireIn: RESOLVED_KEPT_MS })
  );
}

/** The one that ended last comes first. */
export const listResolved = (kv: Kv, scope: Scope): Listing<ResolvedIncident> =>
  listRows(kv, resolvedKeys.resolvedOf(scopeName(scope)));
