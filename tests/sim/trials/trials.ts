/** Which seeds also run a trial, and which one. */
import { Rng } from "../rng.ts";
import { runDamagedRows } from "./damaged_rows.ts";
import type { TrialResult } from "./installation.ts";
import { runWrongClock } from "./wrong_clock.ts";

const TRIAL_EVERY = 5;

export const hasTrial = (seed: number): boolean => seed % TRIAL_EVERY === 3;

/** An odd seed has a wrong clock, and an even one damaged rows. */
export function runTrial(seed: number): Promise<TrialResult> {
  return (seed % 2 === 1 ? runWrongClock : runDamagedRows)(new Rng(seed).fork("trial")).catch((
    error: Error,
  ) => ({
    violation: { rule: "fault", what: `${error.stack}`, mono: 0 },
    lines: [],
    counts: [],
  }));
}
