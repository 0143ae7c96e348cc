/** The inside of a side thread: it takes an order, runs the job and answers. `SupervisedWorker` keeps the deadline. */
import { parentPort, workerData } from "node:worker_threads";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { SideAnswer, SideOrder } from "../../../lib/runtime/workers/side_thread.ts";
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { processorTime } from "../../shared/cpu_guard.ts";
import { answerToError, waitsOutside } from "../../shared/threads/side_answers.ts";
import { JobClock } from "./job_clock.ts";

export function serveSideWork(jobs: readonly SideJob<never, unknown>[]): void {
  const clock = new JobClock(workerData);
  const post = (answer: SideAnswer): void => parentPort!.postMessage(answer);
  parentPort!.on("message", async ({ job: name, input }: SideOrder) => {
    const job = jobs.find((job) => job.name === name)!;
    clock.begin(processorTime());
    post({ kind: "began" });
    const answer = await answerOf(() => job.run(input as never));
    clock.end();
    post(answer);
  });
}

async function answerOf(run: () => unknown): Promise<SideAnswer> {
  try {
    const done = (async (): Promise<SideAnswer> => ({ kind: "done", value: await run() }))();
    return await inTime(done, 0, null, realTimers) ?? answerToError(waitsOutside());
  } catch (error) {
    return answerToError(error);
  }
}
