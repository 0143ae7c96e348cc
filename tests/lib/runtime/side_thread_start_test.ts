/** V1: a side thread that does not start fails one job, and does not keep the turn. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { SideThread } from "../../../lib/runtime/workers/side_thread.ts";
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { within } from "../../support/within.ts";

const job = { name: "echo" } as SideJob<string, string>;

for (const failure of ["throws", "hangs"]) {
  Deno.test(`V1: after a side thread whose start ${failure}, the next job gets a new one`, async () => {
    const time = new ManualTime();
    let starts = 0;
    const thread = new SideThread(({ message }) => {
      const isFirst = ++starts === 1;
      if (isFirst && failure === "throws") throw new Error("no threads left");
      return {
        post: ({ input }) => queueMicrotask(() => isFirst || message({ kind: "done", value: input })),
        terminate() {},
      };
    }, time.group().timers);
    const first = assert.rejects(thread.run(job, "first", "tenant")), end = time.now + 2 * MINUTE_MS;
    while (time.step(end));
    await within("the first job fails", first);
    assert.equal(await within("the second job ends", thread.run(job, "second", "tenant")), "second");
  });
}

Deno.test("L1: a job that began and overran is refused with 400, so that no client repeats it", async () => {
  const time = new ManualTime(), end = time.now + MINUTE_MS;
  const thread = new SideThread(
    ({ message }) => ({ post: () => message({ kind: "began" }), terminate() {} }),
    time.group().timers,
  );
  const refused = assert.rejects(thread.run(job, "slow", "tenant"), {
    status: 400,
    message: /takes too long/,
  });
  while (time.step(end));
  await within("the job is refused", refused);
});
