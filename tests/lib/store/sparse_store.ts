/** A store file of which half is free space, for the tests of compaction. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";

/** @param rows of 4 KB each, beside one empty row that expires. @returns `contentOf` the store */
export async function makeSparseStore(path: string, rows: number): Promise<string> {
  {
    using kv = await Deno.openKv(path);
    await kv.atomic().set(["empty"], new Uint8Array(), { expireIn: 1e9 }).enqueue("later", { delay: 1e9 })
      .commit();
  }
  using db = new DatabaseSync(path, { timeout: 60_000 });
  db.exec(`with recursive n(i) as (select 1 union all select i + 1 from n where i < ${2 * rows})
    insert into kv (k, v, v_encoding, version) select cast(1e6 + i as blob), randomblob(4000), 3, i from n;
    delete from kv where version % 2 = 0 and length(v) > 0`);
  return contentOf(path);
}

/** A digest of the schema and all rows of a store, which must be intact. */
export function contentOf(path: string): string {
  using db = new DatabaseSync(path, { timeout: 60_000 });
  assert.equal(db.prepare("pragma integrity_check").get()!.integrity_check, "ok");
  const hash = createHash("sha256");
  for (
    const table of [
      "(select sql from sqlite_master order by name)",
      "kv",
      "queue",
      "data_version",
      "migration_state",
    ]
  ) {
    for (const value of db.prepare(`select * from ${table}`).all().flatMap(Object.values)) {
      hash.update(value instanceof Uint8Array ? value : JSON.stringify(value));
    }
  }
  return hash.digest("hex");
}

export const namesIn = (folder: string): string[] =>
  Array.from(Deno.readDirSync(folder), ({ name }) => name).sort();
