/**
 * Work beside the event loop, for what may take longer than the loop may stand still (L1).
 *
 *   const readMail: SideJob<Uint8Array, Mail> = { name: "read_mail", run: (bytes) => …, worstMs: (bytes) => … };
 *   await sideWork.run(readMail, bytes, { stranger: tenant.id, budget });
 *
 * A job is a function of its input alone. Small ones run at once, within the request's budget. The others take turns in one thread
 * without permissions (`side_thread.ts`), stranger by stranger, and each is ended at a deadline. Where the platform has no threads,
 * all run within the budget.
 */
import type { Run } from "../../json/large.ts";
import { type Budget, untimed } from "../budget.ts";
import type { SideThread } from "./side_thread.ts";

/** Work that takes less at the worst is not worth the way to the thread. */
const SIDE_WORK_WORTH_MS = 5;

export interface SideJob<In, Out> {
  /** The thread finds the job by it. */
  readonly name: string;
  /** Changes nothing outside itself. In and out go what a structured clone can carry. It throws an `ApiError`, or is broken. */
  run(input: In): Out | Promise<Out>;
  /** How long it takes at the worst, as far as the size of its input tells. */
  worstMs(input: In): number;
  /**
   * The same where the clock stands still, so that no deadline ends it: it bounds itself, and gives each piece to `run`.
   * Absent: the size of its input keeps it short.
   */
  runMetered?(input: In, run: Run): Promise<Out>;
}

export interface SideWorkFor {
  /** Whose work it is: a tenant. */
  stranger: string;
  /** That of the request. */
  budget: Budget;
}

export interface SideWork {
  /** @throws what the job throws; ApiError 400 when it takes too long, 503 when the thread is busy or broke down. */
  run<In, Out>(job: SideJob<In, Out>, input: In, whose: SideWorkFor): Promise<Out>;
}

/** @param thread null where the platform has none. */
export function makeSideWork(thread: Pick<SideThread, "run"> | null): SideWork {
  return {
    async run(job, input, { stranger, budget }) {
      const worstMs = job.worstMs(input);
      if (thread !== null && worstMs > SIDE_WORK_WORTH_MS) return await thread.run(job, input, stranger);
      if (budget.isClockStill && job.runMetered) return await job.runMetered(input, untimed(budget).run);
      return await budget.run(worstMs, () => job.run(input));
    },
  };
}
