/** The store's row about itself: made, read and refused at a start. `tests/upgrade/releases_test.ts` has the rest. */
import assert from "node:assert/strict";
import { type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { SchemaTooNewError } from "../../lib/store/versions/schema.ts";
import { openSchema, VERSIONS } from "../../migrations/versions.ts";
import { watch } from "../support/watched_kv.ts";

const NEWEST = VERSIONS.length;
const now = () => 1_000_000;

Deno.test("schema: versions are numbered 1, 2, 3 …", () => {
  assert.deepEqual(VERSIONS.map(({ version }) => version), VERSIONS.map((_, i) => i + 1));
});

const STORES: [found: SchemaRow | null, asked: number, becomes: SchemaRow, why: string][] = [
  [null, 1, { version: NEWEST, job_shards: 1 }, "a new store"],
  [{ version: 1 }, 1, { version: 7, job_shards: 8 }, "made by 0.1.0: this code writes version 7 at once"],
  [{ version: 2 }, 1, { version: 7, job_shards: 8 }, "made by 0.2.0, which had eight"],
  [{ version: 2 }, 16, { version: 7, job_shards: 16 }, "made by 0.2.0, which was told to have more"],
  [{ version: 2, job_shards: 1 }, 8, { version: 7, job_shards: 1 }, "a store keeps its number"],
  [{ version: 6, job_shards: 1, raised_at: now() }, 1, { version: 7, job_shards: 1 }, "raised a moment ago"],
  [{ version: 7, job_shards: 1 }, 1, { version: 7, job_shards: 1 }, "made by 0.11.0, which may still run"],
];

for (const [found, asked, becomes, why] of STORES) {
  Deno.test(`schema: ${why}; the next start makes one read and no commit`, async () => {
    using store = await Deno.openKv(":memory:");
    if (found !== null) await store.set(storeKeys.schema(), found);
    const first = await openSchema({ kv: store, now, jobShards: asked });
    assert.deepEqual((await store.get(storeKeys.schema())).value, becomes);
    assert.deepEqual([first.version, first.jobShards], [becomes.version, becomes.job_shards]);

    const kv = watch(store);
    const next = await openSchema({ kv, now, jobShards: 99 });
    assert.deepEqual([next.version, next.jobShards], [becomes.version, becomes.job_shards]);
    assert.deepEqual([kv.reads, kv.commits], [1, 0]);
  });
}

Deno.test("schema: processes that start at once on a new store have one number of job shards", async () => {
  using kv = await Deno.openKv(":memory:");
  const opened = await Promise.all([3, 4, 5].map((jobShards) => openSchema({ kv, now, jobShards })));
  assert.equal(new Set(opened.map(({ jobShards }) => jobShards)).size, 1);
});

Deno.test("schema: a store of a newer release is refused with the way out", async () => {
  using kv = await Deno.openKv(":memory:");
  await kv.set(storeKeys.schema(), { version: 99, job_shards: 1 });
  await assert.rejects(
    openSchema({ kv, now, jobShards: 1 }),
    (error) =>
      error instanceof SchemaTooNewError && /version 99/.test(error.message) &&
      /newer release/.test(error.message),
  );
});

Deno.test("schema: a read whose response comes late does not undo a newer one", async () => {
  using store = await Deno.openKv(":memory:");
  await store.set(storeKeys.schema(), { version: NEWEST, job_shards: 1, raised_at: 0 });
  const kv = watch(store), { get } = kv, schema = await openSchema({ kv, now, jobShards: 1 });
  const stale = await store.get(storeKeys.schema()), response = Promise.withResolvers();
  Object.assign(kv, { get: () => (kv.get = get, response.promise) });
  const late = schema.refresh();
  await schema.noteFailuresIndexed();
  response.resolve(stale);
  await late;
  assert.ok(schema.failuresIndexed);
  assert.ok((await store.atomic().check(schema.check()).commit()).ok);
});

Deno.test("schema: a note is stored although its conflict is reported before the other note's success", async () => {
  using store = await Deno.openKv(":memory:");
  await store.set(storeKeys.schema(), { version: NEWEST, job_shards: 1, raised_at: 0 });
  const kv = watch(store), schema = await openSchema({ kv, now, jobShards: 1 });
  kv.afterCommit = async (ok) => {
    for (let reads = 0; ok && reads < 20; reads++) await store.get(storeKeys.schema());
  };
  await Promise.all([schema.noteAuditIndexed(), schema.noteFailuresIndexed()]);
  assert.deepEqual([schema.auditIndexed, schema.failuresIndexed], [true, true]);
});

Deno.test("schema: a store that was created in format 8 needs no backfill after its version rises", async () => {
  using kv = await Deno.openKv(":memory:");
  await kv.set(storeKeys.schema(), { version: 8, job_shards: 1 });
  const schema = await openSchema({ kv, now, jobShards: 1 });
  await schema.raise();
  assert.equal(schema.raisedAt, now());
  assert.ok(schema.failuresIndexed && schema.jobsQueued && schema.urlsSealed && schema.auditIndexed);
});
