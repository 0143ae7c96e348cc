/** F1: when a scan of the store rests. Each row costs a tenth of a millisecond on a manual clock. */
import assert from "node:assert/strict";
import { Pacer } from "../../../lib/runtime/fair/pacer.ts";
import { pacedScan } from "../../../lib/store/paced_scan.ts";
import { testRunner } from "../../support/background.ts";

const ROW_MS = 0.1, ROWS = 1_000;

for (
  const [reason, { hasEvents = true, rows = ROWS, lateMs = 0 }, least, most] of [
    ["rests after each millisecond beside events", {}, 45, 50],
    ["never rests without events", { hasEvents: false }, 0, 0],
    ["never rests within a few rows", { rows: 500 }, 0, 0],
    ["takes longer slices of a saturated event loop", { lateMs: 40 }, 5, 5],
  ]
) {
  Deno.test(`F1: a scan ${reason}, and reads every row`, async () => {
    using kv = await Deno.openKv(":memory:");
    const values = Array.from({ length: rows }, (_, i) => i), read = [];
    await values.reduce((commit, i) => commit.set(["row", i], i), kv.atomic()).commit();
    let clock = 0, rests = 0;
    const pacer = new Pacer(
      { after: (ms, resume) => (rests++, clock += ms + lateMs, resume()) },
      () => clock,
    );
    if (hasEvents) pacer.sawEventOf("ten_a");
    for await (const { value } of pacedScan({ kv, pacer }).list({ prefix: ["row"] }, { batchSize: 500 })) {
      read.push(value);
      clock += ROW_MS;
    }
    assert.deepEqual(read, values);
    assert.ok(rests >= least && rests <= most, `${rests} rests`);
  });
}

Deno.test("F1: a scan rests longer while other readers use up the budget", async () => {
  using kv = await Deno.openKv(":memory:");
  let now = 0;
  const rests = [], timers = { after: (ms, resume) => (rests.push(ms), resume()) }, clock = () => now;
  const pacer = new Pacer(timers, clock), background = testRunner(timers, clock);
  const paced = pacedScan({ kv, pacer, background }), read = () => paced.getMany(Array(10).fill(["row"]));
  pacer.sawEventOf("ten_a");
  for (let i = 0; i < 50; i++) await read();
  for (const share of [0.5, 0.8]) {
    background.budget.restAfter("retention", 10, share);
    now++;
    await read();
  }
  assert.deepEqual(rests, [4, 9]);
});
