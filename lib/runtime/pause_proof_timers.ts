/** Timers for timeouts that a paused process must not use up (D4): SIGSTOP, a frozen container, a suspended machine. */
import { SECOND_MS } from "../limits.ts";
import type { TimerId, Timers } from "./ports.ts";

const STEP_MS = SECOND_MS;

/** A timer is a chain of steps, so a pause of any length counts as one step at most. */
export function pauseProof(timers: Timers): Timers {
  /** The current step of each timer, by the id of its first. */
  const steps = new Map<TimerId, TimerId>();
  return {
    after(ms, run) {
      const step = (leftMs: number): TimerId =>
        timers.after(Math.min(leftMs, STEP_MS), () => {
          if (leftMs > STEP_MS) return void steps.set(id, step(leftMs - STEP_MS));
          steps.delete(id);
          run();
        });
      const id = step(ms);
      return id;
    },
    cancel(id) {
      timers.cancel(steps.get(id) ?? id);
      steps.delete(id);
    },
  };
}
