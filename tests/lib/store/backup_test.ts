/** A copy of the store's file: of one moment, whole or not there, and never over anything. */
import assert from "node:assert/strict";
import { copyStore } from "../../../cli/backup/copy_store.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { BackupError } from "../../../cli/backup/sqlite_backup.ts";
import { storage } from "../../../runtimes/deno/store/storage.ts";
import { inFolder } from "../../support/folder.ts";

const names = (folder: string) => [...Deno.readDirSync(folder)].map(({ name }) => name).sort();
const copy = (from: string, to: string) => copyStore(from, to, { storage, random: realRandom });

Deno.test("backup: a copy is one private file, says what it holds, and leaves nothing else behind", async () => {
  await inFolder(async (folder) => {
    const kv = await Deno.openKv(`${folder}/pm.db`);
    for (let i = 0; i < 3; i++) await kv.set(["k", i], i);
    const { versionstamp } = await kv.set(["k", 3], 3);
    const copied = await copy(`${folder}/pm.db`, `${folder}/copy.db`);
    kv.close();
    const { size, mode } = await Deno.stat(`${folder}/copy.db`);
    assert.deepEqual(copied, { rows: 4, versionstamp, bytes: size, schema: null });
    assert.equal(mode! & 0o777, 0o600);
    assert.deepEqual(names(folder).filter((name) => name.startsWith("copy")), ["copy.db"]);
  });
});

Deno.test("backup: what is there is never overwritten, not even what SQLite would take for its own", async () => {
  await inFolder(async (folder) => {
    const store = `${folder}/pm.db`;
    (await Deno.openKv(store)).close();
    for (const taken of ["t.db", "u.db-wal", "v.db-journal"]) {
      const path = `${folder}/${taken}`;
      await Deno.writeTextFile(path, "mine");
      await assert.rejects(() => copy(store, path.replace(/-\w+$/, "")), /exists already/);
      assert.equal(await Deno.readTextFile(path), "mine");
    }
    await assert.rejects(() => copy(store, store), BackupError, "onto itself");
    const raced = await Promise.allSettled(Array.from({ length: 4 }, () => copy(store, `${folder}/race.db`)));
    assert.equal(
      raced.filter(({ status }) => status === "fulfilled").length,
      1,
      "of several at once one gets the name",
    );
    assert.deepEqual(names(folder).filter((name) => name.endsWith(".part")), []);
  });
});

Deno.test("backup: a file that was cut short is called damaged, not a wrong path", async () => {
  await inFolder(async (folder) => {
    (await Deno.openKv(`${folder}/pm.db`)).close();
    const { bytes } = await copy(`${folder}/pm.db`, `${folder}/cut.db`);
    await Deno.truncate(`${folder}/cut.db`, bytes / 2);
    await assert.rejects(copy(`${folder}/cut.db`, `${folder}/new.db`), /damaged or incomplete/);
  });
});

Deno.test("backup: what cannot be copied is refused with the reason", async () => {
  await inFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/text`, "no store ".repeat(1_000));
    await Deno.mkdir(`${folder}/dir`);
    const to = `${folder}/new.db`;
    const cases: [string, string, RegExp, string][] = [
      [`${folder}/none.db`, to, /no such file/, "a wrong path"],
      [`${folder}/dir`, to, /no such file/, "a folder"],
      [`${folder}/text`, to, /not a Deno KV file/, "another file"],
      [
        "https://u:hunter2@kv.example.com/x",
        to,
        /restore kv\.example\.com: pylota-webhooks does that only for files\. Back it up/,
        "remote",
      ],
      [":memory:", to, /only for files/, "memory"],
      [`${folder}/text`, "https://u:hunter2@kv.example.com/x", /restore kv\.example\.com/, "to a remote one"],
      [`${folder}/text`, `${folder}/none/new.db`, /Cannot/, "into a folder that is not there"],
    ];
    for (const [from, target, says, why] of cases) {
      const error = await copy(from, target).then(() => null, (thrown) => thrown);
      assert.ok(error instanceof BackupError, why);
      assert.match(error.message, says, why);
      assert.ok(!error.message.includes("hunter2"), why);
    }
    assert.deepEqual(names(folder), ["dir", "text"], "nothing is left behind");
  });
});

Deno.test("backup: a damaged store is not copied as if it were whole", async () => {
  await inFolder(async (folder) => {
    const store = `${folder}/pm.db`, kv = await Deno.openKv(store);
    for (let i = 0; i < 200; i++) await kv.set(["k", i], "x".repeat(1_000));
    kv.close();
    using file = await Deno.open(store, { write: true });
    await file.seek(4096 * 20, Deno.SeekMode.Start);
    await file.write(new Uint8Array(4096 * 10).fill(0xff));
    await assert.rejects(() => copy(store, `${folder}/copy.db`), BackupError);
    assert.deepEqual(names(folder).filter((name) => name.startsWith("copy")), []);
  });
});
