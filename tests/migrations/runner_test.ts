/** The runner: it may die anywhere, run several times at once, and meet other writers. */
import assert from "node:assert/strict";
import { encodeEventRow, eventRowOf } from "../../lib/store/events/event_row.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { NO_VERSION, storeKeys } from "../../lib/store/rows/store.ts";
import { StoreInTransferError } from "../../lib/store/versions/schema.ts";
import { MIGRATIONS } from "../../migrations/all.ts";
import { EVENTS_PER_STEP } from "../../migrations/format_2/pack_events.ts";
import { requireMigrated } from "../../migrations/runner.ts";
import { openMemoryStore } from "../support/memory_store.ts";
import { migrateSteps, migrateStore } from "../support/migrations.ts";
import { dump, load } from "../support/snapshots/dump.ts";
import { readSnapshot } from "../support/snapshots/opened.ts";
import { watch } from "../support/watched_kv.ts";
import { oldRowsIn, writeOldBacklog } from "./support/old_rows.ts";

const { rows, facts } = await readSnapshot("0.1.0"), now = () => facts.now + 60_000;
const BACKLOG = { tenant: "ten_1", endpoint: "whk_1", count: 3 * EVENTS_PER_STEP, due: 0 };

/** Migrates the first release's snapshot. @returns its rows without the wake-ups, whose ids are random */
async function resultOf(migrate: (kv: Deno.Kv) => Promise<unknown>): Promise<string[]> {
  using kv = await openMemoryStore();
  await load(kv, rows);
  await migrate(kv);
  return (await dump(kv)).split("\n").filter((line) => !line.startsWith('{"key":["job_wake"'));
}

const eventsIn = (kv: Deno.Kv) => Array.fromAsync(kv.list({ prefix: eventKeys.events() }));

const erase = (kv: Deno.Kv, { key, value }): Promise<unknown> =>
  kv.set(key, encodeEventRow(key[1], { ...value, body: null }));

Deno.test("migration: a process that dies before any of its commits leaves what the next one finishes", async () => {
  const expected = await resultOf((kv) => migrateStore(kv, { now }));
  for (let allowed = 0, hasDied = true; hasDied; allowed++) {
    const found = await resultOf(async (store) => {
      const kv = watch(store);
      let commits = 0;
      kv.beforeCommit = async () => assert.ok(commits++ < allowed);
      hasDied = await migrateStore(kv, { now }).then(() => false, () => true);
      await migrateStore(store, { now });
    });
    assert.deepEqual(found, expected, `after ${allowed} commits`);
    assert.ok(hasDied || allowed > MIGRATIONS.length);
  }
});

Deno.test("migration: processes that start together each end with the result of one", async () => {
  const together = await resultOf((kv) =>
    Promise.all([1, 2, 3].map(async () => {
      await migrateStore(kv, { now });
      assert.deepEqual(await oldRowsIn(kv), []);
    }))
  );
  assert.deepEqual(together, await resultOf((kv) => migrateStore(kv, { now })));
});

Deno.test("migration: an erasure between the read and the commit is not undone", async () => {
  using store = await openMemoryStore();
  await writeOldBacklog(store, { ...BACKLOG, count: 1 });
  const kv = watch(store), [event] = await eventsIn(store);
  kv.beforeCommit = async (keys) => {
    if (!keys.some(([family]) => family === "ev")) return;
    kv.beforeCommit = null;
    await erase(store, event);
  };
  await migrateStore(kv);
  assert.ok(eventRowOf(event.key[1], (await store.get(event.key)).value).erased);
});

Deno.test("migration: old events are found behind erased and later ones", async () => {
  using kv = await openMemoryStore();
  await writeOldBacklog(kv, { ...BACKLOG, count: 4 * EVENTS_PER_STEP });
  const events = await eventsIn(kv);
  for (const event of events.slice(0, EVENTS_PER_STEP)) await erase(kv, event);
  for (const { key, value } of events.slice(EVENTS_PER_STEP, -1)) {
    await kv.set(key, encodeEventRow(key[1], value));
  }
  await migrateStore(kv);
  assert.deepEqual(await oldRowsIn(kv), []);
});

Deno.test("migration: a store of a recent release is not scanned, and a migrated one is not written", async () => {
  using store = await openMemoryStore();
  await writeOldBacklog(store, BACKLOG);
  await migrateStore(store);
  await store.delete(storeKeys.migrations()); // What is left is a raised store with all flags of the previous release.
  await migrateStore(store, { progressed: ({ name }) => assert.equal(name, "event_rows") });

  await store.delete(storeKeys.migrations());
  const { raised_at: _, ...neverRaised } = (await store.get(storeKeys.schema())).value;
  await store.set(storeKeys.schema(), neverRaised);
  await migrateStore(store, { progressed: ({ name }) => assert.fail(`${name} has read a page`) });

  await store.set(storeKeys.schema(), { version: 10, job_shards: 1, raised_at: 0 }); // The progress is not in this row.
  const kv = watch(store);
  await migrateStore(kv);
  assert.deepEqual([kv.reads, kv.commits], [2, 0]);
});

Deno.test("migration: no row moves once the store is frozen for an export", async () => {
  using store = await openMemoryStore();
  await writeOldBacklog(store, BACKLOG);
  await migrateSteps(store, "job_queues", 1);
  const kv = watch(store), schema = (await store.get(storeKeys.schema())).value;
  let frozen = "";
  kv.beforeCommit = async () => {
    kv.beforeCommit = null;
    await store.set(storeKeys.schema(), {
      version: NO_VERSION,
      transfer: { state: "frozen", id: "1", schema },
    });
    frozen = await dump(store);
  };
  await assert.rejects(migrateStore(kv), StoreInTransferError);
  assert.equal(await dump(store), frozen);
});

Deno.test("migration: a command that reads all rows is refused until every migration has ended", async () => {
  using kv = await openMemoryStore();
  await writeOldBacklog(kv, BACKLOG);
  await migrateSteps(kv, "event_rows", 1);
  await assert.rejects(requireMigrated(MIGRATIONS, kv), /has not migrated it. Start the service/);
  await migrateStore(kv);
  assert.equal((await requireMigrated(MIGRATIONS, kv)).version, 10);
});
