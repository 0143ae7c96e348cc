/** Hostile code against the real deadlines of the sandbox. */
import assert from "node:assert/strict";
import { realTimers } from "../../lib/runtime/ports.ts";
import { inThread, onEventLoop } from "../../lib/runtime/sandbox/runners.ts";
import { threads } from "../../runtimes/deno/threads/threads.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import { readCorpus } from "../hostile/corpus.ts";
import { written } from "../hostile/recipe.ts";
import { MAX_STALL_MS, watchDeadlines } from "../support/deadlines.ts";
import { madeBy, orderOf, returning, textOf } from "./support.ts";

const HOSTILE = readCorpus().transformation!.map((recipe) =>
  `export default (event) => { ${written(recipe, 1_000)} }`
);

const RUNNERS = [
  { where: "in a thread", runnerOf: () => inThread(realTimers, threads.sandbox), onThisThread: false },
  { where: "on the event loop", runnerOf: () => onEventLoop(realTimers, cpuGuard), onThisThread: true },
];

for (const { where, runnerOf, onThisThread } of RUNNERS) {
  Deno.test(`L1: hostile code makes nothing, has this thread under a deadline or not at all, and the next code runs: ${where}`, async () => {
    const runner = runnerOf();
    using deadlines = watchDeadlines();
    try {
      for (const code of HOSTILE) {
        const before = deadlines.askedMs.length, { result } = await runner.run(orderOf(code));
        assert.equal(deadlines.askedMs.length > before, onThisThread, code);
        if (result.kind === "made") {
          assert.ok("error" in await madeBy(code, {}, { run: async () => result }), code);
        }
        const next = await madeBy(returning("{ body: {} }"), {}, {
          run: async (order) => (await runner.run(order)).result,
        });
        assert.equal(textOf(next), "{}", `after ${code}`);
      }
      assert.deepEqual(deadlines.askedMs.filter((ms) => ms > MAX_STALL_MS), []);
    } finally {
      runner.close();
    }
  });
}
