/** F4 and C3, one receiver at a time, on the whole system in virtual time. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { isBadlyHarmed, isHarmed, isLate, judge } from "../receivers/judge.ts";
import { plainModel } from "../receivers/plain.ts";
import { startService } from "../receivers/service.ts";
import { Rng } from "../rng.ts";

const every = (ms) => (n) => ({ at: n * ms });

async function run(model, ms, settings = null) {
  const { cluster, receiver, endpoints } = await startService(model);
  if (settings) cluster.watch(updateEndpoint(cluster.systems[0], endpoints[0].id, settings, null));
  await cluster.clock.run(ms);
  assert.deepEqual(cluster.faults, []);
  return receiver;
}

for (const poison of [429, 503, "reset"]) {
  Deno.test(`F4: sixty events that always get ${poison} do not hold up the events after them`, async () => {
    const isPoison = (n) => n >= 10 && n < 70, at = (n) => (n < 10 ? n : n < 70 ? 10 : n - 40) * SECOND_MS;
    const { waits } = await run(
      plainModel(130, { poison }, (n) => ({ at: at(n), isPoison: isPoison(n) })),
      95_000,
    );
    assert.ok(waits.size === 70 && Math.max(...waits.values()) < 2 * SECOND_MS, `${[...waits.values()]}`);
  });

  Deno.test(`F4: a minute in which every new event gets ${poison} costs the next ones under half a minute`, async () => {
    const model = plainModel(130, { poison }, (n) => ({ at: n * SECOND_MS, isPoison: n >= 10 && n < 70 }));
    const { waits } = await run(model, 140 * SECOND_MS);
    assert.ok(waits.size === 70 && Math.max(...waits.values()) < 30 * SECOND_MS, `${[...waits.values()]}`);
  });
}

Deno.test("F4: a stream in which seven of eight new events are bad holds the good ones up for seconds", async () => {
  for (const gapMs of [300, 500, 700, 1_100]) {
    const model = plainModel(200, { poison: 503 }, (n) => ({ at: n * gapMs, isPoison: n % 8 > 0 }));
    const { waits } = await run(model, 200 * gapMs + 10 * SECOND_MS);
    assert.ok(waits.size === 25 && Math.max(...waits.values()) < 20 * SECOND_MS, `${[...waits.values()]}`);
  }
});

Deno.test("F4: the retries of good events are not starved by those of many bad ones", async () => {
  const parts = { poison: 503, errors: { share: 0.5, failure: 404 } };
  const model = plainModel(210, parts, (n) => ({ at: n * 100, isPoison: n >= 10 }));
  const verdict = await judge(model);
  assert.ok(!isBadlyHarmed(verdict), JSON.stringify(verdict));
});

Deno.test("F4: events that are always refused get few early attempts, which would use up a limiter's allowance", async () => {
  const model = plainModel(200, { poison: 503 }, (n) => ({ at: n * 500, isPoison: n % 8 < 4 }));
  const { requests } = await run(model, 100 * SECOND_MS), scheduled = 200 + 70;
  assert.ok(requests < scheduled + 70, `${requests} requests`);
});

Deno.test("F4: a run of bad events after a real limit does not set the pace for the good ones", async () => {
  const capacity = { kind: "bucket", perSecond: 2, burst: 5 };
  const becomes = { at: MINUTE_MS, behaviour: plainModel(0, { poison: 429 }) };
  for (const [bad, of] of [[12, 17], [20, 25], [22, 33], [50, 60]]) {
    const each = (n) => n < 40 ? {} : { at: 2 * MINUTE_MS + n, isPoison: (n - 40) % of < bad };
    const model = plainModel(340, { capacity, becomes }, each), { waits } = await run(model, 5 * MINUTE_MS);
    assert.equal(waits.size, model.events.filter(({ isPoison }) => !isPoison).length, `${bad} of ${of}`);
  }
});

Deno.test("F4: the good events between several runs of bad ones in one batch are found within two minutes", async () => {
  for (const [bad, of] of [[35, 40], [50, 60], [50, 70], [80, 100]]) {
    const each = (n) => n < 40 ? {} : { at: 2 * MINUTE_MS + n, isPoison: (n - 40) % of < bad };
    const model = plainModel(340, { poison: 429 }, each), { waits } = await run(model, 4 * MINUTE_MS);
    assert.equal(waits.size, model.events.filter(({ isPoison }) => !isPoison).length, `${bad} of ${of}`);
  }
});

Deno.test("F4: a receiver that keeps going down for some seconds is not slowed down below its traffic", async () => {
  for (
    const [downMs, everyMs, gapMs] of [[15_000, 50_000, 1_500], [2_000, 10_000, 500], [1_000, 5_000, 200]]
  ) {
    const outages = Array.from({ length: 24 }, (_, i) => {
      const from = 10 * SECOND_MS + i * everyMs;
      return { from, until: from + downMs, failure: 503 };
    });
    const count = Math.floor(24 * everyMs / gapMs),
      verdict = await judge(plainModel(count, { outages }, every(gapMs)));
    assert.ok(!isHarmed(verdict), JSON.stringify(verdict));
  }
});

Deno.test("F2: a run of slow events among quick ones does not lower the concurrency", async () => {
  const responseTime = { kind: "by_type", ms: 10, slowMs: 10_000, share: 0 };
  const model = plainModel(300, { responseTime }, (n) => ({ at: n * 250, isSlow: n >= 100 && n % 5 > 0 }));
  const { waits } = await run(model, 2 * MINUTE_MS);
  assert.ok(waits.size === 300 && Math.max(...waits.values()) < 15 * SECOND_MS, `${[...waits.values()]}`);
});

Deno.test("F3: at a known limit with Retry-After, a slow event does not hold up the others", async () => {
  const capacity = { kind: "window", limit: 1, windowMs: SECOND_MS };
  const responseTime = { kind: "by_type", ms: 250, slowMs: 9_000, share: 0 };
  const parts = { capacity, responseTime, retryAfter: true, instances: 3 };
  const each = (n) => ({ at: Math.floor(n / 3) * 4_500, isSlow: n >= 60 });
  const verdict = await judge(plainModel(300, parts, each));
  assert.ok(!isLate(verdict), JSON.stringify(verdict));
});

Deno.test("F4: the retries of events that always hang do not make an endpoint rest", async () => {
  for (const at of [300_000, 400_000, 900_000]) {
    const model = plainModel(7, { poison: "hang" }, (n) => ({ at: n < 6 ? 1_000 : at, isPoison: n < 6 }));
    const { waits } = await run(model, at + 2 * MINUTE_MS);
    assert.ok(waits.get(6) < 35 * SECOND_MS, `${waits.get(6)} ms at ${at}`);
  }
});

Deno.test("an endpoint at which first attempts keep hanging gets ever fewer requests", async () => {
  const outages = [{ from: 0, until: Infinity, failure: "hang" }];
  const { requests } = await run(plainModel(200, { outages }, every(1)), 20 * MINUTE_MS);
  assert.ok(requests > 20 && requests < 16 + 40, `${requests} requests`);
});

Deno.test("a receiver that takes seconds to refuse every request gets one at a time", async () => {
  const parts = { poison: 503, responseTime: { kind: "constant", ms: 3_000 } };
  const { requests } = await run(plainModel(300, parts, (n) => ({ at: n, isPoison: true })), MINUTE_MS);
  assert.ok(requests < 3 * 16 + 20, `${requests} requests`);
});

Deno.test("F3: after a block, traffic at a tenth of the limit flows again and causes no further one", async () => {
  const capacity = { kind: "window", limit: 10, windowMs: SECOND_MS };
  const parts = { capacity, penalty: { kind: "block", ms: MINUTE_MS } };
  const receiver = await run(plainModel(430, parts, (n) => ({ at: Math.max(0, n - 29) * 1_000 })), 405_000);
  assert.ok(
    receiver.waits.size === 430 && receiver.blocks <= 3,
    `${receiver.waits.size}, ${receiver.blocks}`,
  );
  assert.ok(receiver.waits.get(429) < SECOND_MS);
});

Deno.test("F3: late responses do not make one block look like several", async () => {
  const capacity = { kind: "window", limit: 10, windowMs: SECOND_MS },
    penalty = { kind: "block", ms: MINUTE_MS };
  for (const seed of [1, 2, 3]) {
    const model = plainModel(
      400,
      { seed, capacity, penalty },
      (n) => ({ at: Math.max(0, n - 29) * SECOND_MS }),
    );
    const { cluster: { clock }, receiver } = await startService(model);
    const receive = receiver.receive.bind(receiver), rng = new Rng(seed);
    receiver.receive = (event, timeoutMs, done) =>
      receive(event, timeoutMs, (result) => clock.after(rng.chance(0.1) ? 300 : 0, () => done(result)));
    await clock.run(7 * MINUTE_MS);
    assert.equal(receiver.waits.size, 400, `seed ${seed}`);
  }
});

Deno.test("F3: the other instances leave a blocked backlog to the leader for as long as it lasts", async () => {
  const capacity = { kind: "sliding", limit: 1, windowMs: SECOND_MS };
  const penalty = { kind: "renewing_block", ms: 5 * MINUTE_MS };
  const model = plainModel(200, { capacity, penalty, instances: 3, owners: 5 });
  const { waits, blocks } = await run(model, 2 * HOUR_MS);
  assert.ok(waits.size === 200 && blocks <= 3, `${waits.size} events, ${blocks} blocks`);
});

Deno.test("F3: an event that only waits for the receiver's limit outlasts a short schedule", async () => {
  const model = plainModel(60, { capacity: { kind: "bucket", perSecond: 1, burst: 1 } }, every(1));
  assert.equal((await run(model, 5 * MINUTE_MS, { retry_schedule: [1] })).waits.size, 60);
});

Deno.test("F3, C3: so do those at a slow limit that refuses with 503, once the limit is proven", async () => {
  const parts = { capacity: { kind: "bucket", perSecond: 0.2, burst: 1 }, refusal: 503 };
  let delivered = 0;
  for (const count of [6, 8, 20]) {
    delivered +=
      (await run(plainModel(count, parts, every(1)), 20 * MINUTE_MS, { retry_schedule: [1] })).waits.size;
  }
  assert.equal(delivered, 6 + 8 + 20);
});

Deno.test("F3, C3: so do most of a burst that is too small for a pause, as far as their budget lasts", async () => {
  const parts = { capacity: { kind: "bucket", perSecond: 1, burst: 1 }, refusal: 503 };
  const model = plainModel(16, parts, (n) => ({ at: 1_000 + 15_000 * Math.floor(n / 4) }));
  const { waits } = await run(model, 10 * MINUTE_MS, { retry_schedule: [1] });
  assert.ok(waits.size >= 14, `${waits.size} events`);
});

Deno.test("F3: an event that gets 429 for its own sake still ends", async () => {
  const model = plainModel(120, { poison: 429 }, (n) => ({ at: n * MINUTE_MS, isPoison: n === 1 }));
  const receiver = await run(model, 2 * HOUR_MS, { retry_schedule: [1] }), tries = receiver.requests - 119;
  assert.ok(tries > 2 && tries <= 22, `${tries} requests`);
});

for (const poison of [503, "reset", 502, 500]) {
  Deno.test(`C3: a handler that fails with ${poison} after its work runs at most 10 times in five minutes, and 33 in all`, async () => {
    const model = plainModel(3, { poison, owners: 1 }, (n) => ({ at: n * 1_000, isPoison: true }));
    const [times] = (await run(model, 82 * HOUR_MS)).runs.values();
    const first = times.filter((at) => at < times[0] + 5 * MINUTE_MS);
    assert.ok(first.length <= 10 && times.length > 13 && times.length <= 33, `${times}`);
  });
}
