/** The copy of rows behind `pylota-webhooks store copy`, between two stores that the command opens. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { copyOpened } from "../../../cli/transfer/ends.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { staysBehind } from "../../../lib/store/transfer/page.ts";
import { VERSIONS } from "../../../migrations/versions.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";

type Rows = [key: Deno.KvKey, value: unknown][];

/** A stopped service's file with these rows, and the name of a new one. */
async function makeStores(rows: Rows) {
  const folder = await Deno.makeTempDir(), from = `${folder}/from.db`, to = `${folder}/to.db`;
  using kv = await Deno.openKv(from);
  await kv.set(storeKeys.schema(), { version: VERSIONS.length, job_shards: 8 });
  for (const [key, value] of rows) await kv.set(key, value);
  return {
    from,
    to,
    copy: (progress: (what: string) => void = () => {}) =>
      copyOpened(denoHost(), from, to, { replace: false, progress, notice() {} }),
    [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }),
  };
}

async function rowsIn(file: string): Promise<Rows> {
  using kv = await Deno.openKv(file);
  const rows = await Array.fromAsync(kv.list({ prefix: [] }));
  return rows.filter(({ key }) => !staysBehind(key as never)).map(({ key, value }) => [key, value]);
}

Deno.test("store copy: a row of an earlier release, which does not tell when it ends, is copied, too", async () => {
  const key = attemptKeys.exchange("whk_1" as never, "01K6F5CYZG0000000000000000.1" as never);
  await using stores = await makeStores([[key, { sealed: "pm1.x" }]]);
  assert.equal((await stores.copy()).rows, 1);
  assert.deepEqual(await rowsIn(stores.to), [[key, { sealed: "pm1.x" }]]);
});

Deno.test("store copy: an application's values without a wire form arrive, and no row is added", async () => {
  const values = [new Deno.KvU64(7n), /a+/g, Float64Array.of(1.5), undefined];
  const rows: Rows = values.map((value, n) => [["app", n], value]);
  await using stores = await makeStores(rows);
  await stores.copy();
  assert.deepEqual(await rowsIn(stores.to), rows);
});

Deno.test("store copy: a value without a wire form is compared, too", async () => {
  await using stores = await makeStores([[["app"], new Deno.KvU64(7n)]]);
  using source = new DatabaseSync(stores.from);
  // A KvU64 is stored as eight bytes, the lowest first.
  const copying = stores.copy(() => source.exec("UPDATE kv SET v = x'0800000000000000' WHERE length(v) = 8"));
  await assert.rejects(copying, /A row of "app" is not the same in both stores/);
});

Deno.test("store copy: a session that ended after an interrupted copy does not come back", async () => {
  const session = ["session", "5f"];
  await using stores = await makeStores([[session, { expires_at: Date.now() + 3_600_000, portal: null }]]);
  await assert.rejects(stores.copy(() => assert.fail("interrupted")), /interrupted/);
  assert.equal((await rowsIn(stores.to)).length, 1);
  {
    using source = await Deno.openKv(stores.from);
    await source.delete(session);
  }
  await stores.copy();
  assert.deepEqual(await rowsIn(stores.to), []);
});
