/** A retry schedule is the list of delays between a delivery's attempts, in seconds: its default and its bounds. Pure. */
import { invariant } from "../errors.ts";
import { REPLAY_WINDOW_MS, SECOND_MS } from "../limits.ts";

export type RetrySchedule = readonly number[];

/** Of the default retry schedule. */
export const MAX_ATTEMPTS = 13;
/** Bounds of any retry schedule: its number of delays, each of them, and their sum. */
export const MAX_RETRIES = 30;
export const MIN_DELAY_S = 1;
export const MAX_DELAY_S = 86_400;
export const MAX_SCHEDULE_S = 14 * 86_400;
invariant(
  2 * MAX_SCHEDULE_S * SECOND_MS < REPLAY_WINDOW_MS,
  "R1 (a delivery that died can still be replayed)",
);
export const MINUTE_S = 60, HOUR_S = 60 * MINUTE_S, DAY_S = 24 * HOUR_S;

/** About 72 hours in all. */
export const DEFAULT_SCHEDULE: RetrySchedule = [
  30,
  ...[2, 10, 30].map((minutes) => minutes * MINUTE_S),
  ...[1, 2, 4, 8, 12, 12, 12, 19].map((hours) => hours * HOUR_S),
];
invariant(
  DEFAULT_SCHEDULE.length === MAX_ATTEMPTS - 1,
  "J1 (each attempt but the last has a delay behind it)",
);

/** From the first attempt to the last, in seconds, without jitter. */
export const spanOf = (schedule: RetrySchedule): number => schedule.reduce((sum, delay) => sum + delay, 0);

export const DELAY_RULE =
  `must be a whole number of seconds from ${MIN_DELAY_S} to ${MAX_DELAY_S} (24 hours)`;
export const COUNT_RULE = `must have at most ${MAX_RETRIES} delays`;
export const SPAN_RULE = `must add up to at most ${MAX_SCHEDULE_S / DAY_S} days`;

export const isDelay = (seconds: number): boolean =>
  Number.isInteger(seconds) && seconds >= MIN_DELAY_S && seconds <= MAX_DELAY_S;
