/** The simulator's own promises, and a quick batch of it. The long runs are `deno task sim --seeds 2000`. */
import assert from "node:assert/strict";
import { runScript, scriptOf } from "../seed.ts";
import { assertSeedsHold, FAST_SEEDS } from "./seeds.ts";
import { IS_QUICK } from "../../support/sizes.ts";

const FAULTS = ["killed", "step_jump", "step_outage", "step_freeze", "throw_after"];
const ENDINGS = ["ended_delivered", "ended_dead", "ended_parked"];

Deno.test(`never lose, never leak: ${FAST_SEEDS} seeds of faults, crashes and clock jumps break no rule`, () =>
  assertSeedsHold({ from: 1, count: FAST_SEEDS }, [...FAULTS, ...ENDINGS]));

Deno.test("a seed gives the same trace again, whatever ran before it", async () => {
  const first = await runScript(scriptOf(1));
  const between = await runScript(scriptOf(6));
  const again = await runScript(scriptOf(1));
  assert.equal(again.hash, first.hash);
  assert.deepEqual(again.lines, first.lines);
  assert.notEqual((IS_QUICK ? between : await runScript(scriptOf(5))).hash, first.hash);
});
