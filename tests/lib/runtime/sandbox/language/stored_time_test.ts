/** Which code gets the longer time limit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openEngine } from "../../../../../lib/runtime/sandbox/engine.ts";
import { CODE_IN_THREAD } from "../../../../../lib/runtime/sandbox/limits.ts";
import { rewriteTransformation } from "../../../../../migrations/transformations/rewrite.ts";
import { orderOf, returning } from "../../../../actors/delivery/transform/code.ts";

test("code: code with locale methods has more time, and so has a migrated transformation", async () => {
  let looks = 0, tookMs = 0;
  const processorTime = () => looks++ === 0 ? 0 : tookMs;
  const run = await openEngine(CODE_IN_THREAD, { processorTime, runWithin: (_, work) => work() });
  const order = orderOf(`for (let i = 0; i < 1e5; i++); ${returning("{ body: 1 }")}`);
  const withLocale = `${order.code} (1).toLocaleString();`;
  const cases = [
    [order.code, 500, "failed"],
    [withLocale, 500, "made"],
    [withLocale, 700, "failed"],
    [rewriteTransformation(order.code), 500, "made"],
  ] as const;
  for (const [code, ms, kind] of cases) {
    [looks, tookMs] = [0, ms];
    assert.equal((await run({ ...order, code })).result.kind, kind);
  }
});
