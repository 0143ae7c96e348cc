/** An event that the service refuses is parked, and holds up only its own owner. */
import assert from "node:assert/strict";
import type { Json } from "../../../routes/api/support.ts";
import { range, TENANT, TYPE, UNKNOWN_TYPE, withRig } from "./support/rig.ts";
import { fullSizeTest } from "../../../support/sizes.ts";

fullSizeTest(
  "outbox: over a thousand events behind a parked one starve no other owner, and follow it in order",
  withRig(async (rig) => {
    const id = rig.emit("a", "refused", UNKNOWN_TYPE);
    for (const n of range(1_100)) rig.emit("a", n);
    rig.emit("b", "other owner");
    rig.outbox.emit("customer_43", TYPE, "other tenant", { owner: "a" });
    await rig.advance(1);
    assert.deepEqual(rig.accepted.splice(0), ["other owner", "other tenant"]);
    const [parked] = rig.outbox.parked().data;
    assert.deepEqual([parked!.id, parked!.held, parked!.event.data], [id, 1_100, "refused"]);
    assert.match(parked!.error.message, /order\.shipped/);

    rig.requests.length = 0;
    rig.restart();
    rig.emit("a", 1_100);
    await rig.advance(30_000);
    assert.ok(rig.requests.length > 1 && rig.requests.every(({ events }) => events.length === 1));
    const { pending, parked: count, error } = rig.outbox.status();
    assert.deepEqual([rig.accepted, pending, count, error, rig.logged.length], [[], 1_102, 1, null, 1]);

    await rig.register(UNKNOWN_TYPE);
    await rig.advance(60_000);
    assert.deepEqual([rig.accepted, rig.storage.alarm], [["refused", ...range(1_101)], null]);
  }),
);

Deno.test(
  "outbox: a parked event without an owner holds up nothing",
  withRig(async (rig) => {
    rig.emit(undefined, "refused", UNKNOWN_TYPE);
    await rig.advance(1);
    rig.emit(undefined, "next");
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.outbox.status().parked], [["next"], 1]);
  }),
);

Deno.test(
  "outbox: a parked event is retried each minute for an hour, and later each hour",
  withRig(async (rig) => {
    rig.emit("a", 0, UNKNOWN_TYPE);
    await rig.advance(1);
    const parkedAt = rig.api.now, waits = [rig.storage.alarm! - parkedAt];
    for (const minutes of [10, 60, 600, 100_000]) {
      rig.api.now = parkedAt + minutes * 60_000;
      await rig.fireAlarm();
      waits.push(rig.storage.alarm! - rig.api.now);
    }
    assert.deepEqual(waits, [5_000, 60_000, 60_000, 600_000, 3_600_000]);
  }),
);

Deno.test(
  "outbox: a corrected event keeps its place, and discarding one releases those behind it",
  withRig(async (rig) => {
    const first = rig.emit("a", "wrong", UNKNOWN_TYPE), behind = rig.emit("a", "behind");
    const second = rig.emit("a", "never", UNKNOWN_TYPE);
    rig.emit("a", "last");
    await rig.advance(1);
    assert.throws(() => rig.outbox.retry(first, { type: "a b" }), /type is not valid/);
    assert.throws(() => rig.outbox.retry(first, { owner: "b" } as Json), /Cannot change "owner"/);
    assert.throws(() => rig.outbox.discard(undefined as Json), /id is not a string/);
    assert.deepEqual([rig.outbox.retry(behind), rig.outbox.discard("unknown")], [false, false]);

    assert.ok(rig.outbox.retry(first, { type: TYPE, data: "corrected" }));
    await rig.advance(1);
    assert.deepEqual(rig.accepted.splice(0), ["corrected", "behind"]);
    assert.deepEqual(rig.outbox.parked().data.map(({ id }) => id), [second]);
    assert.ok(rig.outbox.discard(second));
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.storage.alarm], [["last"], null]);
  }),
);

Deno.test(
  "outbox: discarding an event while the service refuses it strands no later one",
  withRig(async (rig) => {
    const id = rig.emit("a", "refused", UNKNOWN_TYPE);
    rig.emit("a", "behind");
    rig.network = (_, forward) => (rig.outbox.discard(id), forward());
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.outbox.status().pending], [["behind"], 0]);
  }),
);

Deno.test(
  "outbox: parked events are listed in pages bounded by count and bytes, and retried together",
  withRig(async (rig) => {
    const ids = range(10).map((n) => rig.emit(`owner-${n}`, "x".repeat(500_000), UNKNOWN_TYPE));
    await rig.advance(10);
    const pagesOf = (limit: number, cursor?: string): string[][] => {
      const { data, next_cursor } = rig.outbox.parked({ limit, cursor });
      return [data.map(({ id }) => id), ...next_cursor === null ? [] : pagesOf(limit, next_cursor)];
    };
    assert.deepEqual(pagesOf(5), [ids.slice(0, 5), ids.slice(5)]);
    assert.deepEqual(pagesOf(100), [ids.slice(0, 8), ids.slice(8)]);
    assert.throws(() => pagesOf(0), /limit is not valid/);
    assert.throws(() => pagesOf(1, "x"), /cursor is not valid/);
    await rig.register(UNKNOWN_TYPE);
    rig.outbox.retryAll();
    await rig.advance(10);
    assert.equal(rig.accepted.length, 10);
  }),
);

Deno.test(
  "outbox: an event that names a deleted tenant by its ten_ id is dropped",
  withRig(async (rig) => {
    const { api, key } = rig, tenant = await api.tenant(key, "gone");
    const deleted = await api.call("DELETE", `/v1/tenants/${tenant}`, { key });
    assert.ok(deleted.status < 300, deleted.text);
    const id = rig.outbox.emit(tenant, TYPE, "dropped", { owner: "a" });
    rig.outbox.emit(TENANT, TYPE, "kept", { owner: "a" });
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.outbox.status().pending], [["kept"], 0]);
    assert.match(rig.logged.join(), new RegExp(`dropped event ${id}`));
  }),
);

Deno.test(
  "outbox: an event under a used event_id is parked, and holds up nothing",
  withRig(async (rig) => {
    for (const data of ["first", "second"]) {
      rig.outbox.emit(TENANT, TYPE, data, { owner: "a", event_id: "paid" });
    }
    rig.emit("a", "same batch");
    await rig.advance(1);
    rig.emit("a", "later");
    await rig.advance(1);
    assert.deepEqual(rig.accepted, ["first", "same batch", "later"]);
    const [parked] = rig.outbox.parked().data;
    assert.deepEqual([parked!.error.code, parked!.event.data, parked!.held], [
      "event_id_conflict",
      "second",
      0,
    ]);
    rig.outbox.retry(parked!.id, { event_id: "paid-2" });
    await rig.advance(1);
    assert.deepEqual([rig.accepted.at(-1), rig.outbox.status().pending], ["second", 0]);
  }),
);
