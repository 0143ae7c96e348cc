/** One event under an `Idempotency-Key`: one commit, and the same response from any instance in any store format. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type EventKey, type TenantId, ulidFrom } from "../../../lib/ids.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { IDEMPOTENCY_TTL_MS } from "../../../lib/store/ends.ts";
import { decodePointer, encodePointer } from "../../../lib/store/events/event_pointer.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Answer, type Api, refused, withApi } from "../../routes/api/support.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { migrateStore } from "../../support/migrations.ts";

const EVENT = { type: "order.paid", data: {} }, OF_ACME = { ...EVENT, tenant: "acme" };
const WAYS: [path: string, body: object][] = [
  ["/v1/events", OF_ACME],
  ["/v1/events", { ...OF_ACME, owner: "cart", event_id: "é😀" }],
  ["/v1/tenants/acme/owners/cart/events", EVENT],
];

interface Scene {
  /** Two instances on one store. */
  one: Api;
  two: Api;
  token: string;
  /** Of the first instance's store. */
  calls: Record<"reads" | "commits" | "conflicts", number>;
  send(api: Api, key: string, path?: string, body?: object): Promise<Answer>;
  rows(family: string): Promise<Deno.KvEntry<unknown>[]>;
}

const counting = (calls: Scene["calls"]) => (kv: Deno.Kv): Kv =>
  new Proxy(kv, {
    get(_, name: "get" | "getMany" | "list" | "atomic") {
      if (["get", "getMany", "list"].includes(name)) calls.reads++;
      if (name !== "atomic") return kv[name]?.bind(kv);
      return () => {
        const atomic = kv.atomic(), commit = atomic.commit.bind(atomic);
        atomic.commit = () =>
          commit().then((result) => (calls[result.ok ? "commits" : "conflicts"]++, result));
        return atomic;
      };
    },
  });

function test(name: string, body: (scene: Scene) => Promise<void>): void {
  const calls = { reads: 0, commits: 0, conflicts: 0 };
  Deno.test(
    name,
    withApi((one) =>
      withApi(async (two) => {
        const { secret: token } = await one.key();
        await one.call("PUT", "/v1/tenants/acme", { key: token, body: {} });
        for (const type of ["order.paid", "order.sent"]) {
          await one.call("PUT", `/v1/event-types/${type}`, {
            key: token,
            body: { schema: true, example: {} },
          });
        }
        await body({
          one,
          two,
          token,
          calls,
          send: (api, key, path = "/v1/events", body = OF_ACME) =>
            api.call("POST", path, { key: token, body, headers: { "idempotency-key": key } }),
          rows: (family) => Array.fromAsync(one.kv.list({ prefix: [family] })),
        });
      }, { wrap: () => one.kv, seed: 99 })(), { wrap: counting(calls) }),
  );
}

function assertReplays(again: Answer, first: Answer): void {
  assert.ok(first.status < 300 && !first.headers.has("idempotent-replayed"), first.text);
  assert.deepEqual([again.status, again.text, again.headers.get("idempotent-replayed")], [
    first.status,
    first.text,
    "true",
  ]);
}

test("idempotency: a new key costs an event no read, no commit of its own, and a row of 40 bytes", async ({ one, send, calls, rows }) => {
  await send(one, "fills the caches");
  await one.idle();
  Object.assign(calls, { reads: 0, commits: 0 });
  assert.equal((await send(one, "k")).status, 201);
  assert.deepEqual(calls, { reads: 0, commits: 1, conflicts: 0 });
  assert.deepEqual((await rows("req")).map(({ value }) => (value as Uint8Array).length), [40, 40]);
});

test("idempotency: a repeat gets the first response for 30 days, also when the event and its type are gone", async ({ one, two, send, rows }) => {
  const sendAll = (api: Api): Promise<Answer[]> =>
    Array.fromAsync(WAYS, (way, i) => send(api, `k${i}`, ...way));
  const firsts = await sendAll(one), types = await rows("event_type");
  for (const { key } of [...await rows("ev"), ...types]) await one.kv.delete(key);
  two.now += IDEMPOTENCY_TTL_MS - 1;
  (await sendAll(two)).forEach((again, i) => assertReplays(again, firsts[i]!));
  for (const { key, value } of types) await one.kv.set(key, value);
  one.now += IDEMPOTENCY_TTL_MS;
  const later = await send(one, "k0");
  assertReplays(await send(one, "k0"), later);
  assert.notEqual(later.body.event.id, firsts[0]!.body.event.id);
});

test("idempotency: the row of a tenant's own key leaves the tenant out, and the repeat still names it", async ({ one, send, rows }) => {
  const { tenant_id } = (await send(one, "k")).body,
    { secret: key } = await one.key({ level: "tenant", tenant_id });
  const request = { key, body: EVENT, headers: { "idempotency-key": "k" } };
  const first = await one.call("POST", "/v1/events", request);
  assertReplays(await one.call("POST", "/v1/events", request), first);
  assert.deepEqual((await rows("req")).map(({ value }) => (value as Uint8Array).length), [40, 24]);
});

test("idempotency: a duplicate event_id is replayed as a duplicate", async ({ one, two, send }) => {
  await send(one, "a", "/v1/events", { ...OF_ACME, event_id: "e" });
  const body = { ...OF_ACME, event_id: "e" },
    first = await send(one, "b", "/v1/events", body);
  assert.deepEqual([first.status, first.body.event.type], [200, "order.paid"]);
  assertReplays(await send(two, "b", "/v1/events", body), first);
});

test("idempotency: another body or route under a used key is a conflict, and a refusal uses no key", async ({ one, two, send, rows }) => {
  const unknown = { ...OF_ACME, type: "order.lost" },
    batch = ["/v1/events/batch", { events: [OF_ACME] }] as const;
  refused(await send(one, "k", "/v1/events", unknown), 400, "invalid_request");
  await send(one, "k");
  for (const body of [{ ...OF_ACME, data: 1 }, unknown]) {
    refused(await send(one, "k", "/v1/events", body), 409, "idempotency_conflict");
  }
  refused(await send(one, "k", ...batch), 409, "idempotency_conflict");
  await send(one, "batch", ...batch);
  refused(await send(two, "batch"), 409, "idempotency_conflict");
  assert.equal((await rows("ev")).length, 2);
});

test("idempotency: a late repeat does not create a deleted tenant again", async ({ one, two, token, send, rows }) => {
  const first = await send(one, "k");
  await one.call("DELETE", "/v1/tenants/acme", { key: token });
  assertReplays(await send(two, "k"), first);
  assert.deepEqual(await rows("tenant"), []);
});

test("idempotency: a stream of repeats fails one commit, and none of the new events beside them", async ({ one, send, calls, rows }) => {
  const first = await send(one, "old");
  for (let round = 0; round < 5; round++) {
    const keys = ["old", ...Array.from({ length: 20 }, (_, i) => `${round}-${i >> 1}`)];
    const [again, ...others] = await Promise.all(keys.map((key) => send(one, key)));
    assertReplays(again!, first);
    assert.ok(others.every(({ status }) => status === 201));
  }
  assert.deepEqual([calls.conflicts, (await rows("ev")).length], [1, 51]);
});

test("two instances create one event for a key", async ({ one, two, send, rows }) => {
  for (
    const [i, way] of [...WAYS, ["/v1/events/batch", { events: [OF_ACME] }] as [string, object]].entries()
  ) {
    const first = await send(one, `k${i}`, ...way);
    two.now += 2_000; // it no longer reads keys first
    assertReplays(await send(two, `k${i}`, ...way), first);
  }
  const racing = await Promise.all([one, two, one, two].map((api) => send(api, "race")));
  assert.equal(new Set(racing.map(({ text }) => text)).size, 1);
  assert.equal((await rows("ev")).length, 5);
});

/** Sends an event under the key `k`, and rewrites the key's row as format 7 stored it. */
async function sendInFormat7({ one, send, rows }: Pick<Scene, "one" | "send" | "rows">): Promise<Answer> {
  const first = await send(one, "k"), [row] = await rows("req"), [caller] = await rows("key_id");
  await one.kv.atomic().delete(row!.key).set(["idem", caller!.key[1]!, "platform", "k"], {
    fingerprint: decodePointer(row!.value as Uint8Array).fingerprint,
    response: { status: first.status, body: first.text },
    started_at: one.now,
    expires_at: one.now + IDEMPOTENCY_TTL_MS,
  }).set(storeKeys.schema(), { version: 10, job_shards: 1 }).commit();
  return first;
}

test("migration: a key of format 7 moves, and is found until it ends", async ({ one, two, send, rows }) => {
  const first = await sendInFormat7({ one, send, rows });
  await migrateStore(one.kv, { now: () => one.now });
  assert.deepEqual(await rows("idem"), []);
  two.now += 29 * DAY_MS;
  assertReplays(await send(two, "k"), first);
});

test("migration: a key of format 7 that has ended does not replace its next use", async ({ one, send, rows }) => {
  await sendInFormat7({ one, send, rows });
  one.now += IDEMPOTENCY_TTL_MS;
  const next = await send(one, "k");
  await migrateStore(one.kv, { now: () => one.now });
  assertReplays(await send(one, "k"), next);
});

test("U1: the lease of a release that died is taken over at once, and its committed event is reported", async ({ one, two, send, rows }) => {
  const first = await sendInFormat7({ one, send, rows });
  await migrateStore(one.kv, { now: () => one.now });
  const { key, value } = (await rows("req"))[0]!;
  const lease = { ...value as object, response: null }, { tenant_id: tenant, event } = first.body;
  await one.kv.set(key, { ...lease, ran: { result: [{ tenant, ...event, duplicate: false }] } });
  assert.equal((await send(two, "k")).text, first.text);
  assert.equal((await rows("ev")).length, 1);
  await one.kv.set(key, lease);
  const taken = await send(two, "k");
  assertReplays(await send(one, "k"), taken);
});

Deno.test("idempotency: an event's pointer is read as it was written", async () => {
  const ulid = fc.tuple(
    fc.integer({ min: 0, max: 2 ** 48 - 1 }),
    fc.uint8Array({ minLength: 10, maxLength: 10 }),
  )
    .map(([time, random]) => ulidFrom(time, random));
  const pointers = fc.record({
    fingerprint: fc.stringMatching(/^[0-9a-f]{16}$/),
    event: ulid.map((key) => key as EventKey),
    tenant: fc.option(ulid.map((key) => `ten_${key}` as TenantId)),
    sequence: fc.maxSafeNat(),
  });
  await fc.assert(
    fc.property(
      pointers,
      (pointer) => assert.deepEqual(decodePointer(encodePointer(pointer)), { ...pointer }),
    ),
    { seed: 1 },
  );
});
