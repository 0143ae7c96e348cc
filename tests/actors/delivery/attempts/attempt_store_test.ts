/** How an endpoint's attempts are stored and read back. Several first attempts may share one row, a block. */
import assert from "node:assert/strict";
import {
  attemptsIn,
  attemptWrite,
  eventsOfRow,
  readAttempts,
} from "../../../../actors/delivery/attempts/attempt_store.ts";
import { firstWrites, markOf, readFirsts } from "../../../../actors/delivery/attempts/first_attempts.ts";
import { MAX_FIRST_LAG_MS, readStates } from "../../../../actors/delivery/attempts/delivery_state.ts";
import { lateWrites } from "../../../../actors/delivery/attempts/late_writes.ts";
import type { Range } from "../../../../lib/store/events/blocks.ts";
import { writeAll } from "../../../../lib/store/commit/commit_batch.ts";
import { MAX_VALUE_BYTES, type Write } from "../../../../lib/store/kv.ts";
import {
  attemptKeys,
  type AttemptRow,
  type StoredAttempt,
  storedAttempt,
} from "../../../../lib/store/rows/attempts.ts";
import type { AttemptId, EventId, EventKey, TenantId } from "../../../../lib/ids.ts";
import { ENDPOINT, firstOf, START, ulidAt } from "./attempts.ts";
import { fc } from "../../../support/runs.ts";
import { openMemoryStore } from "../../../support/memory_store.ts";
import { sized } from "../../../support/sizes.ts";

async function write(kv: Deno.Kv, writes: Write[]): Promise<void> {
  const commit = kv.atomic();
  writeAll(commit, writes);
  assert.ok((await commit.commit()).ok);
}

/**
 * Attempts within 200 ms, each recorded by one of six commits. First ones have the id that their event
 * gives. Retries have rows of their own.
 */
const drawn = fc.array(
  fc.record({
    ms: fc.integer({ min: 0, max: 199 }),
    commit: fc.integer({ min: 0, max: 5 }),
    lag: fc.integer({ min: 0, max: MAX_FIRST_LAG_MS }),
    retry: fc.boolean(),
    event_id: fc.constantFrom(null, `evt_${ulidAt(5, 5)}` as EventId),
    event_type: fc.constantFrom("order.paid", "order.sent"),
    tenant_id: fc.constantFrom(null, "ten_A" as TenantId, "ten_B" as TenantId),
    http_status: fc.constantFrom(200, 204),
    duration_ms: fc.nat(15_000),
  }),
  { maxLength: 60 },
).map((all) =>
  all.map(({ ms, commit, lag, retry, event_id, ...rest }, n) => {
    const event = ulidAt(ms, n) as EventKey, created_at = START + ms + lag;
    const row = firstOf(event, { ...rest, created_at, ...event_id !== null && { event_id } });
    const id = `dlv_${ulidAt(ms, 1_000 + n)}` as AttemptId;
    return { commit, retry, row: retry ? { ...row, id, attempt: 2, status: "failed" as const } : row };
  })
);
const bound = fc.option(
  fc.record({ ms: fc.integer({ min: -40, max: 240 }), n: fc.nat(60), behind: fc.boolean() })
    .map(({ ms, n, behind }) => `dlv_${ulidAt(ms, n)}${behind ? "0" : ""}`),
  { nil: undefined },
);

Deno.test("D1: attempts are listed once, in order, as they were recorded, in any range and both directions", async () => {
  await fc.assert(
    fc.property(drawn, bound, bound, fc.boolean(), async (attempts, from, to, reverse) => {
      using kv = await openMemoryStore();
      for (let n = 0; n <= 5; n++) {
        const mine = attempts.filter(({ commit }) => commit === n);
        const of = (retry: boolean) => mine.filter((one) => one.retry === retry).map(({ row }) => row);
        const retries = of(true).map((row) => attemptWrite(ENDPOINT, row));
        await write(kv, [...firstWrites(ENDPOINT, of(false)), ...retries]);
      }
      const kept = new Set<EventKey>();
      for await (
        const { key, value } of kv.list<StoredAttempt>({ prefix: attemptKeys.attemptsOf(ENDPOINT) })
      ) {
        assert.ok(storedAttempt.safeParse(value).success);
        for (const event of eventsOfRow(ENDPOINT, key[2] as string, value)) kept.add(event);
      }
      assert.deepEqual(kept, new Set(attempts.map(({ row }) => row.event)));
      const rows = attempts.map(({ row }) => row).sort((a, b) => a.id < b.id ? -1 : 1);
      const range: Range = { from, to, reverse };
      const wanted = rows.filter(({ id }) =>
        (from === undefined || id >= from) && (to === undefined || id < to)
      );
      assert.deepEqual(
        await Array.fromAsync(attemptsIn(kv, ENDPOINT, range)),
        reverse ? wanted.toReversed() : wanted,
      );
      const missing = `dlv_${ulidAt(7, 2_000)}` as AttemptId;
      const found = await readAttempts(kv, ENDPOINT, [...rows.map(({ id }) => id), missing]);
      assert.deepEqual(found, [...rows, null]);
      const told = await readFirsts(kv, ENDPOINT, rows.map(({ event }) => event));
      const firsts = attempts.filter(({ retry }) => !retry).map(({ row }) => [row.event, row.id] as const);
      assert.deepEqual(told.ids, new Map(firsts));
    }),
    { numRuns: sized(20, 60) },
  );
});

Deno.test("D1: first attempts and the marks of their buckets are found among many other attempts", async () => {
  using kv = await openMemoryStore();
  const events = [0, 1, 2, 4_000, 4_001, 90_000].map((ms, n) => ulidAt(ms, n) as EventKey);
  await write(kv, firstWrites(ENDPOINT, events.map((event) => firstOf(event))));
  for (let i = 0; i < 400; i++) {
    const row = firstOf(ulidAt(10 * i, 500) as EventKey, { id: `dlv_${ulidAt(10 * i, 600)}` as AttemptId });
    await write(kv, [attemptWrite(ENDPOINT, row)]);
  }
  const untried = ulidAt(3, 100) as EventKey;
  const { ids, marks } = await readFirsts(kv, ENDPOINT, [...events, untried]);
  assert.deepEqual([...ids.keys()].sort(), events);
  const stamps = [events[0]!, events[3]!].map((event) => marks.get(markOf(event)));
  assert.ok(stamps.every((stamp) => stamp !== undefined), "two blocks, each with its mark");
  assert.equal(marks.get(markOf(untried)), stamps[0]);
  assert.equal(marks.size, 2, "one that is alone has a row of its own, and no mark");
  await write(
    kv,
    firstWrites(ENDPOINT, [5, 6].map((n) => firstOf(ulidAt(n, n) as EventKey))),
  );
  const again = await readFirsts(kv, ENDPOINT, [untried]);
  assert.notEqual(again.marks.get(markOf(untried)), stamps[0], "who looked before can tell that more came");
});

Deno.test("D1: late first attempts are listed as they were recorded, and are the state of their deliveries", async () => {
  await fc.assert(
    fc.property(drawn, async (attempts) => {
      using kv = await openMemoryStore();
      const late = attempts.map(({ commit, row }, n) => {
        const ms = 10_000 + row.duration_ms % 100, id = `dlv_${ulidAt(ms, n)}` as AttemptId;
        const first: AttemptRow = { ...row, id, created_at: START + ms, attempt: 1, status: "succeeded" };
        return { commit, row: n % 3 === 0 ? { ...first, body: "data" as const } : first };
      });
      for (const some of Map.groupBy(late, ({ commit }) => commit).values()) {
        await write(kv, lateWrites(ENDPOINT, some.map(({ row }) => row)));
      }
      const rows = late.map(({ row }) => row).sort((a, b) => a.id < b.id ? -1 : 1);
      assert.deepEqual(await Array.fromAsync(attemptsIn(kv, ENDPOINT)), rows);
      const states = await readStates(kv, ENDPOINT, rows.map(({ event }) => event));
      assert.deepEqual(
        states.map(({ row }) => [row?.succeeded, row?.ids]),
        rows.map(({ id }) => [true, [id]]),
      );
    }),
    { numRuns: sized(15, 40) },
  );
});

Deno.test("blocks: each fits a value, however different its attempts are", async () => {
  using kv = await openMemoryStore();
  const rows = Array.from({ length: 250 }, (_, n) =>
    firstOf(ulidAt(n % 32, n) as EventKey, {
      event_type: `${"é".repeat(120)}.${n}`,
      event_id: `evt_${ulidAt(9, n)}` as EventId,
      tenant_id: `ten_${ulidAt(9, n)}` as TenantId,
    }));
  const writes = firstWrites(ENDPOINT, rows);
  assert.ok(writes.length > 2 && writes.length < 10, `${writes.length} rows`);
  for (const one of writes) {
    if (one.op === "set" && typeof one.value === "string") assert.ok(2 * one.value.length < MAX_VALUE_BYTES);
  }
  await write(kv, writes);
  const newest = await Array.fromAsync(attemptsIn(kv, ENDPOINT, { reverse: true }));
  assert.deepEqual(newest.map(({ id }) => id), rows.map(({ id }) => id).sort().reverse());
  const told = await readFirsts(kv, ENDPOINT, rows.map(({ event }) => event));
  assert.equal(told.ids.size, 250);
});
