/** F3 and C3, one rule at a time, on the whole system in virtual time. `receivers_system_test.ts` combines the parts at random. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { isLate, judge } from "../receivers/judge.ts";
import { plainModel } from "../receivers/plain.ts";
import { startService } from "../receivers/service.ts";
import { Rng } from "../rng.ts";

const bucket = (perSecond, burst = 5) => ({ capacity: { kind: "bucket", perSecond, burst } });
const outage = (seconds, failure, from = 0) => ({
  outages: [{ from, until: from + seconds * SECOND_MS, failure }],
});
const every = (ms) => (n) => ({ at: n * ms });

/** @returns the service after `ms`, with each request's start and response */
async function run(model, ms, settings = null) {
  const service = await startService(model), { cluster, receiver, endpoints } = service, requests = [];
  if (settings) cluster.watch(updateEndpoint(cluster.systems[0], endpoints[0].id, settings, null));
  receiver.onResponse = (event, at, response) => requests.push({ ...event, at, response });
  await cluster.clock.run(ms);
  assert.deepEqual(cluster.faults, []);
  return { ...service, requests: requests.sort((a, b) => a.at - b.at) };
}

for (
  const [receiver, model] of [
    ["a bucket of one request in two seconds", plainModel(200, bucket(0.5))],
    ["a bucket that three instances send to", plainModel(300, { ...bucket(2), instances: 3 })],
    ["a bucket with Retry-After", plainModel(200, { ...bucket(1, 1), retryAfter: true })],
    [
      "a window of a minute",
      plainModel(600, { capacity: { kind: "window", limit: 60, windowMs: MINUTE_MS } }),
    ],
    [
      "two workers that reset",
      plainModel(200, { capacity: { kind: "workers", workers: 2 }, refusal: "reset" }),
    ],
    ["a bucket behind one ordered owner", plainModel(200, { ...bucket(2), owners: 1, refusal: 503 })],
    [
      "a deployment under one ordered owner",
      plainModel(20, { ...outage(180, 502), owners: 1 }, every(5_000)),
    ],
    ["an outage that outlasts its events", plainModel(3, outage(900, "refused"))],
    [
      "a fast bucket with slow responses",
      plainModel(400, { ...bucket(30, 1), responseTime: { kind: "constant", ms: 1_600 } }, every(20)),
    ],
    [
      "an outage beside older poison events",
      plainModel(
        60,
        { ...outage(300, 502, 200_000), poison: 504 },
        (n) => ({ at: n * 5_000, isPoison: n < 30 }),
      ),
    ],
    [
      "a small window behind one ordered owner",
      plainModel(200, {
        capacity: { kind: "window", limit: 2, windowMs: SECOND_MS },
        owners: 1,
        refusal: 503,
      }),
    ],
    [
      "a window that closes on slow responses",
      plainModel(360, {
        capacity: { kind: "window", limit: 140, windowMs: 10 * SECOND_MS },
        responseTime: { kind: "by_type", ms: 1_400, slowMs: 5_000, share: 0 },
      }, (n) => ({ at: n * 20, isSlow: n > 100 && n % 5 > 0 })),
    ],
    [
      "workers beside events that are always refused",
      plainModel(
        60,
        { capacity: { kind: "workers", workers: 8 }, poison: 429 },
        (n) => ({ isPoison: n % 6 === 0 }),
      ),
    ],
    [
      "a bucket that returns from an outage of 503",
      plainModel(200, { ...bucket(3, 1), ...outage(1_000, 503) }),
    ],
    ["an outage of timeouts", plainModel(20, outage(200, "hang"))],
    [
      "errors of another kind after an outage",
      plainModel(40, { ...outage(900, 503), errors: { share: 0.2, failure: 500 } }),
    ],
  ]
) {
  Deno.test(`F3: events wait little longer than they must, with few refusals: ${receiver}`, async () => {
    const verdict = await judge(model);
    assert.deepEqual(
      [isLate(verdict), verdict.refusals > 1.25 && model.events.length >= 200, verdict.faults],
      [false, false, []],
      JSON.stringify(verdict),
    );
  });
}

Deno.test("F3: a limit of a few requests a second is not taken for random refusals, which would strand its events", async () => {
  for (const perSecond of [1.5, 2, 2.5, 3]) {
    for (const [burst, ms, refusal] of [[2, 3, 429], [5, 30, 429], [2, 10, 503]]) {
      const parts = { ...bucket(perSecond, burst), refusal, responseTime: { kind: "constant", ms } };
      const { receiver } = await run(plainModel(100, parts, () => ({ at: 1_000 })), 150_000 / perSecond);
      assert.equal(receiver.waits.size, 100, JSON.stringify(parts));
    }
  }
});

for (const kind of ["by_type", "by_event"]) {
  Deno.test(`F2: a burst of slow events is no overload: ${kind}`, async () => {
    const responseTime = { kind, ms: 20, slowMs: 10_000, share: 0 }, isSlow = (n) => n >= 80 && n % 8 > 0;
    const at = (n) => n < 80 ? n * 250 : 20_000 + Math.floor((n - 80) / 29) * 1_000;
    const { receiver } = await run(
      plainModel(430, { responseTime }, (n) => ({ at: at(n), isSlow: isSlow(n) })),
      90_000,
    );
    assert.equal(receiver.waits.size, 430);
    assert.ok(Math.max(...receiver.waits.values()) < 30_000, `${Math.max(...receiver.waits.values())} ms`);
  });
}

Deno.test("F2: nor is a burst whose slow events fill every window of requests", async () => {
  for (let seed = 1; seed <= 4; seed++) {
    const rng = new Rng(seed), events = [];
    for (let second = 0; second < 45; second++) {
      const at = second * SECOND_MS + rng.int(30), quickAt = at + 5 + rng.int(60);
      if (second >= 20 && second < 32) events.push(...Array(25).fill({ at, isSlow: true }));
      events.push(...Array(4).fill({ at: quickAt }));
    }
    const responseTime = { kind: "by_type", ms: 25, slowMs: 10_000, share: 0 };
    const { receiver } = await run(
      plainModel(events.length, { seed, responseTime }, (n) => events[n]),
      75_000,
    );
    assert.equal(receiver.waits.size, events.length, `seed ${seed}`);
    assert.ok(Math.max(...receiver.waits.values()) < 30_000, `seed ${seed}`);
  }
});

for (const [workers, jumpsEvery] of [[4, 20], [2, 10]]) {
  Deno.test(`F2: a queue of ${workers} workers is not flooded because one request in ${jumpsEvery} jumps it`, async () => {
    const parts = { capacity: { kind: "workers", workers }, refusal: "queue", jumpsEvery };
    const model = plainModel(500, { ...parts, responseTime: { kind: "constant", ms: 125 * workers } });
    const { receiver } = await run(model, 70_000);
    assert.deepEqual([receiver.waits.size, receiver.requests], [500, 500]);
  });
}

Deno.test("F2: a steady share of 429 sets no rate, however long it lasts", async () => {
  const model = plainModel(1_500, { errors: { share: 0.5, failure: 429 } }, every(20));
  const { requests } = await run(model, 31_000), seen = new Set();
  const firsts = requests.filter(({ n }) => !seen.has(n) && seen.add(n));
  assert.equal(firsts.length, 1_500);
  // A run of refusals at the very beginning may pass for a limit, which costs some seconds once (F4).
  assert.ok(firsts.every(({ n, at }) => at - n * 20 < (n < 750 ? 10_000 : 500)));
});

for (const kind of ["constant", "heavy_tail"]) {
  Deno.test(`F2: nor do refusals that take as long as successes: ${kind}`, async () => {
    for (let seed = 1; seed <= 2; seed++) {
      const parts = { seed, errors: { share: 0.5, failure: 429 }, responseTime: { kind, ms: 700 } };
      const { requests } = await run(plainModel(300, parts, every(50)), 30_000), seen = new Set();
      const waits = requests.filter(({ n }) => !seen.has(n) && seen.add(n)).map(({ n, at }) => at - n * 50);
      assert.ok(
        waits.length === 300 && Math.max(...waits) < 2_000,
        `${waits.length}, ${Math.max(...waits)} ms`,
      );
    }
  });
}

Deno.test("F2: a type that gets 503 does not hold up another type", async () => {
  const parts = { poison: 503, responseTime: { kind: "by_type", ms: 20, slowMs: 20, share: 0 } };
  const isBad = (n) => n > 0 && n <= 60, at = (n) => n === 0 ? 0 : isBad(n) ? 1_000 : 30_000;
  const model = plainModel(66, parts, (n) => ({ at: at(n), isSlow: isBad(n), isPoison: isBad(n) }));
  const { receiver } = await run(model, 40_000);
  assert.ok(receiver.waits.get(61) < 100, `${receiver.waits.get(61)} ms`);
  assert.equal(receiver.waits.size, 6);
});

for (const failure of ["refused", 429, 502]) {
  Deno.test(`C3: a single failing event keeps its schedule, and so do all with catch_up off: ${failure}`, async () => {
    for (const [count, settings] of [[1, null], [5, { catch_up: false }]]) {
      const model = plainModel(count, outage(3_600, failure), () => ({ at: 1_000 }));
      assert.equal((await run(model, 20 * MINUTE_MS, settings)).requests.length, 4 * count);
    }
  });
}

Deno.test("C3: an empty schedule gives a refused event no second request", async () => {
  const model = plainModel(40, bucket(1), () => ({ at: 1_000 }));
  assert.equal((await run(model, 2 * MINUTE_MS, { retry_schedule: [] })).requests.length, 40);
});

Deno.test("C3: probes are a tenth of the outage's age apart, from 10 s on, and do not count towards disabling", async () => {
  const model = plainModel(2, { ...outage(3_600, "refused"), instances: 2 }, () => ({ at: 1_000 }));
  const { requests, cluster, endpoints } = await run(model, 20 * MINUTE_MS, { retry_schedule: [3_000] });
  const times = requests.slice(1).map(({ at }) => at - 1_000);
  for (const [i, at] of times.slice(1).entries()) {
    const pauseMs = Math.max(10_000, times[i] / 10);
    assert.ok(Math.abs(at - times[i] - pauseMs) < 500, `${times}`);
  }
  assert.ok(times.at(-1) > 18 * MINUTE_MS);
  assert.equal(cluster.store.value(endpointKeys.health(endpoints[0].id)).consecutive_failures, 2);
});

for (const [failure, early] of [[502, 3], ["reset", 3], [500, 3], ["hang", 3], [422, 0]]) {
  Deno.test(`C3: after ${failure} the first event of an ordered owner gets ${early} early attempts`, async () => {
    const model = plainModel(3, { ...outage(86_400, failure), owners: 1 }, () => ({ at: 1_000 }));
    const delayS = 1_200;
    const { requests } = await run(model, 0.88 * delayS * SECOND_MS, { retry_schedule: [delayS] });
    assert.equal(requests.length, 1 + early);
  });
}

Deno.test("F3, F1: a shared host is paced as one after an outage, and no first attempt waits for that", async () => {
  const parts = { ...bucket(5), ...outage(60, 502), endpoints: 40 };
  const model = plainModel(260, parts, (n) => ({ at: n < 240 ? n * 100 : 70_000 + (n - 240) * 1_000 }));
  const { receiver, requests } = await run(model, 160_000);
  assert.ok(
    receiver.waits.size > 250 && receiver.refusals < 130,
    `${receiver.waits.size}, ${receiver.refusals}`,
  );
  for (const { n, at } of model.events.slice(240)) {
    // Its endpoint's own gap may apply, which is a quarter of a second without a proof. The host's turn takes many seconds.
    assert.ok(requests.find((one) => one.n === n).at - at < 300);
  }
});
