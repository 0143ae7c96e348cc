/** The one status that people see of an endpoint. Pure. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { incidentOf } from "../../delivery/endpoints/alert_notices.ts";
import { allFail } from "../../delivery/endpoints/outage.ts";
import { throttledUntil } from "../../delivery/endpoints/throttle.ts";

export type EndpointStatus =
  | "new"
  | "healthy"
  | "degraded"
  | "failing"
  | "recovering"
  | "paused"
  | "disabled"
  | "deleted";

export interface StatusFacts {
  row: EndpointRow;
  health: HealthRow | null;
  codeFails: boolean;
  catchUp: CatchUpRow | null;
}

/** A catch-up without a success for so long does not shrink the backlog. */
const STALLED_MS = MINUTE_MS;

export function endpointStatus(facts: StatusFacts, now: number): EndpointStatus {
  const { row, health, codeFails } = facts;
  if (row.deleted_at !== null) return "deleted";
  if (!row.enabled) return "disabled";
  if (row.paused_at) return "paused";
  if (codeFails || allFail(row, health)) return "failing";
  if (row.degraded !== undefined || throttledUntil(row, now) !== null) return "degraded";
  if (health === null || health.last_success_at === null) return "new";
  const awaitsAllClear = row.catch_up !== false &&
    health.last_success_at >= Math.max(incidentOf(row) ?? Infinity, now - STALLED_MS);
  return awaitsAllClear || isShrinking(health, facts.catchUp, now) ? "recovering" : "healthy";
}

function isShrinking(health: HealthRow, catchUp: CatchUpRow | null, now: number): boolean {
  if (catchUp?.state !== "running" || catchUp.not_before > now) return false;
  const askedAt = catchUp.cause === "manual" ? catchUp.until : 0;
  return health.last_success_at! >= Math.max(askedAt, health.last_failure_at ?? 0, now - STALLED_MS);
}
