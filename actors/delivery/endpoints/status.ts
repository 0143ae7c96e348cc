/** An endpoint's status and its reason. Every surface looks its words up from these. Pure. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { DelayCause } from "../../../lib/store/rows/delays.ts";
import { type EndpointRow, type HealthRow, isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { SILENCE_MS } from "../../../lib/store/rows/incidents.ts";
import { incidentOf } from "./alert_notices.ts";
import { allFail } from "./outage.ts";
import { throttledUntil } from "./throttle.ts";

/** The status that each reason gives. The first reason that applies wins. */
export const ENDPOINT_REASONS = {
  deleted: "deleted",
  disabled_manually: "disabled",
  disabled_automatically: "disabled",
  unverified: "paused",
  paused_manually: "paused",
  partner_suspended: "paused",
  attempts_failing: "failing",
  transformation_failing: "failing",
  types_failing: "degraded",
  share_failing: "degraded",
  throttled: "degraded",
  catching_up: "recovering",
  blocked_in_order: "degraded",
  rate_limited: "degraded",
  receiver_slow: "degraded",
  retries_waiting: "degraded",
  service_delayed: "degraded",
  nothing_delivered: "new",
  no_incident: "healthy",
} as const;

export type EndpointReason = keyof typeof ENDPOINT_REASONS;
export type EndpointStatus = typeof ENDPOINT_REASONS[EndpointReason];

/** The reason that each cause of a delay gives. */
export const DELAY_REASONS = {
  blocked: "blocked_in_order",
  throttled: "throttled",
  rate_limited: "rate_limited",
  slow: "receiver_slow",
  retrying: "retries_waiting",
  service: "service_delayed",
  outage: "retries_waiting",
} as const satisfies Record<DelayCause, EndpointReason>;

export interface StatusFacts {
  row: EndpointRow;
  health: HealthRow | null;
  /** Whether its partner is suspended. */
  suspended: boolean;
  /** Events wait because its transformation has failed on them. That costs no attempt, so `health` does not show it. */
  codeFails: boolean;
  /** Needed only if `mayCatchUp`. */
  catchUp: CatchUpRow | null;
}

/** A catch-up without a success for so long does not shrink the backlog. */
const STALLED_MS = MINUTE_MS;

export function endpointStatus(
  facts: StatusFacts,
  now: number,
): { status: EndpointStatus; reason: EndpointReason } {
  const reason = reasonOf(facts, now);
  return { status: ENDPOINT_REASONS[reason], reason };
}

function reasonOf({ row, health, suspended, codeFails, catchUp }: StatusFacts, now: number): EndpointReason {
  if (row.deleted_at !== null) return "deleted";
  const isManual = (row.disabled_reason ?? "manual") === "manual";
  if (!row.enabled) return isManual ? "disabled_manually" : "disabled_automatically";
  if (row.paused_at) return isUnverified(row) ? "unverified" : "paused_manually";
  if (suspended) return "partner_suspended";
  if (allFail(row, health)) return "attempts_failing";
  if (codeFails) return "transformation_failing";
  if (row.degraded !== undefined) return row.degraded.types.length > 0 ? "types_failing" : "share_failing";
  if (throttledUntil(row, now) !== null) return "throttled";
  if (isRecovering({ row, health, catchUp }, now)) return "catching_up";
  if (row.delayed !== undefined) return DELAY_REASONS[row.delayed.cause];
  return (health?.last_success_at ?? null) === null ? "nothing_delivered" : "no_incident";
}

function isRecovering(
  { row, health, catchUp }: Pick<StatusFacts, "row" | "health" | "catchUp">,
  now: number,
): boolean {
  if (health === null || health.last_success_at === null) return false;
  const awaitsAllClear = row.catch_up !== false &&
    health.last_success_at >= Math.max(incidentOf(row) ?? Infinity, now - STALLED_MS);
  // Only the next count can tell whether the outage's backlog is gone.
  const awaitsCount = row.delayed?.cause === "outage" && health.last_success_at >= now - STALLED_MS;
  return awaitsAllClear || awaitsCount || isShrinking(health, catchUp, now);
}

/** Whether the endpoint has succeeded after a recent failure. */
export function mayCatchUp(health: HealthRow | null): boolean {
  const sinceFailure = (health?.last_success_at ?? 0) - (health?.last_failure_at ?? Infinity);
  return sinceFailure >= 0 && sinceFailure < SILENCE_MS;
}

function isShrinking(health: HealthRow, catchUp: CatchUpRow | null, now: number): boolean {
  if (catchUp?.state !== "running" || catchUp.not_before > now) return false;
  const askedAt = catchUp.cause === "manual" ? catchUp.until : 0;
  return mayCatchUp(health) && health.last_success_at! >= Math.max(askedAt, now - STALLED_MS);
}
