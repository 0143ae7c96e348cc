/**
 * The step from a failing endpoint to a healthy or a degraded one. The first success proves only its own type, so the
 * all-clear is deferred while the catch-up tries the others. Pure.
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { IncidentRow, TypeEvidence } from "../../../lib/store/rows/incidents.ts";
import { streakOf } from "../endpoints/outage.ts";
import { eventsOf, failsAlone, SEVERAL } from "./type_streaks.ts";
import { isEnough } from "./verdict.ts";

/** How long the all-clear waits for an attempt of a type, and for the incident of one that has failed again. */
const UNTRIED_MS = 5 * SECOND_MS, FAILED_AGAIN_MS = 15 * MINUTE_MS;

/** How long after the first success the all-clear is due. 0: no type is in doubt. */
export function allClearDelayMs(types: readonly TypeEvidence[], succeededAt: number): number {
  const inDoubt = types.filter(({ streak }) =>
    streak && (eventsOf(streak) >= SEVERAL || isEnough(streak, succeededAt))
  );
  if (inDoubt.length === 0) return 0;
  return inDoubt.some(({ streak }) => streak!.confirmations > 0 && streak!.last_at >= succeededAt)
    ? FAILED_AGAIN_MS
    : UNTRIED_MS;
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
