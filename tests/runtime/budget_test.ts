/** L1: the budget of a request ends what takes too long, and lets the event loop go round between its pieces. */
import assert from "node:assert/strict";
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import { PIECE_MS, QUICK_MS } from "../../lib/limits.ts";
import { makeBudgets } from "../../lib/runtime/budget.ts";
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { longestStall, MAX_STALL_MS } from "../support/stall.ts";

const budgets = () => makeBudgets({ timers: realTimers, clock: realClock });
const forEver = () => {
  for (;;);
};
const busy = (ms: number) => () => {
  for (const end = realClock() + ms; realClock() < end;);
};

Deno.test("L1: work without end is ended, and the refusal names it", async () => {
  const refusal = () => invalidRequest([{ path: "data", message: "is slow" }]);
  const stallMs = await longestStall(() =>
    assert.rejects(budgets()("a").run(PIECE_MS, forEver, refusal), /data: is slow/)
  );
  assert.ok(stallMs <= MAX_STALL_MS, `${stallMs} ms`);
  await assert.rejects(budgets()("a").run(PIECE_MS, forEver), ApiError);
});

Deno.test("L1: a budget is for the whole request", async () => {
  const budget = budgets()("a");
  const all = async () => {
    for (let i = 0; i < 1_000; i++) await budget.run(PIECE_MS, busy(20));
  };
  await assert.rejects(all(), /takes too long/);
  await assert.rejects(budget.run(QUICK_MS, () => 1), /takes too long/);
  assert.equal(await budgets()("a").run(PIECE_MS, () => 1), 1);
});

Deno.test("L1: small pieces of many requests do not add up to a stall", async () => {
  const budgetOf = budgets();
  const request = async (_: unknown, i: number) => {
    const budget = budgetOf(`tenant ${i % 4}`);
    for (let piece = 0; piece < 10; piece++) await budget.run(QUICK_MS, busy(1));
  };
  const stallMs = await longestStall(() => Promise.all(Array.from({ length: 32 }, request)));
  assert.ok(stallMs <= MAX_STALL_MS, `${stallMs} ms`);
});

Deno.test("L1: strangers take turns: many pieces of one do not hold up another's", async () => {
  // By their first beginning: a piece that lost the processor to another process is run again later.
  const budgetOf = budgets(), strangers = [..."aaaaaaaab"], begun = new Set<number>();
  await Promise.all(strangers.map((who, i) => budgetOf(who).run(PIECE_MS, () => (begun.add(i), busy(15)()))));
  const order = [...begun].map((i) => strangers[i]).join("");
  assert.ok(order.indexOf("b") <= 2, order);
});

Deno.test("a budget hands on what the work throws", async () => {
  const budget = budgets()("a");
  for (const worstMs of [QUICK_MS, PIECE_MS]) {
    const thrower = () => {
      throw new RangeError("its own");
    };
    await assert.rejects(budget.run(worstMs, thrower), RangeError);
  }
});
