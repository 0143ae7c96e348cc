/** A background runner for a test of one part. Any failure of a task fails the test. */
import { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import { realClock, type Timers } from "../../lib/runtime/ports.ts";

export const testRunner = (timers: Timers, clock: () => number = realClock): BackgroundRunner =>
  new BackgroundRunner({
    timers,
    clock,
    failed(task, cause) {
      throw new Error(`${task} failed`, { cause });
    },
  });
