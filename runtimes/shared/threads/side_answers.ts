/** How a side thread reports a job that failed. */
import { ApiError } from "../../../lib/errors.ts";
import type { SideAnswer } from "../../../lib/runtime/workers/side_thread.ts";

/** A refusal is passed on whole. Of any other error only the class is, because its message may quote the input (P1). */
export function answerToError(error: unknown): SideAnswer {
  if (!(error instanceof ApiError)) return { kind: "broken", error: (error as Error).name };
  const { code, message, fix, details } = error;
  return { kind: "refused", code, message, fix, details };
}

/** A job must settle without I/O or timers: its deadline covers only the round of the event loop in which it began. */
export const waitsOutside = (): Error => new Error("the job waits for something outside itself");
