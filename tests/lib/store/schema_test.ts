/** The store's row about itself: made, read and refused at a start. `tests/e2e/upgrade/releases_test.ts` has the rest. */
import assert from "node:assert/strict";
import { SVIX_POLICY } from "../../../actors/accounts/tenants/policy.ts";
import { type SchemaRow, storeKeys } from "../../../lib/store/rows/store.ts";
import { SchemaTooNewError } from "../../../lib/store/versions/schema.ts";
import { openSchema, VERSIONS } from "../../../migrations/versions.ts";
import { watch } from "../../support/watched_kv.ts";

const NEWEST = VERSIONS.length;
const now = () => 1_000_000;

Deno.test("schema: versions are numbered 1, 2, 3 …", () => {
  assert.deepEqual(VERSIONS.map(({ version }) => version), VERSIONS.map((_, i) => i + 1));
});

const raised = (job_shards: number): SchemaRow => ({ version: 10, job_shards, raised_at: now() });
const FLAGS_OF_8 = {
  failures_indexed: true,
  jobs_queued: true,
  urls_sealed: true,
  audit_indexed: true,
} as const;
const STORES: [found: SchemaRow | null, asked: number, becomes: SchemaRow, why: string][] = [
  [null, 1, { version: NEWEST, job_shards: 1 }, "a new store"],
  [{ version: 1 }, 1, raised(8), "made by 0.1.0: this code writes version 10 at once"],
  [{ version: 2 }, 1, raised(8), "made by 0.2.0, which had eight"],
  [{ version: 2 }, 16, raised(16), "made by 0.2.0, which was told to have more"],
  [{ version: 2, job_shards: 1 }, 8, raised(1), "a store keeps its number"],
  [{ version: 9, job_shards: 1, raised_at: now() - 1 }, 1, raised(1), "raised a moment ago"],
  [
    { version: 8, job_shards: 1 },
    1,
    { ...raised(1), ...FLAGS_OF_8 },
    "made by 0.12.0, so without older rows",
  ],
  [{ version: 10, job_shards: 1 }, 1, { version: 10, job_shards: 1 }, "made by 0.15.0, which may still run"],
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
  await schema.noteSecretsChecked("digest");
  response.resolve(stale);
  await late;
  assert.equal(schema.secretsChecked?.digest, "digest");
  assert.ok((await store.atomic().check(schema.check()).commit()).ok);
});

Deno.test("schema: the version rises past 7 only after every Svix application has its delivery rules", async () => {
  using store = await Deno.openKv(":memory:");
  const { delivery_rules: _, ...policy } = SVIX_POLICY, kv = watch(store);
  const put = (id: string) => store.set(["tenant", id], { id, policy });
  await store.set(storeKeys.schema(), { version: 7, job_shards: 1 });
  for (let i = 0; i < 20; i++) await put(`ten_${i}`);
  kv.beforeCommit = () => Promise.reject(new Error("the store is gone"));
  await assert.rejects(openSchema({ kv, now, jobShards: 1 }), /is gone/);
  kv.beforeCommit = async () => void (kv.beforeCommit = null, await put("ten_0")); // a conflict
  await openSchema({ kv, now, jobShards: 1 });
  const rules = await Array.fromAsync(
    store.list({ prefix: ["tenant"] }),
    ({ value }) => value.policy.delivery_rules,
  );
  assert.deepEqual(rules, Array(20).fill("standard"));
});
