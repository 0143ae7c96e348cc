/** Recoveries: what an endpoint missed, what is dead and what fails is delivered again, in order and once. */
import assert from "node:assert/strict";
import { QUEUED_AHEAD_MS } from "../../../../actors/delivery/resend/limits.ts";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { Recoveries } from "../../../../actors/delivery/resend/recovery/recoveries.ts";
import type { Appended } from "../../../../actors/outbox/owner.ts";
import type { ApiError } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { recoveryKeys, type RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { attempts, changeEvent } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { fullSizeTest, sized } from "../../../support/sizes.ts";

const URL = "https://hooks.example.com/in";
const ALL = { what: ["missed", "dead", "failing"] } as const;

const enable = (w: World, endpoint: EndpointId, enabled: boolean) =>
  w.done(updateEndpoint(w.first.system, endpoint, { enabled }, null));

/** So many events occur while the endpoint is disabled, a millisecond apart. */
async function miss(w: World, tenant: TenantRow, endpoint: EndpointId, count: number): Promise<Appended[]> {
  await enable(w, endpoint, false);
  const events: Appended[] = [];
  for (let left = count; left > 0; left -= 200) {
    events.push(...await w.done(w.append(tenant, Math.min(left, 200))));
    w.time.now += 1;
  }
  await enable(w, endpoint, true);
  return events;
}

async function now(w: World, { endpoint, id }: RecoveryRow): Promise<RecoveryRow> {
  return (await w.store.get<RecoveryRow>(recoveryKeys.recovery(endpoint, id))).value!;
}

const figures = ({ state, count, queued, delivered, failed, gone }: RecoveryRow) => ({
  ...{ state, count, queued, delivered, failed, gone },
});

const recoveriesOf = (w: World, at = w.first): Recoveries => at.system.recoveries;
const sent = (w: World) => w.net.received.map(({ id }) => id);

fullSizeTest(
  "recovery: whatever was missed is delivered, more than a replay takes, in order and once",
  () =>
    world(async (w) => {
      // At this rate the lane never runs empty, so only the job rows of one step can overtake each other.
      const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { max_per_second: 100 });
      const missed = await miss(w, tenant, endpoint.id, 1_499);
      w.net.at(URL, 500);
      const failing = await w.done(w.append(tenant, 1));
      await w.advance(SECOND_MS);
      w.net.at(URL, 204);
      w.net.received.length = 0;
      assert.deepEqual(await w.done(recoveriesOf(w).preview(endpoint.id, ALL)), { count: 1_500 });
      const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
      await w.advance(MINUTE_MS);
      assert.deepEqual(figures(await now(w, row)), {
        ...{ state: "done", count: 1_500, queued: 1_500, delivered: 1_500, failed: 0, gone: 0 },
      });
      assert.equal(w.net.received.length, 1_500);
      assert.equal(new Set(sent(w)).size, 1_500);
      const place = new Map([...missed, ...failing].map(({ id }, i) => [id as string, i]));
      const late = sent(w).map((id, i) => Math.abs(place.get(id)! - i));
      const step = 100 * QUEUED_AHEAD_MS / SECOND_MS;
      assert.ok(Math.max(...late) < step, `an event came ${Math.max(...late)} places from its own`);
      assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: recoveryKeys.allMissed() })), []);
      assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: recoveryKeys.allRunning() })), []);
    }),
);

Deno.test("recovery: a test that failed is nothing that the endpoint misses", () =>
  world(async (w) => {
    const { id } = await w.endpoint(await w.tenant(), URL);
    w.net.at(URL, 400);
    assert.equal((await w.done(w.first.system.deliveries.test(id))).row.status, "failed");
    await w.advance(SECOND_MS);
    assert.deepEqual(await w.done(recoveriesOf(w).preview(id, ALL)), { count: 0 });
  }));

Deno.test("recovery: two at once, on two instances, send nothing twice", () =>
  world(async (w) => {
    const events = sized(100, 600);
    const second = await w.isolate();
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { max_per_second: 200 });
    await miss(w, tenant, endpoint.id, events);
    const rows = await w.done(Promise.all([
      recoveriesOf(w).start(endpoint.id, ALL),
      recoveriesOf(w, second).start(endpoint.id, ALL),
    ]));
    // Both instances go on with both.
    for (const { system } of w.isolates) system.background.wake("recoveries");
    await w.advance(MINUTE_MS);
    const ended = await Promise.all(rows.map((row) => now(w, row)));
    assert.deepEqual(ended.map(({ state }) => state), ["done", "done"]);
    assert.equal(ended.reduce((sum, row) => sum + row.delivered, 0), events);
    assert.deepEqual(ended.map(({ count }) => count), ended.map(({ delivered }) => delivered));
    assert.deepEqual([w.net.received.length, new Set(sent(w)).size], [events, events]);
  }));

Deno.test("recovery: goes on after a crash", () =>
  world(async (w) => {
    const events = sized(100, 400);
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { max_per_second: events / 4 });
    await miss(w, tenant, endpoint.id, events);
    const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
    await w.advance(SECOND_MS);
    w.first.crash();
    const before = (await now(w, row)).queued;
    assert.ok(before > 0 && before < events, `${before} were queued`);
    await w.isolate();
    await w.advance(sized(2, 5) * MINUTE_MS);
    assert.deepEqual([(await now(w, row)).state, new Set(sent(w)).size], ["done", events]);
  }));

Deno.test("recovery: stops by itself when the endpoint fails again, and can be resumed", () =>
  world(async (w) => {
    const events = sized(80, 400);
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    await miss(w, tenant, endpoint.id, events);
    w.net.at(URL, 500);
    const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
    await w.advance(10 * SECOND_MS);
    const stopped = await now(w, row);
    assert.deepEqual([stopped.state, stopped.stopped_by], ["stopped", "failing"]);
    assert.ok(w.net.received.length <= 40, `${w.net.received.length} were sent to an endpoint that fails`);
    w.net.at(URL, 200);
    w.net.received.length = 0;
    await w.done(recoveriesOf(w).change(endpoint.id, row.id, "resume"));
    await w.advance(sized(1, 5) * MINUTE_MS);
    assert.equal((await now(w, row)).state, "done");
    assert.deepEqual([w.net.received.length, new Set(sent(w)).size], [events, events]);
  }));

Deno.test("recovery: stops when the endpoint is disabled, and what that cost is delivered after it was resumed", () =>
  world(async (w) => {
    const events = sized(60, 100);
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { max_per_second: 10 });
    await miss(w, tenant, endpoint.id, events);
    const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
    await w.advance(SECOND_MS);
    await enable(w, endpoint.id, false);
    await w.advance(10 * SECOND_MS);
    const stopped = await now(w, row);
    assert.deepEqual([stopped.state, stopped.stopped_by], ["stopped", "disabled"]);
    await assert.rejects(recoveriesOf(w).start(endpoint.id, ALL), ({ status }: ApiError) => status === 409);
    await enable(w, endpoint.id, true);
    await w.done(recoveriesOf(w).change(endpoint.id, row.id, "resume"));
    await w.advance(MINUTE_MS);
    assert.deepEqual([(await now(w, row)).state, new Set(sent(w)).size], ["done", events]);
  }));

Deno.test("recovery: pause, resume, cancel", () =>
  world(async (w) => {
    const events = sized(250, 1_000);
    const tenant = await w.tenant(),
      endpoint = await w.endpoint(tenant, URL, { max_per_second: events / 10 });
    await miss(w, tenant, endpoint.id, events);
    const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
    const change = (what: "pause" | "resume" | "cancel") =>
      w.done(recoveriesOf(w).change(endpoint.id, row.id, what));
    await w.advance(SECOND_MS);
    assert.equal((await change("pause")).state, "paused");
    await w.advance(sized(15, 60) * SECOND_MS);
    const paused = w.net.received.length;
    assert.ok(paused > 0 && paused < 0.5 * events, `${paused} were sent`);
    assert.equal((await now(w, row)).delivered, paused, "what was queued before the pause is counted");
    await w.first.system.sweep();
    await w.advance(sized(15, 60) * SECOND_MS);
    assert.equal(w.net.received.length, paused);
    assert.deepEqual([(await change("resume")).state, (await change("cancel")).state], [
      "running",
      "cancelled",
    ]);
    await w.advance(sized(15, 60) * SECOND_MS);
    assert.ok(w.net.received.length < 0.6 * events);
    assert.equal((await now(w, row)).delivered, w.net.received.length);
    await assert.rejects(change("resume"), ({ status }: ApiError) => status === 409);
    assert.deepEqual((await recoveriesOf(w).of(endpoint.id)).map(({ state }) => state), ["cancelled"]);
  }));

Deno.test("recovery: dead and failing deliveries, by type and time; what is gone is not sent", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { catch_up: false });
    const { id } = endpoint, recoveries = recoveriesOf(w);
    w.net.at(URL, 500);
    const [dead] = await w.append(tenant);
    for (let i = 0; i < 14; i++) await w.jump(DAY_MS);
    const [failing, other] = await w.append(tenant, [{}, { type: "order.sent" }]);
    await w.advance(SECOND_MS);
    const [missed, erased] = await miss(w, tenant, id, 2);
    await changeEvent(w.store, erased!.key, { body: null });
    w.net.at(URL, 200);
    const count = async (selection: Parameters<typeof recoveries.preview>[1]) =>
      (await w.done(recoveries.preview(id, selection))).count;
    assert.deepEqual(
      [
        await count(ALL),
        await count({ what: ["dead"] }),
        await count({ what: ["failing"] }),
        await count({ what: ["missed"] }),
        await count({ ...ALL, types: ["order.sent"] }),
        await count({ ...ALL, types: ["order.*"] }),
        await count({ ...ALL, since: failing!.occurred_at }),
        await count({ ...ALL, until: failing!.occurred_at }),
      ],
      [5, 1, 2, 2, 1, 4, 4, 1],
    );
    const run = async (selection: Parameters<typeof recoveries.start>[1]) => {
      w.net.received.length = 0;
      const row = await w.done(recoveries.start(id, selection));
      await w.advance(SECOND_MS);
      const { state, delivered, gone } = await now(w, row);
      assert.deepEqual([state, delivered], ["done", w.net.received.length]);
      return [sent(w), gone];
    };
    assert.deepEqual(await run({ ...ALL, types: ["order.sent"] }), [[other!.id], 0]);
    assert.deepEqual(await run({ what: ["dead"], types: ["order.*"] }), [[dead!.id], 0]);
    assert.deepEqual(await run(ALL), [[failing!.id, missed!.id], 1]);
    const [last] = (await attempts(w, id)).filter(({ event }) => event === erased!.key);
    assert.deepEqual([await count(ALL), last!.status, last!.error], [0, "dead", "event_unavailable"]);
  }));

Deno.test("recovery: what somebody cancelled is not sent", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    await w.append(tenant, 2);
    await w.settle();
    const preview = async () => (await w.done(recoveriesOf(w).preview(endpoint.id, ALL))).count;
    assert.equal(await preview(), 2);
    await w.done(w.first.system.deliveries.cancel(endpoint.id, {}));
    await w.advance(SECOND_MS);
    assert.equal(await preview(), 0);
  }));

Deno.test("a delivery that is replayed while its retry waits counts once in the backlog", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const waiting = async () => {
      await w.advance(SECOND_MS);
      return (await w.done(w.first.system.backlog.read())).endpoints.get(endpoint.id)?.waiting ?? 0;
    };
    w.net.at(URL, 500);
    const [event] = await w.append(tenant);
    assert.equal(await waiting(), 1);
    for (let i = 0; i < 2; i++) {
      await w.done(w.first.system.resender.replay(endpoint.id, { event_ids: [event!.id] }));
      assert.equal(await waiting(), 1);
    }
    w.net.at(URL, 200);
    await w.done(w.first.system.resender.replay(endpoint.id, { event_ids: [event!.id] }));
    assert.equal(await waiting(), 0);
    await w.advance(MINUTE_MS);
    assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: recoveryKeys.allSuperseded() })), []);
  }));

Deno.test("a replay of an event that was missed takes it off the backlog", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL);
    const [event] = await miss(w, tenant, endpoint.id, 1);
    await w.done(w.first.system.resender.replay(endpoint.id, { event_ids: [event!.id] }));
    assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: recoveryKeys.allMissed() })), []);
  }));

Deno.test("recovery: what somebody cancels of it counts as gone, and does not stop it as failures do", () =>
  world(async (w) => {
    const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL, { max_per_second: 1 });
    await miss(w, tenant, endpoint.id, 30);
    const row = await w.done(recoveriesOf(w).start(endpoint.id, ALL));
    const pause = (paused: boolean) => w.done(updateEndpoint(w.first.system, endpoint.id, { paused }, null));
    await pause(true);
    await w.advance(MINUTE_MS);
    const { count } = await w.done(w.first.system.deliveries.cancel(endpoint.id, {}));
    assert.ok(count > 10, `${count} cancelled`);
    await pause(false);
    await w.done(w.first.system.deliveries.unpark(endpoint.id));
    w.first.system.background.wake("recoveries");
    await w.advance(MINUTE_MS);
    const { state, delivered, failed, gone } = await now(w, row);
    assert.deepEqual({ state, delivered, failed, gone }, {
      ...{ state: "done", delivered: 30 - count, failed: 0, gone: count },
    });
  }));

Deno.test("recovery: ten may run at an endpoint at once, and another one after one has ended", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    const recoveries = recoveriesOf(w), start = () => w.done(recoveries.start(id, ALL));
    await miss(w, tenant, id, 3);
    await w.done(updateEndpoint(w.first.system, id, { paused: true }, null)); // so none of them ends
    const rows = [];
    for (let i = 0; i < 10; i++) rows.push(await start());
    const full = ({ status, message }: ApiError) => status === 409 && /10 recoveries run/.test(message);
    await assert.rejects(start(), full);
    await w.done(recoveries.change(id, rows[0]!.id, "pause"));
    await start();
    await assert.rejects(w.done(recoveries.change(id, rows[0]!.id, "resume")), full);
    await w.done(updateEndpoint(w.first.system, id, { paused: false }, null));
    await w.advance(MINUTE_MS);
    assert.equal(w.net.received.length, 3);
  }));
