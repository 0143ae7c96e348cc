/**
 * The step from a failing endpoint to a healthy or a degraded one. The first success proves only its own type, so the
 * all-clear is deferred while the catch-up tries the others. Pure.
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { IncidentRow, TypeEvidence } from "../../../lib/store/rows/incidents.ts";
import { longestAttemptMs } from "../attempts/attempt_rules.ts";
import { streakOf } from "../endpoints/outage.ts";
import { eventsOf, failsAlone, hasOwnOutage, mostEventsOf, SEVERAL } from "./type_streaks.ts";
import { isEnough } from "./verdict.ts";

/** How long the all-clear waits for an attempt of a type to begin, and for the incident of one that has failed again. */
const UNTRIED_MS = 5 * SECOND_MS, FAILED_AGAIN_MS = 15 * MINUTE_MS;

/** How long after the first success the all-clear is due. 0: no type is in doubt. */
export function allClearDelayMs(
  row: EndpointRow,
  types: readonly TypeEvidence[],
  succeededAt: number,
): number {
  const inDoubt = types.filter(({ streak }) =>
    streak && (mostEventsOf(streak) >= SEVERAL || isEnough(streak, succeededAt))
  );
  if (inDoubt.length === 0) return 0;
  const hasFailedAgain = inDoubt.some(({ failed_at, streak }) =>
    failed_at > succeededAt || failed_at === succeededAt && streak!.confirmations > 0
  );
  if (hasFailedAgain) return FAILED_AGAIN_MS;
  const isTried = row.catch_up !== false && inDoubt.some((entry) => !hasOwnOutage(types, entry));
  return UNTRIED_MS + (isTried ? longestAttemptMs(row) : 0);
}

/** Whether the endpoint's failures in a row are all of types that fail alone, and were counted before that was known. */
export function explainsStreak(
  incident: IncidentRow | null,
  types: readonly TypeEvidence[],
  health: HealthRow,
): boolean {
  const streak = streakOf(health);
  if (!incident?.types.length || streak === null || streak.blame === "connection") return false;
  const failed = types.filter(({ failed_at }) => failed_at >= streak.began_at);
  return failed.some(({ failed_at }) => failed_at === health.last_failure_at) &&
    failed.every((entry) =>
      entry.failed_at === entry.streak?.last_at && eventsOf(entry.streak) >= SEVERAL &&
      failsAlone(types, entry)
    );
}
