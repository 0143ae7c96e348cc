/**
 * CPU budgets for the events of a batch (L1). Each event has its own, as if it were sent alone, so a slow one refuses
 * no other. Slow work also has a limit per batch, so that the response comes in time. Past that limit, only events that
 * need slow work are put off, with an error that may be retried.
 */
import { ApiError } from "../../lib/errors.ts";
import { QUICK_MS, SECOND_MS } from "../../lib/limits.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { StepMeter, Work } from "../../lib/step_meter.ts";

/** The events of a batch have a budget each. Together their work that is not quick may take so long. */
export const BATCH_SLOW_WORK_MS = 5 * SECOND_MS;

/** @returns a function that gives each event its budget */
export function eventBudgets(newBudget: () => Budget, now: () => number): () => Budget {
  let slowMs = 0, spares: (() => Budget) | undefined;
  function counted<T>(own: Budget, worstMs: number, work: Work<T>, refusal?: () => ApiError): Promise<T> {
    if (slowMs >= BATCH_SLOW_WORK_MS) return Promise.reject(notChecked());
    // Waiting for its turn does not count, or another tenant's slow work would refuse this batch's events (F1).
    let began: number | undefined, used: StepMeter | undefined;
    const timed: Work<T> = (meter) => (began ??= now(), work(used = meter));
    const tookMs = (): number => used?.ms ?? (began === undefined ? 0 : now() - began);
    return own.run(worstMs, timed, refusal).finally(() => slowMs += tookMs());
  }
  return () => {
    const own = newBudget();
    return {
      isClockStill: own.isClockStill,
      spare: () => (spares ??= eventBudgets(newBudget, now))(),
      run: (worstMs, work, refusal) =>
        worstMs <= QUICK_MS ? own.run(worstMs, work, refusal) : counted(own, worstMs, work, refusal),
      // Where schemas are evicted from a small cache, the many quick pieces of compiling them again add up.
      runUntimed: (worstMs, work) =>
        worstMs <= QUICK_MS && !own.isClockStill
          ? untimed(own).run(worstMs, work)
          : counted(untimed(own), worstMs, work),
    };
  };
}

const notChecked = (): ApiError =>
  new ApiError(
    "unavailable",
    "Cannot check the event now: earlier events of its batch took too long to check.",
    "Send it again, in a smaller batch.",
  );
