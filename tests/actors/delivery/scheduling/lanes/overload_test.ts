/** F2: an endpoint's concurrency shrinks for overload, and for nothing else. Times are virtual. */
import assert from "node:assert/strict";
import { id } from "./lanes_world.ts";
import { offeredLoad } from "./offered_load.ts";
import { sized } from "../../../../support/sizes.ts";

const errors = (share, failure, quick = false) => ({ errors: { share, failure, quick } });
const limitOf = ({ lanes }) => lanes.bottleneck(id("whk_1"))?.code;

for (
  const [reason, perSecond, behaviour, batch] of [
    ["5 % of 500", 200, errors(0.05, 500)],
    ["5 % of 429 that end before the successes of their batch", 200, errors(0.05, 429, true), 25],
    ["50 % of 500", 50, errors(0.5, 500, true)],
    ["90 % of 422", 50, errors(0.9, 422)],
    ["20 % of requests that hang", 50, { medianMs: 4, ...errors(0.2, "hang") }],
    ["a long tail of response times", 100, { medianMs: 200, sigma: 1.2 }],
  ]
) {
  Deno.test(`F2: a receiver with spare capacity builds no backlog with ${reason}`, async () => {
    const load = offeredLoad({ medianMs: 1_000, ...behaviour });
    await load.offer(perSecond, 5, batch);
    const { p99WaitMs } = await load.offer(perSecond, 12, batch);
    assert.ok(p99WaitMs < 250, `${p99WaitMs} ms`);
  });
}

Deno.test("F4: a receiver that responds to half of all requests with 503 holds none up for more than seconds", async () => {
  for (let seed = 1; seed <= sized(3, 10); seed++) {
    const load = offeredLoad({ medianMs: 1_000, ...errors(0.5, 503, true) }, { seed }), waits = [];
    for (let period = 0; period < 12; period++) waits.push((await load.offer(50, 5)).p99WaitMs);
    waits.sort((a, b) => a - b);
    assert.ok(waits[5] < 250 && waits.at(-1) < 10_000, `seed ${seed}: ${waits}`);
  }
});

for (
  const [change, after] of [
    ["becomes ten times as slow", { medianMs: 1_000 }],
    ["begins to fail most requests", { medianMs: 300, ...errors(0.8, 500) }],
  ]
) {
  Deno.test(`F2: a receiver that ${change} at any load keeps up after a probe`, async () => {
    const load = offeredLoad({ medianMs: 100 });
    await load.offer(60, 3);
    load.receiver.behaviour = after;
    await load.offer(60, 20);
    assert.equal((await load.offer(60, 5)).p99WaitMs, 0);
  });
}

for (const [medianMs, instances] of [[200, 1], [1_000, 1], [3_000, 1], [500, 3]]) {
  Deno.test(`overload: ${instances} instances keep four workers of ${medianMs} ms busy, without a timeout`, async () => {
    const load = offeredLoad({ workers: 4, medianMs, sigma: 0.2 }, { instances });
    const { utilization, timeouts } = await load.offer(10_000 / medianMs, medianMs / 5);
    assert.ok(utilization > 0.95, `${utilization}`);
    assert.deepEqual([timeouts, limitOf(load)], [0, "receiver_latency"]);
  });
}

Deno.test("overload: a receiver that loses most of its workers gets no timeout from the limit that it had", async () => {
  const load = offeredLoad({ medianMs: 500 });
  await load.offer(200, 5);
  load.receiver.behaviour = { workers: 4, medianMs: 500 };
  assert.equal((await load.offer(20, 60)).timeouts, 0);
});

for (const sheds of [429, 500, "reset"]) {
  Deno.test(`overload: a receiver that sheds load with ${sheds} gets what it can take, and more once it has grown`, async () => {
    const load = offeredLoad({ workers: 4, medianMs: 200, sheds });
    await load.offer(30, 15);
    const { utilization, shedShare } = await load.offer(30, 30);
    assert.ok(utilization > 0.9 && shedShare < 0.1, `${utilization} busy, ${shedShare} shed`);
    assert.equal(limitOf(load), "receiver_errors");
    load.receiver.behaviour = { medianMs: 200 };
    await load.offer(30, 30);
    assert.equal(limitOf(load), undefined);
  });
}

Deno.test("overload: two instances find the limit of a receiver that sheds load, although each hides the other's effect", async () => {
  const shares = [];
  for (let seed = 1; seed <= 30; seed++) {
    const load = offeredLoad({ workers: 6, medianMs: 1_200, sigma: 0.2, sheds: 429 }, { seed, instances: 2 });
    await load.offer(12, 30);
    shares.push((await load.offer(12, 30)).shedShare);
  }
  assert.ok(shares.filter((share) => share > 0.3).length <= 2, `${shares}`);
});

Deno.test("F2: errors that begin together with a higher rate of events are no overload", async () => {
  for (let seed = 1; seed <= sized(4, 30); seed++) {
    const load = offeredLoad({ medianMs: 1_000, sigma: 0.3 }, { seed });
    await load.offer(10, 30);
    Object.assign(load.receiver.behaviour, errors(0.05, 503));
    await load.offer(60, 25);
    const { p99WaitMs } = await load.offer(60, 5);
    assert.ok(p99WaitMs < 2_000, `seed ${seed}: ${p99WaitMs} ms`);
  }
});

for (
  const [reason, medianMs, { instances = 1, restarts = false }, most] of [
    ["cannot finish the first burst", 2_000, {}, 20],
    ["still has the requests of a crashed instance", 800, { restarts: true }, 10],
    ["seems to hang after a restart", 2_000, { restarts: true }, 50],
    ["gets the first bursts of three instances", 600, { instances: 3 }, 60],
  ]
) {
  Deno.test(`overload: the timeouts of one worker that ${reason} end, and do not return`, async () => {
    const load = offeredLoad({ workers: 1, medianMs }, { instances });
    let { timeouts } = await load.offer(20, 30, 600);
    if (restarts) load.restart();
    timeouts += (await load.offer(0, 90)).timeouts;
    assert.ok(timeouts > 0 && timeouts <= most, `${timeouts} timeouts`);
    const later = await load.offer(0, 240);
    assert.ok(later.utilization > 0.95, `${later.utilization}`);
    assert.equal(later.timeouts, 0);
  });
}

// With these seeds, three timeouts come in a row by chance.
for (
  const [reason, seed, perSecond, behaviour, batch] of [
    [
      "requests that hang in slow batches",
      39,
      1,
      { medianMs: 9_000, sigma: 0.1, ...errors(0.2, "hang") },
      25,
    ],
    ["the slowest responses of a slow receiver", 7, 10, { medianMs: 13_000, sigma: 0.2 }],
  ]
) {
  Deno.test(`F2: ${reason} are not taken for a queue that has overflowed`, async () => {
    const load = offeredLoad(behaviour, { seed });
    await load.offer(perSecond, 200, batch);
    const { p99WaitMs } = await load.offer(perSecond, 100, batch);
    assert.ok(p99WaitMs < 5_000, `${p99WaitMs} ms`);
  });
}

Deno.test("overload: four workers get no timeout when one of three instances restarts and finds their queue full", async () => {
  for (let seed = 1; seed <= sized(1, 5); seed++) {
    const load = offeredLoad({ workers: 4, medianMs: 500, sigma: 0.2 }, { seed, instances: 3 });
    await load.offer(24, 120);
    load.restart();
    assert.equal((await load.offer(24, 180)).timeouts, 0, `seed ${seed}`);
  }
});
