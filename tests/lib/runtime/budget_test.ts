/** L1: the budget of a request ends what takes too long, and lets the event loop go round between its pieces. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { PIECE_MS, QUICK_MS, ROUND_MS } from "../../../lib/limits.ts";
import { Gate, makeBudgets, REQUEST_BUDGET_MS, untimed } from "../../../lib/runtime/budget.ts";
import type { CpuGuard } from "../../../lib/runtime/cpu_guard.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import { MAX_STALL_MS, watchDeadlines } from "../../support/deadlines.ts";
import { currentHost } from "../../support/host.ts";
import { PATIENCE_MS, within } from "../../support/within.ts";

const budgets = () => makeBudgets({ timers: realTimers, clock: realClock, cpu: currentHost().cpu });

/** Budgets on a clock that only the work moves. `rounds` has the ms of work between one timer and the next. */
function counted() {
  let now = 0;
  const rounds = [0];
  const timers = {
    ...realTimers,
    after: (_ms: number, run: () => void) => realTimers.after(0, () => (rounds.push(0), run())),
  };
  const workOf = (ms: number) => () => {
    now += ms;
    rounds[rounds.length - 1]! += ms;
  };
  const cpu: CpuGuard = { processorTime: () => now, runWithin: (_ms, work) => work() };
  return { budgetOf: makeBudgets({ timers, clock: () => now, cpu }), workOf, rounds };
}

test("L1: work without end is ended at a deadline below 100 ms, and the refusal names it", async () => {
  using deadlines = watchDeadlines();
  // It does end, so that a missing deadline fails the test and does not hang it.
  const endless = () => {
    for (const end = realClock() + PATIENCE_MS; realClock() < end;);
  };
  const refusal = () => invalidRequest([{ path: "data", message: "is slow" }]);
  await assert.rejects(budgets()("a").run(PIECE_MS, endless, refusal), /data: is slow/);
  await assert.rejects(budgets()("a").run(PIECE_MS, endless), ApiError);
  assert.ok(deadlines.askedMs.length >= 2);
  assert.deepEqual(deadlines.askedMs.filter((ms) => ms > MAX_STALL_MS), []);
});

test("L1: a budget is for the whole request, in short pieces or long ones", async () => {
  const { budgetOf, workOf } = counted();
  for (const ms of [QUICK_MS, PIECE_MS]) {
    const budget = budgetOf("a");
    for (let i = 0; i < REQUEST_BUDGET_MS / ms; i++) await budget.run(ms, workOf(ms));
    for (const worstMs of [QUICK_MS, PIECE_MS]) {
      await assert.rejects(budget.run(worstMs, () => 1), /takes too long/);
    }
  }
});

test("L1: untimed pieces take turns, and spend nothing of the budget", async () => {
  const { budgetOf, workOf, rounds } = counted(), budget = budgetOf("a");
  for (let i = 0; i < 20; i++) await untimed(budget).run(PIECE_MS, workOf(30));
  assert.equal(Math.max(...rounds), 30);
  assert.equal(await budget.run(PIECE_MS, () => 1), 1);
});

test("L1: small pieces of many requests do not add up to a stall", async () => {
  const { budgetOf, workOf, rounds } = counted();
  const request = async (_: unknown, i: number) => {
    const budget = budgetOf(`tenant ${i % 4}`);
    for (let piece = 0; piece < 10; piece++) await budget.run(QUICK_MS, workOf(QUICK_MS));
  };
  await within("all requests are done", Promise.all(Array.from({ length: 32 }, request)));
  assert.equal(Math.max(...rounds), ROUND_MS);
});

test("L1: strangers take turns: many pieces of one do not hold up another's", async () => {
  const { budgetOf, workOf } = counted();
  let order = "";
  await Promise.all(
    [..."aaaaaaaab"].map((who) => budgetOf(who).run(PIECE_MS, () => (order += who, workOf(15)()))),
  );
  assert.ok(order.indexOf("b") <= 2, order);
});

test("a budget hands on what the work throws", async () => {
  const budget = budgets()("a");
  for (const worstMs of [QUICK_MS, PIECE_MS]) {
    const thrower = () => {
      throw new RangeError("its own");
    };
    await assert.rejects(budget.run(worstMs, thrower), RangeError);
  }
});

test("D4: a pause of the process within a piece does not close the gate for as long again", () => {
  const closedMs: number[] = [];
  const gate = new Gate({ ...realTimers, after: (ms) => closedMs.push(ms) as never });
  gate.leave(60_000);
  assert.deepEqual(closedMs.map((ms) => ms < 1_000), [true]);
});
