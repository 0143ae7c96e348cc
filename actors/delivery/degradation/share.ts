/** The share of an endpoint's latest events that fail their first attempt. Retries do not count, so bad events weigh once. Pure. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import {
  type EvidenceRow,
  type IncidentRow,
  type MinuteCounts,
  SILENCE_MS,
} from "../../../lib/store/rows/incidents.ts";
import { EVENTS_OF_INCIDENT } from "./type_streaks.ts";

/** The sliding window has the latest minutes with traffic: at least so many, with at least so many events. */
const WINDOW = { minutes: 2, events: 40 };
/** An incident opens at the first share, and ends below the second (hysteresis). */
const OPENS_AT = 0.25, ENDS_BELOW = 0.1;
/** Failures in fewer streaks were outages. */
const MIN_STREAKS = 5;
/** It also ends after so many successes in a row, with no failure for so long. */
const ENDS_AFTER = [{ successes: 20, ms: MINUTE_MS }, { successes: 10, ms: 15 * MINUTE_MS }];

export const minuteOf = (at: number): number => Math.floor(at / MINUTE_MS);

const sum = (minutes: readonly MinuteCounts[]): MinuteCounts =>
  minutes.reduce((a, b) => ({
    at: Math.min(a.at, b.at),
    total: a.total + b.total,
    failed: a.failed + b.failed,
    streaks: a.streaks + b.streaks,
  }));

/** Adds up the counts of each minute, and keeps those of the window, the latest first. */
export function windowOf(counts: readonly MinuteCounts[], now: number): MinuteCounts[] {
  const byMinute = Map.groupBy(counts.filter(({ at }) => now - at < SILENCE_MS), ({ at }) => minuteOf(at));
  const minutes = Array.from(byMinute.values(), sum).sort((a, b) => b.at - a.at);
  let length = 0;
  for (
    let events = 0;
    length < minutes.length && (length < WINDOW.minutes || events < WINDOW.events);
    length++
  ) {
    events += minutes[length]!.total;
  }
  return minutes.slice(0, length);
}

/** An incident without traffic may end after this time. */
const MIN_IDLE_MS = 5 * MINUTE_MS;

/** Whether no event has come for as long as the window's events took, as after a burst. */
export function isIdle({ minutes }: EvidenceRow, now: number): boolean {
  const latest = (minutes[0]?.at ?? now) + MINUTE_MS;
  return now - latest >= Math.max(MIN_IDLE_MS, latest - (minutes.at(-1)?.at ?? now));
}

/** Null: the share is no incident. */
export function failingShare(
  { minutes, failure, successes }: EvidenceRow,
  isOpen: boolean,
  now: number,
): IncidentRow["share"] {
  if (failure === null || minutes.length === 0) return null;
  if (ENDS_AFTER.some((end) => successes >= end.successes && now - failure.last_at >= end.ms)) return null;
  const { failed, total, streaks } = sum(minutes);
  const holds = isOpen
    ? failed >= ENDS_BELOW * total
    : failed >= Math.max(EVENTS_OF_INCIDENT, OPENS_AT * total) && streaks >= MIN_STREAKS;
  return holds ? { ...failure, failed, total } : null;
}
