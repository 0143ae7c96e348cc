/** F1: a tenant's long work and its changes of endpoints are paced, and only while another tenant has events. */
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { QUICK_MS } from "../../../lib/limits.ts";
import { makeBudgets } from "../../../lib/runtime/budget.ts";
import type { CpuGuard } from "../../../lib/runtime/cpu_guard.ts";
import { Pacer, PACING } from "../../../lib/runtime/fair/pacer.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { ManualTime } from "../../support/manual_time.ts";

const ids = realIds(), BUSY = ids.next("tenant"), OTHER = ids.next("tenant");

function setUp(...withEvents: string[]) {
  const time = new ManualTime(), { timers } = time.group();
  time.now = 0;
  const clock = (): number => time.now, pacer = new Pacer(timers, clock);
  const cpu: CpuGuard = { processorTime: clock, runWithin: (_ms, work) => work() };
  const budgetOf = makeBudgets({ timers, clock, cpu, pacer });
  for (const tenant of withEvents) pacer.sawEventOf(tenant);
  async function runTimers(): Promise<void> {
    do await setImmediate(); while (time.step(Infinity));
  }
  /** When each piece of 1 ms began, of concurrent requests. */
  async function pieces(
    whose: string,
    requests: number,
    each: number,
    bytes = 0,
    isBatch = false,
  ): Promise<number[]> {
    const began: number[] = [];
    Array.from({ length: requests }, async () => {
      const budget = budgetOf(whose, isBatch);
      budget.willRead!(bytes);
      for (let i = 0; i < each; i++) await budget.run(QUICK_MS, () => began.push(time.now++));
    });
    await runTimers();
    return began;
  }
  /** How long each of these concurrent changes waits, in intervals. */
  async function changes(count: number): Promise<number[]> {
    const start = time.now, waits: number[] = [];
    const note = (): number => waits.push(Math.round((time.now - start) / PACING.changeEveryMs));
    for (let i = 0; i < count; i++) Promise.resolve(pacer.change(BUSY)).then(note);
    await runTimers();
    return waits;
  }
  return { time, pacer, pieces, changes };
}

Deno.test("F1: beside another tenant, a request rests after each slice once its first milliseconds are used", async () => {
  assert.deepEqual(await setUp(OTHER, BUSY).pieces(BUSY, 1, 5), [0, 1, 2, 7, 12]);
});

Deno.test("F1: large requests of one tenant share one pace from their first piece", async () => {
  assert.deepEqual(await setUp(OTHER).pieces(BUSY, 2, 2, PACING.freeBytes + 1), [0, 5, 10, 15]);
});

Deno.test("a large batch of events is not paced", async () => {
  assert.deepEqual(await setUp(OTHER).pieces(BUSY, 1, 4, PACING.freeBytes + 1, true), [0, 1, 2, 3]);
});

Deno.test("F1: nothing is paced for a tenant that is alone, nor for the platform", async () => {
  assert.deepEqual(await setUp(BUSY, BUSY).pieces(BUSY, 1, 5), [0, 1, 2, 3, 4]);
  assert.deepEqual(await setUp(OTHER).pieces(ids.next("key"), 1, 5), [0, 1, 2, 3, 4]);
  assert.deepEqual(await setUp(BUSY).changes(6), [0, 0, 0, 0, 0, 0]);
  const { time, changes } = setUp(OTHER);
  time.now += PACING.activeMs;
  assert.deepEqual(await changes(6), [0, 0, 0, 0, 0, 0]);
});

Deno.test("F1: changes pass in a burst and then at intervals, and the burst comes back", async () => {
  const { time, pacer, changes } = setUp(OTHER);
  assert.deepEqual(await changes(7), [0, 0, 0, 0, 1, 2, 3]);
  assert.equal(pacer.change(ids.next("tenant")), null, "each tenant has its own bucket");
  time.now += 1_000;
  assert.deepEqual(await changes(5), [0, 0, 0, 0, 1]);
});

Deno.test("F1: no change is refused or waits beyond the limit, however many come", async () => {
  const waits = await setUp(OTHER).changes(200);
  assert.deepEqual([waits.length, waits.at(-1)], [
    200,
    Math.round(PACING.maxChangeWaitMs / PACING.changeEveryMs),
  ]);
});
