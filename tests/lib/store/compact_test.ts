/** Compaction of a store's file. `tests/e2e/process/disk/` has the command, a full disk and kill -9. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { compactStore, overwrite } from "../../../cli/backup/compact_store.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { inFolder } from "../../support/folder.ts";
import { contentOf, makeSparseStore, namesIn } from "./sparse_store.ts";

Deno.test("compact: the file shrinks in place, also through a link, and keeps every row and message", () =>
  inFolder(async (folder) => {
    const store = `${folder}/pm.db`,
      content = await makeSparseStore(store, 100),
      before = await Deno.stat(store);
    await Deno.symlink(store, `${folder}/link`);
    for (const name of ["0123456789abcdef", "notes"]) {
      await Deno.writeTextFile(`${store}.compact-${name}`, "");
    }
    const compacted = await compactStore(`${folder}/link`, realRandom), after = await Deno.stat(store);
    assert.deepEqual(compacted, { rows: 101, bytes_before: before.size, bytes: after.size });
    assert.ok(after.size < 0.6 * before.size, `${after.size} of ${before.size}`);
    assert.equal(after.ino, before.ino);
    assert.deepEqual(
      namesIn(folder),
      ["link", "pm.db", "pm.db.compact-notes"],
      "only an old draft is removed",
    );
    assert.equal(contentOf(store), content);
  }));

Deno.test("compact: a store that is open, and what is no store, are refused and left alone", () =>
  inFolder(async (folder) => {
    await makeSparseStore(`${folder}/pm.db`, 1);
    using kv = await Deno.openKv(`${folder}/pm.db`);
    await assert.rejects(compactStore(`${folder}/pm.db`, realRandom), { code: "in_use" });
    assert.ok((await kv.set(["still"], "works")).ok);
    await Deno.writeTextFile(`${folder}/text`, "no store ".repeat(1_000));
    using other = new DatabaseSync(`${folder}/other.db`);
    other.exec("create table mine (a)");
    await Deno.writeTextFile(`${folder}/empty`, "");
    for (const path of [`${folder}/empty`, `${folder}/text`, `${folder}/other.db`]) {
      const before = await Deno.readFile(path);
      await assert.rejects(compactStore(path, realRandom), /Cannot compact .* not a (database|Deno KV file)/);
      assert.deepEqual(await Deno.readFile(path), before);
    }
    await assert.rejects(compactStore(folder, realRandom), /Cannot compact/);
  }));

Deno.test("compact: a store that changed after its draft was made is not overwritten", () =>
  inFolder(async (folder) => {
    const store = `${folder}/pm.db`, draft = `${folder}/draft`, content = await makeSparseStore(store, 5);
    await makeSparseStore(draft, 1);
    const isUnchanged = (): boolean => {
      using writer = new DatabaseSync(store);
      assert.throws(() => writer.exec("delete from kv"), /locked/, "nobody can write after the check");
      return false;
    };
    await assert.rejects(overwrite(store, draft, isUnchanged), /has written to it meanwhile/);
    assert.equal(contentOf(store), content);
  }));
