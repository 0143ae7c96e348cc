/** Work in a thread of its own: it ends whatever it does, takes turns, and holds up no event loop. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ApiError } from "../../../lib/errors.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { SideThread } from "../../../lib/runtime/workers/side_thread.ts";
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { ROOT } from "../../support/runtime.ts";
import { PATIENCE_MS, within } from "../../support/within.ts";
import * as jobs from "./side_jobs/jobs.ts";
import { startJobsThread } from "./side_jobs/thread.ts";

function withThread(ms: number, body: (thread: SideThread) => Promise<void>): () => Promise<void> {
  return async () => {
    const thread = new SideThread(startJobsThread, realTimers, ms);
    try {
      await body(thread);
    } finally {
      thread.close();
    }
  };
}

/** The error of a job, or what it gave. */
async function outcomeOf<In>(thread: SideThread, job: SideJob<In, unknown>, input: In): Promise<unknown> {
  const result = thread.run(job, input, "a").then((value) => value, (error) => error);
  const outcome = await within(job.name, result);
  return outcome instanceof ApiError ? outcome.status : outcome instanceof Error ? outcome.message : outcome;
}

test(
  "side work: a job that does not end is ended, and the next one runs",
  withThread(50, async (thread) => {
    assert.equal(await outcomeOf(thread, jobs.loop, null), 400, "a loop");
    assert.equal(await outcomeOf(thread, jobs.lateLoop, null), 400, "a loop after a wait");
    assert.equal(await outcomeOf(thread, jobs.promises, null), 400, "promises without end");
    assert.equal(
      await outcomeOf(thread, jobs.pattern, `${"a".repeat(60)}!`),
      400,
      "a pattern that backtracks",
    );
    thread.jobMs = PATIENCE_MS; // a busy machine may take 50 ms away
    assert.equal(await outcomeOf(thread, jobs.echo, "well"), "well");
  }),
);

test(
  "side work: a job that ends just when its time is over breaks nothing",
  withThread(5, async (thread) => {
    for (let i = 0; i < 30; i++) {
      const outcome = await outcomeOf(thread, jobs.justInTime, 4.5 + i / 30);
      assert.ok(outcome === "done" || outcome === 400, String(outcome));
    }
  }),
);

test(
  "side work: a refusal comes back whole, a fault of ours by its class alone, and a worker that dies is replaced",
  withThread(5_000, async (thread) => {
    const refusal = await thread.run(jobs.refuses, null, "a").catch((error) => error);
    assert.ok(refusal instanceof ApiError);
    assert.deepEqual([refusal.status, refusal.details], [400, {
      errors: [{ path: "x", message: "is refused" }],
    }]);
    const fault = String(await outcomeOf(thread, jobs.throws, "CANARY"));
    assert.match(fault, /TypeError/);
    assert.doesNotMatch(fault, /CANARY/, "P1");
    assert.match(String(await outcomeOf(thread, jobs.waits, null)), /threw Error/);
    await outcomeOf(thread, jobs.dies, null);
    assert.equal(await outcomeOf(thread, jobs.echo, "well"), "well");
    assert.match(
      String(await outcomeOf(thread, jobs.reads, `${ROOT}LICENSE`)),
      /^(NotCapable|ERR_ACCESS_DENIED)$/,
    );
  }),
);

test(
  "side work: who sends much waits behind who sends little",
  withThread(5_000, async (thread) => {
    const order: string[] = [];
    const run = (stranger: string) =>
      thread.run(jobs.echo, stranger, stranger).then((text) => order.push(text));
    await within("all are done", Promise.all([..."aaaaaabc"].map(run)));
    assert.deepEqual(order.slice(0, 4), ["a", "a", "b", "c"]);
  }),
);
