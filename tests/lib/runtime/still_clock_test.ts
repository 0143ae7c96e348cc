/** Where the clock stands still, steps and sizes decide when the event loop goes round, and when a request has had enough. */
import assert from "node:assert/strict";
import { Matcher } from "../../../actors/delivery/matching/matcher.ts";
import { BATCH_SLOW_WORK_MS, eventBudgets } from "../../../actors/ingest/event_budgets.ts";
import { ScanScheduler } from "../../../actors/search/scan_scheduler.ts";
import { SearchRun, type Strategy } from "../../../actors/search/search_run.ts";
import type { ApiError } from "../../../lib/errors.ts";
import { PIECE_MS, QUICK_MS, ROUND_MS } from "../../../lib/limits.ts";
import { makeBudgets } from "../../../lib/runtime/budget.ts";
import { STILL_CLOCK } from "../../../lib/runtime/cpu_guard.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { sharedPass } from "../../../lib/runtime/shared_pass.ts";
import { STEPS_PER_MS, type Work } from "../../../lib/step_meter.ts";

/** Each timer fires at once. `waits` has what was asked for. */
function stillHost(): { timers: Timers; clock(): number; cpu: typeof STILL_CLOCK; waits: number[] } {
  const waits: number[] = [];
  const timers: Timers = { after: (ms, run) => (waits.push(ms), queueMicrotask(run)) as never, cancel() {} };
  return { timers, clock: () => 0, cpu: STILL_CLOCK, waits };
}

const taking = (ms: number): Work<void> => (meter) => meter!.count(ms * STEPS_PER_MS);

Deno.test("L1, still clock: work without steps ends a round by its size, and causes no rest or refusal", async () => {
  const host = stillHost(), budget = makeBudgets(host)("a");
  for (let i = 0; i < 1_000; i++) await budget.run(QUICK_MS, () => {});
  assert.deepEqual(host.waits, Array(100).fill(0));
});

Deno.test("L1, still clock: steps are followed by a rest, and use up the request's budget", async () => {
  const host = stillHost(), budget = makeBudgets(host)("a"), refusal = new Error("the dearest") as ApiError;
  for (let i = 0; i < 3; i++) await budget.run(PIECE_MS, taking(100), () => refusal);
  assert.deepEqual(host.waits, Array(3).fill(100 - ROUND_MS));
  await assert.rejects(budget.run(QUICK_MS, () => {}), refusal);
});

Deno.test("L1, still clock: the slow work of a batch is limited by its steps", async () => {
  const budgetOf = makeBudgets(stillHost()), newBudget = eventBudgets(() => budgetOf("a", true), () => 0);
  for (let ms = 0; ms < BATCH_SLOW_WORK_MS; ms += 100) await newBudget().run(PIECE_MS, taking(100));
  await assert.rejects(newBudget().run(PIECE_MS, () => {}), { code: "unavailable" });
  assert.equal(await newBudget().run(QUICK_MS, () => 1), 1);
});

Deno.test("L1, still clock: each costly filter is followed by a rest", async () => {
  const host = stillHost(), filter = JSON.stringify({ $or: Array(2_000).fill(1) });
  const body = new TextEncoder().encode(JSON.stringify({ data: Array(500).fill(0) }));
  const event = { type: "a.b", kind: "custom", tenant: "ten_1", partner: null, identity: null, body };
  const row = {
    id: "whk_1",
    events: ["*"],
    scope: "tenant",
    tenant_id: "ten_1",
    partner_id: null,
    identity_ids: null,
    filter,
  };
  const verdicts = await new Matcher(host).verdicts(event as never, Array(3).fill({ row }));
  assert.deepEqual(verdicts, Array(3).fill({ rule: "filter_too_costly" }));
  assert.equal(host.waits.filter((ms) => ms > 30).length, 3);
});

Deno.test("L1, still clock: the scan of one long text lets the event loop go round", async () => {
  const host = stillHost(), row = { chunks: 0, body: null };
  const options = {
    ...host,
    isClockStill: true as const,
    scheduler: new ScanScheduler(host),
    scope: "a",
    limit: 1,
  };
  const run = new SearchRun({
    ...options,
    kv: null as never,
    fits: () => true,
    sees: () => true,
    isAbandoned: () => false,
  });
  const judge: Strategy["judge"] = async (_key, _row, pause) => {
    for (let piece = 0; piece < 64; piece++) await pause();
    return undefined;
  };
  await run.walk({ isScan: true, candidates: [{ key: "a", row }] as never, mayMatch: () => true, judge });
  assert.equal(host.waits.length, 4);
  run.end();
});

Deno.test("still clock: a pass over many rows is shared for a while", async () => {
  let passes = 0, now = 0;
  const pass = sharedPass(
    async () => ++passes,
    { ...stillHost(), clock: () => now, isClockStill: true },
    () => 10_000,
  );
  await pass.read();
  now = 1_999;
  await pass.read();
  assert.equal(passes, 1);
  now = 2_000;
  await pass.read();
  assert.equal(passes, 2);
});
