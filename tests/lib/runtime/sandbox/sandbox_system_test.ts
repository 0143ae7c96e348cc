/** Hostile code against the real deadlines of the sandbox. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { inThread, onEventLoop } from "../../../../lib/runtime/sandbox/runners.ts";
import corpus from "../../../e2e/hostile/corpus.json" with { type: "json" };
import { type Recipe, written } from "../../../e2e/hostile/recipe.ts";
import { MAX_STALL_MS, watchDeadlines } from "../../../support/deadlines.ts";
import { currentHost } from "../../../support/host.ts";
import { eventually } from "../../../support/within.ts";
import { madeBy, orderOf, returning, textOf } from "../../../actors/delivery/transform/code.ts";

const HOSTILE = (corpus.transformation as Recipe[]).map((recipe) =>
  `export default (event) => { ${written(recipe, 1_000)} }`
);

const { threads, cpu } = currentHost();

const RUNNERS = [
  { where: "in a thread", runnerOf: () => inThread(realTimers, threads!.sandbox), onThisThread: false },
  { where: "on the event loop", runnerOf: () => onEventLoop(realTimers, cpu), onThisThread: true },
];

for (const { where, runnerOf, onThisThread } of RUNNERS) {
  test(`L1: hostile code makes nothing, has this thread under a deadline or not at all, and the next code runs: ${where}`, async () => {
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

test("L1: a thread gives the same errors on every runtime, also for a built-in function that never returns", async () => {
  const runner = inThread(realTimers, threads!.sandbox);
  const cases: [code: string, error: RegExp][] = [
    ["for (;;);", /^The code runs for more than 250 ms\.$/],
    ["Array.prototype.indexOf.call({ length: 2 ** 53 - 1 }, 1)", /^The code runs for more than 250 ms\.$/],
    ["(function deeper() { deeper(); })()", /stack overflow|nests too deep/],
    ["new Uint8Array(40e6)", /more than 32 MB/],
  ];
  try {
    for (const [code, error] of cases) {
      const result = await eventually("the code has had its time", async () => {
        const { result } = await runner.run(orderOf(code));
        return result.kind !== "busy" && result;
      });
      assert.match(result.kind === "failed" ? result.error : "", error, code);
    }
  } finally {
    runner.close();
  }
});
