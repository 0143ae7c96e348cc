/** After an outage the waiting retries come forward: once, at the endpoint's rate, and without using a scheduled attempt. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { catchUpKeys } from "../../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { type Answer, response } from "../../../support/network.ts";
import { health, jobs } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { bad, endpointOf, isBad, URL } from "./support.ts";

const refused: Answer = {
  kind: "failed",
  error: "connect",
  detail: "ECONNREFUSED",
  cause: "connection_refused",
};
const catchUpRows = (w: World) => Array.fromAsync(w.store.list({ prefix: catchUpKeys.all() }));

Deno.test("C2: one success after an outage delivers the backlog, each event once, and leaves no row", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(20);
    assert.equal((await e.backlog())!.in_backoff, 20);
    await e.mend();
    assert.deepEqual([await e.delivered(), (await e.early()).length, w.net.received.length], [21, 20, 41]);
    assert.deepEqual(await jobs(w), []);
    assert.match(w.first.metrics.render(), /webhook_early_attempts_total\{result="succeeded"\} 20/);
    await w.jump(MINUTE_MS);
    await w.advance(10);
    assert.deepEqual(await catchUpRows(w), []);
  }));

Deno.test("C2: how many failed events are an outage depends on how they failed", async () => {
  const cases: [events: number, answer: Answer, early: number, why: string][] = [
    [1, refused, 1, "the receiver never saw it"],
    [2, 502, 0, "bad luck"],
    [3, 502, 3, "a gateway's error"],
    [2, 500, 0, "two bad events"],
    [3, 500, 3, "too many for that"],
  ];
  for (const [events, answer, early, why] of cases) {
    await world(async (w) => {
      const e = await endpointOf(w);
      await e.fail(events, answer);
      await e.mend(() => 200, 100);
      assert.equal((await e.early()).length, early, why);
    });
  }
});

Deno.test("C2: a few bad events keep their schedule, also when their retries fail in a row", () =>
  world(async (w) => {
    const e = await endpointOf(w),
      script = (request: Parameters<typeof isBad>[0]) => isBad(request) ? 500 : 200;
    for (let i = 0; i < 4; i++) {
      await e.fail(bad(1), 500);
      await e.mend(script, 10);
    }
    await w.jump(1.2 * HOUR_MS);
    assert.equal((await health(w, e.id))!.consecutive_failures, 4);
    await e.mend(script, 100);
    assert.deepEqual(await e.early(), []);
  }));

Deno.test("C2: on a quiet endpoint one event that keeps failing is no outage, however it fails, and two are", async () => {
  const reset: Answer = { kind: "failed", error: "connect", detail: "ECONNRESET" };
  const cases: [events: number, answer: Answer, early: number][] = [
    [1, 502, 0],
    [1, { kind: "failed", error: "timeout", detail: "deadline" }, 0],
    [1, reset, 0],
    [2, 500, 2],
  ];
  for (const [events, answer, early] of cases) {
    await world(async (w) => {
      const e = await endpointOf(w, { retry_schedule: [90, 3_600] });
      await e.fail(events, answer);
      await w.jump(2 * MINUTE_MS);
      await e.mend(() => 200, 100);
      assert.equal((await e.early()).length, early, JSON.stringify(answer));
    });
  }
});

Deno.test("C2: an endpoint that is shown as failing has an outage, unless one event alone failed", async () => {
  const cases: [events: number, successBetween: boolean, early: number][] = [
    [1, false, 0],
    [2, false, 2],
    [2, true, 2], // only retries are in the streak
  ];
  for (const [events, successBetween, early] of cases) {
    await world(async (w) => {
      const e = await endpointOf(w, { retry_schedule: [1, 1, 1, 1, 1_200] });
      await e.fail(events, 500);
      if (successBetween) await e.mend(() => 200, 10);
      w.net.at(URL, () => 500);
      await w.advance(8 * SECOND_MS);
      assert.ok((await health(w, e.id))!.consecutive_failures >= 5);
      await e.mend(() => 200, 100);
      assert.equal((await e.early()).length, early);
    });
  }
});

Deno.test("C2: a receiver that fails one request in ten gets no early attempt", () =>
  world(async (w) => {
    const e = await endpointOf(w, { retry_schedule: [1, 3_600] });
    w.net.at(URL, (_, nth) => nth % 20 < 2 ? 500 : 200);
    for (let i = 0; i < 60; i++) {
      await w.append(e.tenant);
      await w.advance(50);
    }
    await w.advance(5 * SECOND_MS);
    assert.deepEqual([await e.early(), await catchUpRows(w)], [[], []]);
  }));

Deno.test("C2: a test that succeeds begins the catch-up after a single 500, and one that fails does not", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(1, 500);
    for (const [status, early] of [[500, 0], [200, 1]] as const) {
      w.net.at(URL, () => status);
      await w.done(w.first.system.deliveries.test(e.id));
      await w.advance(SECOND_MS);
      assert.equal((await e.early()).length, early);
    }
    assert.equal((await health(w, e.id))!.consecutive_failures, 0);
  }));

Deno.test("C2: a short outage brings forward only its own failures", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(bad(1), 500);
    await e.mend(() => 200, 10);
    await e.fail(3, 503);
    await e.mend(() => 200, 100);
    assert.deepEqual([(await e.early()).length, (await e.backlog())!.in_backoff], [3, 1]);
  }));

Deno.test("C1: a bad event in the backlog stops nothing, is due as before, and still gets its last attempt", () =>
  world(async (w) => {
    const e = await endpointOf(w, { retry_schedule: [3_600] });
    await e.fail([...bad(1), ...Array.from({ length: 20 }, () => ({}))], 500);
    await e.mend((request) => isBad(request) ? 500 : 200);
    await e.mend((request) => isBad(request) ? 500 : 200);
    assert.equal(await e.delivered(), 22);
    const { event } = (await e.early()).find(({ status }) => status === "failed")!;
    const its = async () => (await e.log()).filter((row) => row.event === event);
    const due = (await its())[0]!.next_attempt_at!;
    assert.deepEqual((await jobs(w)).map((row) => row.due), [due]);
    await w.jump(due - w.now());
    assert.deepEqual((await its()).map((row) => [row.attempt, row.early, row.status, row.next_attempt_at]), [
      [1, undefined, "failed", due],
      [2, true, "failed", due],
      [3, undefined, "dead", null],
    ]);
  }));

Deno.test("C2: it stops when the endpoint fails again, all keep their due times, and the next success resumes it", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(60);
    const due = new Map((await e.log()).map((row) => [row.event, row.next_attempt_at]));
    let left = 6;
    await e.mend(() => left-- > 0 ? 200 : 502, 10 * SECOND_MS);
    const failed = (await e.early()).length - 5;
    assert.ok(failed >= 5 && failed <= 9, `${failed} early attempts failed, with a window of 9`);
    const waiting = (await jobs(w)).flatMap((row) =>
      row.job.kind === "deliver" ? row.job.items.map(({ event }) => row.due - due.get(event)!) : []
    );
    assert.equal(waiting.length, 55);
    assert.ok(waiting.every((late) => late >= 0 && late < 100), "rows that are due within 100 ms are one");
    await e.mend();
    assert.equal(await e.delivered(), 62);
  }));

Deno.test("C2: a receiver that succeeds once and is down again gets five early attempts", async () => {
  for (const status of [500, 502]) {
    await world(async (w) => {
      const e = await endpointOf(w);
      await e.fail(15, status);
      let left = 1;
      await e.mend(() => w.later(50, left-- > 0 ? 200 : status));
      assert.equal((await e.early()).length, 5);
      await e.mend();
      assert.equal(await e.delivered(), 17);
    });
  }
});

Deno.test("C2: bad events at the head of the backlog do not keep the good ones behind them waiting", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail([...bad(8), ...Array.from({ length: 7 }, () => ({}))]);
    await e.mend((request) => isBad(request) ? 500 : 200);
    assert.equal(await e.delivered(), 8);
  }));

Deno.test("C3: a delivery that has failed twice more while others were accepted gets no further early attempt", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(bad(10), 500);
    for (let i = 0; i < 6; i++) {
      await e.mend((request) => isBad(request) ? 500 : 200, 3 * SECOND_MS);
      await w.jump(MINUTE_MS);
    }
    assert.equal((await e.early()).length, 2 * 10);
  }));

Deno.test("catch-up obeys max_per_second, and a 429 only slows it down", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(12);
    await updateEndpoint(w.first.system, e.id, { max_per_second: 2 }, null);
    let nth = 0;
    await e.mend(() => ++nth === 4 ? response(429, "3") : 200, 15 * SECOND_MS);
    const times = w.net.received.slice(12).map(({ at }) => at),
      gaps = times.slice(1).map((at, i) => at - times[i]!);
    assert.ok(Math.min(...gaps) >= 500 && gaps[3]! >= 3_000, `${gaps}`);
    assert.equal(await e.delivered(), 13);
  }));

Deno.test("Q1: a test that succeeds begins the catch-up, and an ordered endpoint keeps its order", () =>
  world(async (w) => {
    const e = await endpointOf(w, { ordering: "owner" });
    await e.fail(4);
    w.net.at(URL, () => 200);
    await w.done(w.first.system.deliveries.test(e.id));
    await w.advance(SECOND_MS);
    assert.deepEqual(w.net.received.slice(2).map(({ body }) => JSON.parse(body).data.n), [0, 1, 2, 3]);
  }));

Deno.test("D2: a pause holds a catch-up, and disabling returns what it had brought forward", () =>
  world(async (w) => {
    const e = await endpointOf(w),
      change = (patch: object) => w.done(updateEndpoint(w.first.system, e.id, patch, null));
    await e.fail(12);
    await change({ max_per_second: 1 });
    await e.mend(() => 200, 1_500);
    await change({ paused: true });
    await w.advance(6 * SECOND_MS);
    assert.equal(await e.delivered(), 2);
    await change({ paused: false, enabled: false });
    await w.done(w.first.system.sweep());
    await w.advance(6 * SECOND_MS);
    assert.deepEqual([w.net.received.length, (await e.backlog())!.in_backoff], [14, 11]);
    await change({ enabled: true, max_per_second: null });
    await e.mend();
    await w.done(w.first.system.sweep());
    await w.advance(SECOND_MS);
    assert.equal(await e.delivered(), 14);
  }));

Deno.test("catch_up: false keeps the schedule, and retry now works all the same", () =>
  world(async (w) => {
    const e = await endpointOf(w, { catch_up: false });
    await e.fail(12);
    await e.mend();
    assert.deepEqual([await e.early(), await catchUpRows(w)], [[], []]);
    await w.done(w.first.system.catchUps.retryNow(e.id));
    await w.advance(SECOND_MS);
    assert.equal(await e.delivered(), 13);
  }));

Deno.test("retry now during the outage, however often, leaves the catch-up its turn", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(3);
    for (let i = 0; i < 4; i++) {
      await w.done(w.first.system.catchUps.retryNow(e.id));
      await w.advance(1.5 * SECOND_MS);
    }
    assert.equal((await e.early()).length, 12);
    await e.mend();
    assert.equal(await e.delivered(), 4);
  }));

Deno.test("C2: a crash right after the success, or in the middle, loses no catch-up", async () => {
  for (const family of ["catch_up", "job"]) {
    await world(async (w) => {
      const e = await endpointOf(w);
      await e.fail(24);
      const { first } = w;
      // The first dies at its first read of the outage, the second once 16 deliveries have arrived.
      w.net.at(URL, (_, nth) => (family === "job" && nth === 42 && first.crash(), 200));
      if (family === "catch_up") first.system.catchUps.resume = () => first.crash();
      await w.append(e.tenant);
      await w.advance(SECOND_MS);
      assert.ok(first.crashed && await e.delivered() < 25);
      await w.isolate();
      await w.advance(15 * SECOND_MS);
      assert.equal(await e.delivered(), 25, family);
    });
  }
});

Deno.test("C2: the success may be recorded by an instance that knows nothing of the outage", () =>
  world(async (w) => {
    const e = await endpointOf(w), second = await w.isolate();
    await w.append(e.tenant, 1, "owner", second);
    await w.advance(3 * SECOND_MS);
    await e.fail(12);
    w.net.at(URL, () => 200);
    await w.append(e.tenant, 1, "owner", second);
    await w.advance(5 * SECOND_MS);
    assert.equal(await e.delivered(), 14);
  }));

Deno.test("failures that a clock has dated after the success are brought forward, too", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    w.skewMs = 3 * SECOND_MS;
    await e.fail(10);
    w.skewMs = 0;
    await w.advance(100); // the lane pauses after ten failures
    await e.fail(1);
    await e.mend();
    assert.equal(await e.delivered(), 12);
  }));

Deno.test("an attempt of the outage that times out after the success is brought forward, too", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(1, "hang");
    await e.fail(10);
    await e.mend(() => 200, 40 * SECOND_MS);
    assert.equal(await e.delivered(), 12);
  }));

Deno.test("U1: an outage and retries as release 0.8.0 stored them catch up", () =>
  world(async (w) => {
    const e = await endpointOf(w);
    await e.fail(12);
    await w.done(w.first.system.stop(0));
    const { streak: _, ...older } = (await health(w, e.id))!;
    await w.store.set(endpointKeys.health(e.id), older);
    for (const { key } of await catchUpRows(w)) await w.store.delete(key);
    for (const { key, job } of await jobs(w)) {
      if (job.kind !== "deliver") continue;
      await w.store.set(key, { ...job, items: job.items.map(({ backoff: _, ...item }) => item) });
    }
    await w.append(e.tenant, 1, "owner", (w.net.at(URL, () => 200), await w.isolate()));
    await w.advance(SECOND_MS);
    assert.equal(await e.delivered(), 13);
  }));
