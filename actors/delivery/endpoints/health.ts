/** An endpoint's health: its streak of failures, and when that disables it. Pure. */
import type { DisabledReason } from "../../../lib/failures/disabled_reasons.ts";
import type { HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { HOUR_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import type { Result } from "../model/delivery.ts";
import { streakAfter } from "./outage.ts";
import { isStale } from "../model/failure_kind.ts";
import { asksToDisable } from "../model/delivery_control.ts";
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import { NONE_TRIED } from "../../../lib/store/rows/request_changes.ts";

const FAILURES_TO_DISABLE = 100;
const FAILING_SPAN_MS = 24 * HOUR_MS;

export const healthy: HealthRow = {
  consecutive_failures: 0,
  failing_since: null,
  last_success_at: null,
  last_failure_at: null,
};

/** The streak of failures is over: an attempt succeeded, or somebody enabled the endpoint. */
export const withoutStreak = ({ streak: _, ...health }: HealthRow): HealthRow => ({
  ...health,
  consecutive_failures: 0,
  failing_since: null,
});

/** Notes which of the endpoint's changes the attempt had. */
function withTried(health: HealthRow, { kind, delivery }: Result): HealthRow {
  const number = delivery.target.row.changes?.at(-1)?.number;
  if (number === undefined) return health;
  const tried = { ...health.tried ?? NONE_TRIED }, outcome = kind === "succeeded" ? kind : "failed";
  tried[outcome] = Math.max(tried[outcome], number);
  if (outcome === "failed" && health.failing_since === null) tried.first_failed = number;
  return { ...health, tried };
}

/** Adds one attempt to the streak. `failing_since` is the first failure since the last success. */
export function observe(
  health: HealthRow,
  result: Result & { kind: "succeeded" | "failed" },
): HealthRow {
  const { at } = result;
  health = withTried(health, result);
  if (result.kind === "succeeded") {
    const after = withoutStreak(health), { type } = result.delivery.item;
    after.last_success_at = at;
    if (!ENDPOINT_EVENTS.has(type)) after.last_success = { type, at };
    return after;
  }
  if (result.alreadyThrottled || result.undeliverable || isStale(result)) return health;
  if (result.partial || result.overtaken || result.scattered || result.isProbe) {
    return { ...health, last_failure_at: Math.max(at, health.last_failure_at ?? at) };
  }
  return {
    ...health,
    consecutive_failures: health.consecutive_failures + 1,
    failing_since: health.failing_since ?? at,
    // Attempts are not recorded in order, and clocks differ. A catch-up covers the failures up to this one.
    last_failure_at: health.failing_since === null ? at : Math.max(at, health.last_failure_at ?? at),
    streak: streakAfter(health, result),
  };
}

/** Whether a change has to be written: a failure always, a sign of health at most once a second. */
export function worthWriting(before: HealthRow, after: HealthRow): boolean {
  if (after.consecutive_failures !== before.consecutive_failures) return true;
  if (after.failing_since !== before.failing_since) return true;
  if (after.last_failure_at !== before.last_failure_at) return true;
  if (after.tried?.succeeded !== before.tried?.succeeded) return true;
  const ms = (after.last_success_at ?? 0) - (before.last_success_at ?? -SECOND_MS);
  return ms >= SECOND_MS || ms < -VISIBILITY_MS; // No attempt lasts that long, so the clock was ahead.
}

/** Whether the receiver says that it is gone for good. A receiver that was written for Svix does not mean that by 410. */
export const isGone = (result: Result & { kind: "failed" }): boolean =>
  result.error === "status_410" && result.delivery.target.row.rules !== "svix" || result.gone === true;

/** 410 disables at once; 100 consecutive failures over at least 24 h disable. Null: the endpoint stays. */
export function judge(health: HealthRow, result: Result, now: number): DisabledReason | null {
  if (asksToDisable(result)) return "requested";
  if (result.kind !== "failed" || result.undeliverable) return null;
  if (isGone(result)) return "gone";
  if (result.isProbe) return null;
  const span = now - (health.failing_since ?? now);
  return health.consecutive_failures >= FAILURES_TO_DISABLE && span >= FAILING_SPAN_MS ? "failing" : null;
}
