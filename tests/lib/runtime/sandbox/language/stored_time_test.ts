/** The time of code that an earlier release stored. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openEngine } from "../../../../../lib/runtime/sandbox/engine.ts";
import { CODE_IN_THREAD } from "../../../../../lib/runtime/sandbox/limits.ts";
import { orderOf, returning } from "../../../../actors/delivery/transform/code.ts";

test("code: an earlier release's code has more time, for its locale calls have become slower", async () => {
  let looks = 0, tookMs = 0;
  const processorTime = () => looks++ === 0 ? 0 : tookMs;
  const run = await openEngine(CODE_IN_THREAD, { processorTime, runWithin: (_, work) => work() });
  const order = orderOf(`for (let i = 0; i < 1e5; i++); ${returning("{ body: 1 }")}`);
  for (
    const [lenient, ms, kind] of [[false, 500, "failed"], [true, 500, "made"], [true, 700, "failed"]] as const
  ) {
    [looks, tookMs] = [0, ms];
    assert.equal((await run({ ...order, lenient })).result.kind, kind);
  }
  [looks, tookMs] = [0, 500];
  assert.equal((await run({ ...order, code: `${order.code} (1).toLocaleString();` })).result.kind, "made");
});
