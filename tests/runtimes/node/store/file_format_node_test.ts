/** What Deno KV writes into a file Node reads, and the reverse. Deno KV runs in a child process. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { after, test } from "node:test";
import type { Kv } from "../../../../lib/store/kv.ts";
import { KvU64 } from "../../../../runtimes/node/store/values.ts";
import { migrateStore } from "../../../support/migrations.ts";
import { checkShapes } from "../../../support/row_shapes.ts";
import { ROOT } from "../../../support/runtime.ts";
import { rowsOf } from "../../../support/snapshots/dump.ts";
import { eventually } from "../../../support/within.ts";
import { askDenoKv, stopOracle } from "../../../lib/store/conformance/oracle.ts";
import { VALUES } from "../../../lib/store/conformance/values.ts";
import { countOf, withFile } from "./open.ts";

after(stopOracle);

const ROWS = VALUES.map((value, i) => ({ key: ["row", i], value }));
const all = (kv: Kv) => Array.fromAsync(kv.list({ prefix: [] }));
const unstamped = (rows: { key: unknown; value: unknown }[]) =>
  rows.map(({ key, value }) => ({ key, value }));

test(
  "file format: Node reads every kind of value that Deno KV wrote, with its versionstamp",
  withFile(async ({ path, open, sql }) => {
    await askDenoKv("write", path, ROWS);
    assert.equal(sql().prepare("select hex(substr(v, 1, 2)) as v from kv limit 1").get()!.v, "FF10");
    const rows = await all(await open());
    assert.deepEqual(unstamped(rows), ROWS);
    assert.deepEqual(rows, await askDenoKv("read", path));
  }),
);

test(
  "file format: Deno KV reads every kind of value from a file that Node created, and versions keep rising",
  withFile(async ({ path, open }) => {
    const kv = await open(), atomic = kv.atomic();
    for (const { key, value } of ROWS) atomic.set(key, value);
    await atomic.commit();
    const rows = await askDenoKv("read", path);
    assert.deepEqual(unstamped(rows), ROWS);
    assert.deepEqual(rows, await all(kv));

    const key = ["row", 0], first = rows[0]!.versionstamp;
    await askDenoKv("write", path, [{ key, value: "Deno" }]);
    const second = (await kv.get(key)).versionstamp!;
    assert.deepEqual(await kv.atomic().check({ key, versionstamp: first }).commit(), { ok: false });
    const third = await kv.atomic().check({ key, versionstamp: second }).set(key, "Node").commit();
    assert.ok(third.ok && first < second && second < third.versionstamp);
  }),
);

test(
  "file format: a new file has Deno KV's tables, and is in WAL mode",
  withFile(async ({ path, open }) => {
    await open();
    await askDenoKv("write", `${path}2`, []);
    const [ours, theirs] = [path, `${path}2`].map((file) => {
      using db = new DatabaseSync(file);
      const schema = db.prepare("select sql from sqlite_master where sql is not null order by name").all();
      return [
        schema.map(({ sql }) => String(sql).toLowerCase().replace(/\s/g, "")),
        ...["select * from migration_state", "pragma journal_mode"].map((sql) => db.prepare(sql).all()),
      ];
    });
    assert.deepEqual(ours, theirs);
  }),
);

test(
  "file format: an application's KvU64 survives being read and written",
  withFile(async ({ path, open }) => {
    await askDenoKv("write", path, [{ key: ["u64"], value: 2n ** 63n + 5n }]);
    const kv = await open(), { value } = await kv.get(["u64"]);
    assert.deepEqual(value, new KvU64(2n ** 63n + 5n));
    await kv.atomic().set(["copy"], value).commit();
    assert.deepEqual((await askDenoKv("read", path))[0]!.value, { u64: 2n ** 63n + 5n });
  }),
);

test(
  "file format: expired rows are deleted, whoever wrote them, and no others",
  withFile(async ({ path, open, sql }) => {
    const kv = await open(), db = sql();
    await kv.atomic().set(["stays"], 1).set(["later"], 1, { expireIn: 3_600_000 })
      .set(["renewed"], 1, { expireIn: 0 }).set(["renewed"], 2).set(["goes"], 1, { expireIn: 1 }).commit();
    await askDenoKv("write", path, Array.from({ length: 1_200 }, (_, i) => ({ key: [i], value: i })), 1);
    await eventually("expired rows are deleted", () => Number(countOf(db, "kv")) <= 3);
    assert.deepEqual((await all(kv)).map(({ key }) => key[0]), ["later", "renewed", "stays"]);
  }),
);

const SNAPSHOTS = `${ROOT}tests/support/snapshots/`;
for (const name of readdirSync(SNAPSHOTS).filter((name) => name.endsWith(".jsonl"))) {
  test(
    `U1: the snapshot ${name}, written by Deno KV, opens whole on Node`,
    withFile(async ({ path, open }) => {
      const rows = [...rowsOf(readFileSync(SNAPSHOTS + name, "utf8"))];
      const { now } = JSON.parse(readFileSync(SNAPSHOTS + name.replace(/jsonl$/, "facts.json"), "utf8"));
      await askDenoKv("write", path, rows);
      const kv = await open();
      assert.deepEqual(unstamped(await all(kv)), rows);
      await migrateStore(kv, { now: () => now });
      assert.ok((await checkShapes(kv as Deno.Kv)).has("ev"));
    }),
  );
}
