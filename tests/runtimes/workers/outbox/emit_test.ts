/** `emit`: what it refuses at once, and that the service accepts what it lets through. */
import assert from "node:assert/strict";
import { Outbox } from "../../../../clients/js/durable_object.js";
import { MAX_BODY_BYTES } from "../../../../lib/limits.ts";
import type { Json } from "../../../routes/api/support.ts";
import { range, TENANT, TYPE, withRig } from "./support/rig.ts";
import { fullSizeTest } from "../../../support/sizes.ts";

const nested = (levels: number): unknown => range(levels).reduce<unknown>((inner) => [inner], 1);
/** With its quotes and the type, it is as much as an event may have. */
/** Without an owner. One of 256 bytes leaves 251 fewer. */
const LARGEST_TEXT = "x".repeat(524_070 - TYPE.length - 2);

Deno.test(
  "O1: a rollback leaves no event, table or alarm, and the next commit is sent",
  withRig(async (rig) => {
    assert.throws(() =>
      rig.storage.transactionSync(() => {
        rig.emit("a", "undone");
        throw new Error("undo");
      }), /undo/);
    assert.deepEqual([rig.storage.dump(), rig.storage.alarm], [{}, null]);
    const id = rig.emit("a", "committed");
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.storage.alarm], [["committed"], null]);
    assert.equal(rig.requests[0]!.events[0].event_id, id);
  }),
);

Deno.test(
  "outbox: an invalid event throws at once, and writes nothing",
  withRig(async ({ outbox, storage }) => {
    const cases: [args: [Json, Json, Json, Json?], reason: RegExp][] = [
      [[42, TYPE, {}], /"tenant" is not valid/],
      [["ten_1", TYPE, {}], /"tenant" is not valid/],
      [["a\n", TYPE, {}], /"tenant" is not valid/],
      [[TENANT, "order paid", {}], /type is not valid/],
      [[TENANT, undefined, {}], /type is not valid/],
      [[TENANT, "..", {}], /type is not valid/],
      [[TENANT, TYPE, undefined], /data is undefined/],
      [[TENANT, TYPE, Promise.resolve({})], /data is a promise/],
      [[TENANT, TYPE, { n: NaN }], /n is NaN/],
      [[TENANT, TYPE, { n: 1n }], /n is a bigint/],
      [[TENANT, TYPE, { "\ud83d": 1 }], /surrogate/],
      [[TENANT, TYPE, nested(62)], /deeper than 61/],
      [[TENANT, TYPE, `${LARGEST_TEXT.slice(1)}é`], /524061 bytes, and 524060 are allowed/],
      [[TENANT, TYPE, {}, 1001], /options are not an object/],
      [[TENANT, TYPE, {}, { owner: "" }], /"owner" is not valid/],
      [[TENANT, TYPE, {}, { owner: "é".repeat(129) }], /"owner" is not valid/],
      [[TENANT, TYPE, {}, { owner: "\ud83d" }], /"owner" is not valid/],
      [[TENANT, TYPE, {}, { event_id: "a\tb" }], /"event_id" is not valid/],
      [[TENANT, TYPE, {}, { eventId: "a" }], /"eventId" is not an option/],
      [[TENANT, TYPE, {}, { channels: ["a b"] }], /"channels" is not valid/],
      [[TENANT, TYPE, {}, { channels: range(11).map(String) }], /"channels" is not valid/],
      [[TENANT, TYPE, {}, { headers: { Host: "a" } }], /headers.Host is reserved/],
      [[TENANT, TYPE, {}, { versions: { v1: Promise.resolve({}) } }], /v1 is a promise/],
      [[TENANT, TYPE, {}, { versions: { v1: nested(61) } }], /deeper than 61/],
      [[TENANT, TYPE, LARGEST_TEXT, { versions: { v1: 1 } }], /bytes with its headers and versions/],
    ];
    for (const [args, message] of cases) {
      assert.throws(() => outbox.emit(...args), { name: "TypeError", message });
    }
    assert.deepEqual([storage.dump(), storage.alarm], [{}, null]);
    assert.throws(() => new Outbox({ storage } as Json, "pmk_x", { url: "http://a" }), /needs ctx\.storage/);
    assert.throws(() => new Outbox(storage, undefined, { url: "http://a" }), /without an API key/);
  }),
);

fullSizeTest(
  "outbox: the service accepts events at each limit of emit, in requests within its own",
  withRig(async (rig) => {
    const longest = "é".repeat(128), channels = range(10).map((n) => `${n}`.repeat(128));
    const largest = LARGEST_TEXT.slice(251);
    const all = [nested(61), largest, largest, "é".repeat(200_000), "é".repeat(200_000), null];
    for (const data of all) rig.outbox.emit(longest, TYPE, data, { owner: longest, channels });
    for (const n of range(1_001)) rig.emit("a", n);
    await rig.advance(10);
    assert.deepEqual(rig.logged, []);
    assert.deepEqual(rig.accepted, [...all, ...range(1_001)]);
    assert.ok(rig.requests.every(({ bytes }) => bytes <= MAX_BODY_BYTES));
  }),
);

Deno.test(
  "outbox: an event_id of the application's own is accepted once",
  withRig(async (rig) => {
    for (const _ of range(2)) rig.outbox.emit(TENANT, TYPE, 0, { owner: "a", event_id: "paid-1" });
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.outbox.status().pending], [[0], 0]);
  }),
);

Deno.test(
  "outbox: an event's id is a UUIDv7, so the service stores it near others of its time",
  withRig(async ({ outbox }) => {
    const before = Date.now(), id = outbox.emit(TENANT, TYPE, 0);
    assert.match(id, /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    const time = parseInt(id.replace("-", "").slice(0, 12), 16);
    assert.ok(before <= time && time <= Date.now(), id);
  }),
);

Deno.test(
  "outbox: deleteAll refuses to lose an event, and then leaves nothing",
  withRig(async (rig) => {
    rig.emit("a", "last");
    await assert.rejects(rig.outbox.deleteAll(), /still has events \(1\)/);
    rig.handler = () => rig.outbox.deleteAll();
    rig.outbox.setAlarm(rig.api.now + 1_000);
    await rig.advance(1_000);
    assert.deepEqual([rig.outbox.status().pending, rig.outbox.parked().data], [0, []]);
    assert.deepEqual([rig.accepted, rig.storage.dump(), rig.storage.alarm], [["last"], {}, null]);
  }),
);

Deno.test(
  "O4: an event in a position that was reused during a request is neither deleted nor a duplicate",
  withRig(async (rig) => {
    rig.emit("a", "before");
    rig.network = async (_, forward) => {
      rig.network = null;
      await rig.storage.deleteAll();
      rig.emit("a", "after");
      return await forward();
    };
    await rig.advance(10);
    assert.deepEqual(rig.accepted, ["before", "after"]);
  }),
);

Deno.test(
  "outbox: an event with an unknown version is parked, and keeps its headers and priority when that is corrected",
  withRig(async (rig) => {
    const { api, key, outbox } = rig, headers = { "X-Shop": "7" };
    await api.call("PUT", "/v1/payload-versions", { key, body: { versions: ["v1", "v2"] } });
    const id = outbox.emit(TENANT, TYPE, 1, { headers, versions: { v0: 0 }, priority: "low" });
    assert.throws(
      () => outbox.emit(TENANT, TYPE, 1, { priority: "high" as never }),
      /"priority" is not valid/,
    );
    await rig.advance(1);
    assert.match(outbox.parked().data[0]!.error.message, /versions.v0/);
    outbox.retry(id, { versions: { v1: new Set([0]), v2: nested(60) } });
    await rig.advance(1);
    const sent = rig.requests.at(-1)!.events[0];
    assert.equal(sent.priority, "low");
    assert.deepEqual([rig.accepted, sent.headers, sent.versions], [[1], headers, {
      v1: [0],
      v2: nested(60),
    }]);
  }),
);
