/** The inside of a side thread: it takes an order, runs the job within its deadline, and answers. */
import { LATE } from "../../../lib/runtime/cpu_guard.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import type { SideAnswer, SideOrder } from "../../../lib/runtime/workers/side_thread.ts";
import { runWithin } from "../../shared/cpu_guard.ts";
import { answerToError, waitsOutside } from "../../shared/threads/side_answers.ts";
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";

interface Port {
  onmessage: (event: MessageEvent<SideOrder>) => void;
  postMessage(answer: SideAnswer): void;
}

// deno-lint-ignore no-explicit-any -- each job takes another input
export function serveSideWork(jobs: readonly SideJob<any, unknown>[]): void {
  const port = globalThis as unknown as Port;
  port.onmessage = ({ data: { job: name, input, ms } }) => {
    const job = jobs.find((job) => job.name === name)!;
    port.postMessage({ kind: "began" });
    // In a round of its own: promises can be settled only when none is being settled.
    realTimers.after(0, () => port.postMessage(answerOf(() => settled(() => job.run(input)), ms)));
  };
}

function answerOf(work: () => unknown, ms: number): SideAnswer {
  try {
    return { kind: "done", value: runWithin(ms, work, realClock) };
  } catch (error) {
    return error === LATE ? { kind: "late" } : answerToError(error);
  }
}

/** What an asynchronous job resolves to, without a round of the event loop. It may wait for nothing from outside. */
function settled(run: () => unknown): unknown {
  let outcome: { value: unknown } | { error: unknown } | undefined;
  Promise.resolve(run()).then((value) => outcome = { value }, (error) => outcome = { error });
  settlePromises();
  if (outcome === undefined) throw waitsOutside();
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}

/** What the event loop does between two rounds. Deno has no public name for it. */
const { runMicrotasks: settlePromises } =
  (Deno as unknown as Record<symbol, { core: { runMicrotasks(): void } }>)[
    (Deno as unknown as { internal: symbol }).internal
  ]!.core;
