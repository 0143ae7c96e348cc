/** Compressed payloads: exact bytes (O3), the space they take in a file, and what earlier releases can still read. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { buildEnvelope } from "../../../../lib/events/envelope.ts";
import { type EventKey, idOfKey, type TenantId, ulidFrom } from "../../../../lib/ids.ts";
import { writeAll } from "../../../../lib/store/commit/commit_batch.ts";
import { makeCommitter } from "../../../../lib/store/commit/committer.ts";
import { encodeEvent, eventRowOf } from "../../../../lib/store/events/event_row.ts";
import { eventWrites, loadEvents, type StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { erasePayloads } from "../../../../lib/store/events/payload/erase_payload.ts";
import { type Kv, MAX_CHUNK_BYTES } from "../../../../lib/store/kv.ts";
import { noise, storedText } from "../../../support/payloads.ts";
import { fc } from "../../../support/runs.ts";

const tenant = "ten_01JD0000000000000000000002" as TenantId;

function eventOf(data: unknown, n: number = 0): StoredEvent & { body: Uint8Array } {
  const at = 1_790_812_800_123 + n, key = ulidFrom(at, new Uint8Array(10)) as EventKey;
  const head = { id: idOfKey(key), type: "order.paid", tenant, identity: null };
  const body = buildEnvelope({ ...head, occurredAt: at, owner: "cart-1", sequence: 7, data });
  return { ...head, key, at, partner: null, about: null, kind: "custom", owner: "cart-1", seq: 7, body };
}

async function store(kv: Kv, count: number, data: unknown): Promise<Map<EventKey, StoredEvent>> {
  const events = Array.from({ length: count }, (_, n) => eventOf(data, n));
  for (let i = 0; i < count; i += 50) {
    const commit = kv.atomic();
    writeAll(commit, events.slice(i, i + 50).flatMap((event) => eventWrites(event, {}, "paged", true)));
    await commit.commit();
  }
  return new Map(events.map((event) => [event.key, event]));
}

Deno.test("O3: a payload of any size reads back exactly in each layout, and counts its uncompressed bytes", async () => {
  const cases = fc.record({
    chars: fc.oneof(fc.nat(1_500), fc.nat(12_000), fc.integer({ min: 59_000, max: 200_000 })),
    layout: fc.constantFrom("compressed" as const, "paged" as const),
    owner: fc.nat(1_200).map((length) => "o".repeat(length)),
    // With another sequence than the envelope's, the head is stored too.
    seq: fc.constantFrom(7, 8),
  });
  await fc.assert(fc.property(cases, ({ chars, layout, owner, seq }) => {
    const event = { ...eventOf(["é😀", noise(chars)]), owner, seq };
    const { value, chunks } = encodeEvent(event.key, event, layout), row = eventRowOf(event.key, value)!;
    assert.deepEqual([row.owner, row.chunks, row.bodyBytes], [owner, chunks.length, event.body.length]);
    assert.equal(
      Buffer.compare(chunks.length === 0 ? row.body as Uint8Array : row.join(chunks), event.body),
      0,
    );
    assert.ok(chunks.every((chunk) => chunk.buffer.byteLength <= MAX_CHUNK_BYTES));
    if (layout === "compressed") assert.equal(chunks.length > 0, event.body.length > MAX_CHUNK_BYTES);
  }));
});

Deno.test("O3: a compressed row that format 8 wrote stays readable, and a truncated one is refused", () => {
  const { key, body } = eventOf("ab".repeat(300));
  const stored = Uint8Array.fromHex(
    "0304030130314a4430303030303030303030303030303030303030303032146f726465722e706169640c636172742d3107" +
      "0003ae0628b52ffd605a015d00002022616222010053aadc10",
  );
  const withoutOwner = new TextDecoder().decode(body).replace('"owner":"cart-1",', "");
  assert.deepEqual(eventRowOf(key, stored)!.body, new TextEncoder().encode(withoutOwner));
  assert.throws(() => eventRowOf(key, stored.slice(0, -2))!.body);
});

Deno.test("a payload that is just over a page of a file does not take another page", async () => {
  const folder = await Deno.makeTempDir(), count = 200;
  try {
    for (const chars of [1_100, 1_300, 2_000, 3_000, 6_800]) {
      using kv = await Deno.openKv(`${folder}/${chars}`);
      await store(kv, count, noise(chars));
      using file = new DatabaseSync(`${folder}/${chars}`, { readOnly: true });
      const bytes = 4_096 * Number(file.prepare("pragma page_count").get()!.page_count) / count;
      assert.ok(bytes < chars + 500, `${chars} characters take ${bytes} bytes`);
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("L1: the chunks of small events are read together, and megabytes are not expanded at once", async () => {
  for (const [data, expected] of [[noise(1_500), 6], ["x".repeat(55_000), 3]] as const) {
    using kv = await Deno.openKv(":memory:");
    const events = await store(kv, 60, data);
    let reads = 0;
    const counting: Pick<Kv, "list" | "get" | "getMany"> = {
      list: (...range) => (kv as Kv).list(...range),
      get: (key) => (reads++, kv.get(key)),
      getMany: (keys) => (reads++, (kv as Kv).getMany(keys)),
    };
    assert.deepEqual(await loadEvents(counting as Kv, [...events.keys()]), events);
    assert.equal(reads, expected);
  }
});

Deno.test("erasure leaves nothing of a compressed payload, in its row or in a chunk", async () => {
  for (const [chars, rows] of [[800, 1], [3_000, 3], [100_000, 3]] as const) {
    using kv = await Deno.openKv(":memory:");
    const events = await store(kv, 1, noise(chars));
    const values = () => Array.fromAsync(kv.list<Uint8Array>({ prefix: [] }), ({ value }) => value);
    assert.equal((await values()).length, rows);
    await erasePayloads({ kv, committer: makeCommitter(kv, { maxInFlight: 1 }) }, tenant, [...events.keys()]);
    assert.deepEqual((await values()).map((value) => storedText(value).slice(-7)), ["cart-1\x07"]);
  }
});
