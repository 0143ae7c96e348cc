/** What a first attempt leaves in the store (D1, J1): its own row, and a state row only where one is needed. */
import assert from "node:assert/strict";
import { MAX_FIRST_LAG_MS } from "../../../actors/delivery/attempts/delivery_state.ts";
import { type EndpointId, type EventKey, firstAttemptId, type JobId } from "../../../lib/ids.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { type FanoutJob, HANDOVER_AFTER_MS, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { allAttempts, attempts, jobs, stateOf, stateRows } from "../../support/rows.ts";
import { type Isolate, type World, world } from "../../support/world.ts";
import { eventually, PATIENCE_MS, turn } from "../../support/within.ts";

const URL = "https://hooks.example.com/in";

const counts = async (w: World) => [(await allAttempts(w)).length, (await stateRows(w)).length];

/** Stops the isolate's next commit that writes `key`, until `goOn` is called. */
function stopBefore({ kv }: Isolate, key: Deno.KvKey) {
  const reached = Promise.withResolvers<void>(), goOn = Promise.withResolvers<void>();
  kv.beforeCommit = (written) => {
    if (!written.some((one) => one.join(" ") === key.join(" "))) return;
    kv.beforeCommit = null;
    reached.resolve();
    return goOn.promise;
  };
  return { reached: reached.promise, goOn: goOn.resolve };
}

Deno.test("record: a first success writes one row, under the id its event gives; a first failure writes a state row, too", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const [good] = await w.append(tenant);
    await w.settle();
    assert.deepEqual(await counts(w), [1, 0]);
    const id = firstAttemptId(endpoint.id, good!.key);
    assert.equal((await w.store.get(attemptKeys.attempt(endpoint.id, id))).versionstamp === null, false);
    const state = { status: "succeeded", attempt: 1, first: 1, succeeded: true, dead: false, ids: [id] };
    assert.deepEqual(await stateOf(w, endpoint.id, good!.key), state);
    w.net.at(URL, 500);
    const [bad] = await w.append(tenant);
    await w.settle();
    assert.deepEqual(await counts(w), [2, 1]);
    const { status, ids } = (await stateOf(w, endpoint.id, bad!.key))!;
    assert.deepEqual([status, ids], ["failed", [firstAttemptId(endpoint.id, bad!.key)]]);
    w.net.at(URL, 200);
    await w.advance(40 * SECOND_MS);
    assert.deepEqual(await counts(w), [3, 1]);
    assert.equal((await stateOf(w, endpoint.id, bad!.key))!.attempt, 2);
  }));

Deno.test("record: a first success that began over 3 s after its event has an id of its own, and shares rows with others", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL), { pump } = w.first.system.flow;
    await w.append(tenant, 10);
    await w.advance(SECOND_MS);
    assert.deepEqual(await counts(w), [10, 0]);
    await pump.stop();
    const late = await w.append(tenant, 10);
    w.time.now += MAX_FIRST_LAG_MS + 1;
    pump.start();
    await w.settle();
    const [tried, states] = await counts(w);
    assert.ok(tried === 20 && states! <= 1, `${states} state rows`); // the first to end may be recorded alone
    const rows = await attempts(w, endpoint.id);
    for (const { key } of late) {
      const { id } = rows.find(({ event }) => event === key)!;
      assert.notEqual(id, firstAttemptId(endpoint.id, key));
      assert.deepEqual((await stateOf(w, endpoint.id, key))!.ids, [id]);
    }
  }, { hotHandOff: false }));

Deno.test("fan-out: of a job that nobody claimed before, states are read only where a replay may have written one", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const read = new Set<unknown>();
    w.first.kv.beforeRead = ([family]) => void read.add(family);
    const [event] = await w.append(tenant, 5);
    await w.advance(SECOND_MS);
    assert.deepEqual([read.has("replays"), read.has("pair"), w.net.received.length], [true, false, 5]);
    w.time.now += HANDOVER_AFTER_MS;
    await w.done(w.first.system.resender.replay(endpoint.id, { event_ids: [event!.id] }));
    await w.advance(MINUTE_MS);
    read.clear();
    await w.append(tenant, 5);
    await w.advance(SECOND_MS);
    assert.deepEqual([read.has("pair"), w.net.received.length], [true, 11]);
  }, { hotHandOff: false }));

Deno.test("D1: a repeated fan-out sends nothing again that succeeded at once, few events or many", async () => {
  for (const n of [1, 5, 6, 11, 150]) {
    await world(async (w) => {
      const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
      const events = (await w.append(tenant, n)).map(({ key }) => key);
      await w.advance(SECOND_MS);
      assert.deepEqual([w.net.received.length, ...await counts(w)], [n, n, 0]);
      for (let i = 0; i < 3 * n; i++) { // attempts of other events in between
        const id = firstAttemptId(
          endpoint.id,
          `${events[0]!.slice(0, 10)}${w.first.ids.ulid().slice(10)}` as EventKey,
        );
        if (n === 11) {
          await w.store.set(attemptKeys.attempt(endpoint.id, id), {
            ...(await attempts(w, endpoint.id))[0],
            id,
          });
        }
      }
      const strangers = (await allAttempts(w)).filter(({ value }) =>
        value.id !== firstAttemptId(endpoint.id, value.event)
      );
      const job = { v: 1, kind: "fanout", events } satisfies FanoutJob;
      await w.store.set(jobKeys.job(0, w.now(), w.first.ids.ulid() as JobId), job);
      w.first.system.flow.pump.poke();
      await w.advance(SECOND_MS);
      for (const { value } of strangers) await w.store.delete(attemptKeys.attempt(endpoint.id, value.id));
      assert.deepEqual([w.net.received.length, ...await counts(w)], [n, n, 0], `${n} events`);
      assert.deepEqual(await jobs(w), []);
    });
  }
});

Deno.test("D1, J2: after a crash with half of a job recorded, the next instance sends the other half alone", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    w.net.at(URL, (_, nth) => nth <= 3 ? 200 : new Promise(() => {}));
    await w.append(tenant, 6);
    await w.settle();
    assert.deepEqual([w.net.received.length, ...await counts(w)], [6, 3, 0]);
    w.first.crash();
    w.net.at(URL, 200);
    const heir = await w.isolate();
    await w.advance(7 * SECOND_MS);
    assert.equal(w.net.received.filter(({ from }) => from === heir.name).length, 3);
    assert.deepEqual(await counts(w), [6, 3]);
    assert.ok((await attempts(w, endpoint.id)).every((row) => row.attempt === 1));
  }));

Deno.test("replay: a delivery that succeeded at once goes on as attempt 2, and both are listed", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const [event] = await w.append(tenant);
    await w.settle();
    const { queued } = await w.done(
      w.first.system.resender.replay(endpoint.id, { event_ids: [event!.id] }),
    );
    assert.equal(queued, 1);
    const rows = await attempts(w, endpoint.id);
    assert.deepEqual(rows.map((row) => [row.attempt, row.first_attempt]), [[1, 1], [2, 2]]);
    assert.deepEqual((await stateOf(w, endpoint.id, event!.key))!.ids, rows.map(({ id }) => id));
  }));

for (const n of [1, 3]) { // a row of its own, or a block
  Deno.test(`D1: a replay notices a first attempt that is recorded between its read and its commit, one of ${n}`, () =>
    underReplay(n, async (w, endpoint, event, recordFirst) => {
      const other = await w.isolate();
      const replay = stopBefore(other, attemptKeys.deliveryState(endpoint, event.key));
      const asked = other.system.resender.replay(endpoint, { event_ids: [event.id] });
      await replay.reached;
      await recordFirst();
      replay.goOn();
      await w.done(asked);
      await w.advance(20 * SECOND_MS);
      assert.deepEqual(
        (await attemptsOf(w, endpoint, event)).map((row) => [row.attempt, row.first_attempt]),
        [
          [1, 1],
          [2, 2],
        ],
      );
    }));

  Deno.test(`D1: a queued replay finds the delivery done when its first attempt is recorded meanwhile, one of ${n}`, () =>
    underReplay(n, async (w, endpoint, event, recordFirst) => {
      await w.done(w.first.system.resender.replay(endpoint, { event_ids: [event.id] }));
      await recordFirst();
      await w.advance(20 * SECOND_MS);
      assert.deepEqual((await attemptsOf(w, endpoint, event)).map((row) => row.attempt), [1]);
      assert.deepEqual((await stateOf(w, endpoint, event.key))!.status, "succeeded");
      assert.deepEqual(await jobs(w), []);
    }));

  Deno.test(`D1: a replay's attempt that ran beside the first one is not recorded as a second attempt 1, one of ${n}`, () =>
    underReplay(n, async (w, endpoint, event, recordFirst) => {
      const gate = Promise.withResolvers<number>();
      w.net.at(URL, gate.promise);
      // As when the clocks of two isolates disagree: the replay does not wait for the first attempt.
      const item = { event: event.key, id: event.id, type: event.type, attempt: 1, first: 1, replay: true };
      const opened = { status: null, attempt: 0, first: 1, succeeded: false, dead: false, ids: [] };
      await w.store.set(attemptKeys.deliveryState(endpoint, event.key), opened);
      await w.store.set(jobKeys.job(0, w.now(), w.first.ids.ulid() as JobId), {
        v: 1,
        kind: "deliver",
        endpoint,
        items: [item],
      });
      w.first.system.flow.pump.poke();
      await w.settle();
      assert.equal(w.net.received.length, n + 1, "all are under way");
      await recordFirst();
      gate.resolve(200);
      await w.settle();
      assert.deepEqual((await attemptsOf(w, endpoint, event)).map((row) => row.attempt), [1]);
      assert.deepEqual(await jobs(w), []);
    }));
}

type Event = Awaited<ReturnType<World["append"]>>[number];

const attemptsOf = async (w: World, endpoint: EndpointId, event: Event) =>
  (await attempts(w, endpoint)).filter((row) => row.event === event.key);

/**
 * A world with `n` first attempts under way, and the last one's event. `recordFirst` lets all succeed, and
 * they are recorded together.
 */
function underReplay(
  n: number,
  run: (w: World, endpoint: EndpointId, event: Event, recordFirst: () => Promise<void>) => Promise<void>,
): Promise<void> {
  return world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const gate = Promise.withResolvers<number>();
    w.net.at(URL, (_, nth) => nth <= n ? gate.promise : 200);
    const event = (await w.append(tenant, n)).at(-1)!;
    await w.settle();
    await run(w, endpoint.id, event, async () => {
      gate.resolve(200);
      const recorded = async () => (await attemptsOf(w, endpoint.id, event)).length > 0;
      await eventually("the first attempt is recorded", recorded, PATIENCE_MS, turn);
      const id = firstAttemptId(endpoint.id, event.key);
      assert.deepEqual((await attemptsOf(w, endpoint.id, event)).map((row) => row.id), [id]);
      assert.equal(
        (await w.store.get(attemptKeys.attempt(endpoint.id, id))).value === null,
        n > 1,
        "a block or a row",
      );
    });
  });
}
