/**
 * The rules by which the service follows its wall clock (K1). The functions change the state in place.
 *
 *   horizon ──lag──▶ confirmed time ──unconfirmed──▶ service time ◀──holdover── wall clock
 *
 * A step forward cannot be told from downtime or a suspended machine, so the service's time follows it at once. The
 * horizon, which deletions go by, follows only after the step has lasted, and then at a bounded speed.
 *
 * A step back that undoes a step forward is a correction, and is followed at once. Any other step back leads into
 * time that has certainly passed. The service then keeps its own time (holdover) until that step has lasted.
 */
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { ClockRow } from "../rows/clock.ts";

/** A smaller difference between the wall clock and the monotonic clock is followed without a report. */
export const MIN_STEP_MS: number = 10 * SECOND_MS;
/** A step is believed once it has lasted this long. */
export const PROBATION_MS: number = 15 * MINUTE_MS;
/** The horizon makes up an hour in each minute, and whatever is left after a day. */
const CATCH_UP_SPEED = 60, MAX_CATCH_UP_MS = DAY_MS;
/**
 * A runtime that is suspended between short runs sees little time pass. So each step forward counts as this much of the
 * probation of earlier steps, and lets the horizon make up this much of the confirmed ones.
 */
const PROBATION_PER_STEP_MS = MINUTE_MS, CATCH_UP_PER_STEP_MS = DAY_MS;

export const steadyAt = (wall: number): ClockRow => ({
  wall,
  holdover: 0,
  unconfirmed: 0,
  probation: null,
  lag: 0,
  lag_for: 0,
  doubt: 0,
  last_step: null,
  rewound: false,
});

/** So many ms have passed without a step. */
export function elapse(state: ClockRow, ms: number): void {
  state.doubt = Math.max(0, state.doubt - ms);
  state.lag_for = state.lag > 0 ? state.lag_for + ms : 0;
  state.lag = state.lag_for < MAX_CATCH_UP_MS ? Math.max(0, state.lag - CATCH_UP_SPEED * ms) : 0;
  if (state.lag === 0) state.lag_for = 0;
  serveProbation(state, ms);
  if (state.holdover > 0 && state.doubt === 0) rewind(state, state.holdover);
}

/** The wall clock says that `ms` have passed since the state was saved, which a restart or a sleep explains. */
export function resume(state: ClockRow, ms: number): void {
  elapse(state, ms);
  addUnconfirmed(state, ms);
}

/** The wall clock has stepped by `ms`, and now reads `state.wall`. */
export function step(state: ClockRow, ms: number, downtime: boolean): void {
  const back = state.holdover - ms;
  if (back <= 0) {
    state.holdover = 0;
    state.lag = Math.max(0, state.lag - Math.min(-back, CATCH_UP_PER_STEP_MS));
    serveProbation(state, Math.min(-back, PROBATION_PER_STEP_MS));
    addUnconfirmed(state, -back);
  } else if (isCorrection(state, back)) rewind(state, back);
  else state.holdover = back;
  state.doubt = PROBATION_MS;
  state.last_step = { at: state.wall + state.holdover, ms, downtime };
}

/**
 * A correction may overshoot, as long as it ends nearer to the confirmed time. A step that was confirmed by mistake can
 * still be corrected until the horizon has made up half of it.
 */
function isCorrection({ unconfirmed, lag }: ClockRow, back: number): boolean {
  const beyond = back - unconfirmed;
  return beyond <= Math.max(MIN_STEP_MS, unconfirmed) || beyond >= lag - MIN_STEP_MS && beyond <= 2 * lag;
}

/** The service's time goes back by `ms`, to the wall clock's. */
function rewind(state: ClockRow, ms: number): void {
  state.holdover = 0;
  state.lag = Math.max(0, state.lag - Math.max(0, ms - state.unconfirmed));
  state.unconfirmed = Math.max(0, state.unconfirmed - ms);
  state.probation = null;
  addUnconfirmed(state, 0);
  state.rewound = true;
}

function addUnconfirmed(state: ClockRow, ms: number): void {
  state.unconfirmed += ms;
  if (state.unconfirmed > 0) state.probation ??= { ms: state.unconfirmed, left: PROBATION_MS };
}

function serveProbation(state: ClockRow, ms: number): void {
  const { probation } = state;
  if (probation === null || (probation.left -= ms) > 0) return;
  // A larger step does not inherit the time for which the horizon has been making up a smaller one.
  if (probation.ms > state.lag) state.lag_for = 0;
  state.lag += probation.ms;
  state.probation = null;
  addUnconfirmed(state, -probation.ms);
}
