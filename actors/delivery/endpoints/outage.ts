/**
 * Tells an outage of a receiver from failures of single events. Only an outage is followed by a catch-up. Pure.
 *
 * An endpoint that is shown as failing has an outage, unless all those failures are of one event. With fewer failures
 * only first attempts count, so that a few bad events are none. A request that never arrives is an outage by itself.
 */
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { EndpointRow, HealthRow, Streak } from "../../../lib/store/rows/endpoints.ts";
import type { Failed } from "../model/delivery.ts";
import { blameOf } from "../model/failure_kind.ts";

type Blame = Streak["blame"];

/** Failures in a row from which an endpoint is called failing, not just unsteady. */
export const FAILING_FROM = 5;
/** New events that make an outage: at once, and when nothing has succeeded for `LASTING_MS`. One may be a bad event. */
const EVENTS_OF_OUTAGE = { short: 3, lasting: 2 };
const LASTING_MS = MINUTE_MS;
/** So many failures in a row are no accident, also of a receiver that fails at random. */
const EVENTS_OF_LARGE_OUTAGE = 10;

const BY_CERTAINTY: readonly Blame[] = ["connection", "receiver", "unknown"];

/** The current streak. Null: there is none. Of one that an earlier release counted, only the failures are known. */
export function streakOf({ streak, failing_since, consecutive_failures }: HealthRow): Streak | null {
  if (failing_since === null) return null;
  if (streak?.since === failing_since) return streak;
  return { since: failing_since, began_at: failing_since, events: consecutive_failures, blame: "unknown" };
}

/** The streak after one more failure. */
export function streakAfter(health: HealthRow, result: Failed): Streak {
  const { at, delivery: { item } } = result, blame = blameOf(result);
  const before = streakOf(health) ?? { since: at, began_at: at, events: 0, only_event: item.event, blame };
  return {
    since: before.since,
    began_at: Math.min(before.began_at, at),
    events: before.events + (item.attempt === item.first ? 1 : 0),
    only_event: (before.only_event === undefined || before.only_event === item.event) ? item.event : null,
    blame: BY_CERTAINTY.find((one) => one === blame || one === before.blame)!,
  };
}

/**
 * Null: the endpoint has no outage. Else from when on its catch-up covers failures, Unix ms: 0, so all, for a large or
 * lasting outage. After a short one only its own failures come forward, for it may have been bad luck.
 */
export function outageSince(health: HealthRow): number | null {
  const streak = streakOf(health);
  if (streak === null) return null;
  const isLasting = (health.last_failure_at ?? 0) - streak.began_at >= LASTING_MS;
  const isOutage = streak.blame === "connection" ||
    health.consecutive_failures >= FAILING_FROM && streak.only_event === null ||
    streak.events >= EVENTS_OF_OUTAGE[isLasting ? "lasting" : "short"];
  if (!isOutage) return null;
  return isLasting || streak.events >= EVENTS_OF_LARGE_OUTAGE ? 0 : streak.began_at;
}

/** `outageSince` for a test that succeeded. Somebody has just fixed the receiver, so any failure is enough, and all are covered. */
export const outageSinceForTest = (health: HealthRow): number | null => streakOf(health) === null ? null : 0;

/**
 * Whether the streak is explained by less than an outage: by one bad event, by the retries of events that had failed before the
 * last success, or by an incident in which a share fails.
 */
export function isPartial({ degraded }: Pick<EndpointRow, "degraded">, health: HealthRow): boolean {
  const streak = streakOf(health);
  if (streak === null || health.last_success_at === null) return false;
  if ((streak.only_event || streak.events <= 1) && streak.blame === "unknown") return true;
  const span = (health.last_failure_at ?? 0) - streak.began_at;
  return degraded?.types.length === 0 &&
    span < (streak.events >= EVENTS_OF_LARGE_OUTAGE ? LASTING_MS : HOUR_MS);
}

/** Whether the endpoint is shown as failing for its attempts. */
export const allFail = (row: Pick<EndpointRow, "degraded">, health: HealthRow | null): boolean =>
  health !== null && health.consecutive_failures >= FAILING_FROM && !isPartial(row, health);
