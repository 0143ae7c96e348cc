/** The retry schedule: which one is in force, and when the next attempt comes after the k-th failed. Pure. */
import { MAX_RETRY_AFTER_MS } from "../../../lib/http/retry_after.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { DEFAULT_SCHEDULE, MAX_DELAY_S, type RetrySchedule } from "../../../lib/retries/schedule.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/**
 * The schedule in force for an endpoint, or without one the service's. It is asked at each failure, so it may differ from
 * the one that a delivery began with. A delivery that is past its end is dead after that failure.
 */
export type ScheduleOf = (endpoint?: Pick<EndpointRow, "retry_schedule">) => RetrySchedule;

/** @param service `PM_RETRY_SCHEDULE` */
export function makeScheduleOf(service: RetrySchedule): ScheduleOf {
  return (endpoint) => endpoint?.retry_schedule ?? service;
}

/** Whether a due time is further away than any wait, so that it was computed while the clock was ahead. */
export const isFarAhead = (due: number, now: number): boolean => due > now + 2 * MAX_DELAY_S * SECOND_MS;

const JITTER = 0.1;

/**
 * Milliseconds until the next attempt, or null after the last.
 *
 * @param k Which attempt of this run failed: `attempt − first_attempt + 1`.
 * @param unit Uniform in [0, 1): the jitter of ±10 %.
 * @param retryAfterMs What the receiver asked for (429, 503): never earlier than that, at most 24 h.
 * @param scale `PM_RETRY_SCALE`, in (0, 1]: shortens the schedule in development. Retry-After is not scaled.
 * @param schedule The one in force (`ScheduleOf`).
 */
export function nextDelayMs(
  k: number,
  unit: number,
  retryAfterMs = 0,
  scale = 1,
  schedule = DEFAULT_SCHEDULE,
): number | null {
  const base = schedule[k - 1];
  if (base === undefined) return null;
  const jittered = base * (1 - JITTER + 2 * JITTER * unit);
  const seconds = Math.min(Math.round(jittered), MAX_DELAY_S);
  const asked = Math.ceil(Math.min(Math.max(retryAfterMs, 0), MAX_RETRY_AFTER_MS) / SECOND_MS) * SECOND_MS;
  return Math.max(Math.round(seconds * SECOND_MS * scale), asked);
}
