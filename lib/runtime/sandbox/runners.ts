/** Where code runs: in a thread without permissions, or on the event loop. Neither loads anything before its first order. */
import { SECOND_MS } from "../../limits.ts";
import type { CpuGuard } from "../cpu_guard.ts";
import { pauseProof } from "../pause_proof_timers.ts";
import type { CodeOrder, Timers } from "../ports.ts";
import type { StartThread, Thread } from "../workers/thread.ts";
import { CODE_ON_LOOP } from "./limits.ts";
import type { Ran, Runner } from "./sandbox.ts";

/** The host ends a late run. If the thread does not answer within this time, its start included, it is given up. */
const GIVE_UP_MS = 15 * SECOND_MS;

export function inThread(timers: Timers, start: StartThread<CodeOrder, Ran>): Runner {
  const { after, cancel } = pauseProof(timers);
  let worker: Thread<CodeOrder> | null = null;
  let answer: PromiseWithResolvers<Ran> | null = null;

  function close(): void {
    worker?.terminate();
    worker = null;
    answer?.reject(new Error("the sandbox's thread has ended"));
  }

  return {
    async run(order) {
      (worker ??= start({ message: (ran) => answer?.resolve(ran), failed: close })).post(order);
      answer = Promise.withResolvers();
      const timer = after(GIVE_UP_MS, close);
      return await answer.promise.finally(() => cancel(timer));
    },
    close,
  };
}

/** For a platform without threads. Before each run the event loop is left to others for as long as the last one had it (L1). */
export function onEventLoop(timers: Timers, cpu: CpuGuard): Runner {
  let engine: ((order: CodeOrder) => Promise<Ran>) | null = null;
  let owedMs = 0;
  const breathe = () => new Promise<void>((resolve) => timers.after(owedMs, resolve));
  async function once(order: CodeOrder): Promise<Ran> {
    engine ??= await (await import("./engine.ts")).openEngine(CODE_ON_LOOP, cpu, breathe);
    const ran = await engine(order);
    owedMs = ran.tookMs;
    return ran;
  }
  return {
    async run(order) {
      const first = await once(order);
      if (first.result.kind === "made" || first.tookMs < CODE_ON_LOOP.processorMs) return first;
      // The time is short, and collecting our own garbage may have taken it. So the code has a second chance (D4).
      const { result, tookMs } = await once(order);
      return { result, tookMs: first.tookMs + tookMs };
    },
    close() {},
  };
}
