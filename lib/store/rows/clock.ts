/** What the service knows about its clock (`lib/store/clock/`). Earlier releases ignore this row. */
import * as z from "zod";
import type { Key } from "../key.ts";

const duration = z.number().nonnegative();

const clockStep = z.object({
  /** The service's time right after the step, Unix ms. */
  at: z.number(),
  /** Negative: the clock went back. */
  ms: z.number(),
  /** No instance ran meanwhile, so the time may really have passed. */
  downtime: z.boolean(),
});
export type ClockStep = z.infer<typeof clockStep>;

/** All durations are in ms. `lib/store/clock/clock_state.ts` explains them. */
export const clockRow = z.object({
  /** The last reading of the wall clock, Unix ms. */
  wall: z.number(),
  /** How far the service's time is ahead of a wall clock that stepped back. */
  holdover: duration,
  /** The sum of the forward steps that have not lasted long enough. */
  unconfirmed: duration,
  /** The oldest part of `unconfirmed`, and how much longer it must last. */
  probation: z.object({ ms: duration, left: z.number() }).nullable(),
  /** The part of the confirmed steps that the horizon has not made up, and for how long it has been catching up. */
  lag: duration,
  lag_for: duration,
  /** How much longer the clock is in doubt after the last step. */
  doubt: duration,
  last_step: clockStep.nullable(),
  /** The service's time went back, and rows may still hold later times. */
  rewound: z.boolean(),
});
export type ClockRow = z.infer<typeof clockRow>;

export const clockKeys = {
  /** Every release copies this family with the store, and takes a store that has only it for new (U1). */
  clock: (): Key<ClockRow> => ["retention", "clock"],
};
