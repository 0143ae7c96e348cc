/** What Node opens as a store, and what it refuses. */
import assert from "node:assert/strict";
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { test } from "node:test";
import { driverIn } from "../../../../lib/store/open_store.ts";
import { refuseOldSqlite } from "../../../../runtimes/node/store/sqlite_version.ts";
import { storage } from "../../../../runtimes/node/store/storage.ts";
import { connect } from "../../../../runtimes/node/store/thread/connection.ts";
import { eventually } from "../../../support/within.ts";
import { openStore, withFile } from "./open.ts";

test(
  "open: a KV Connect URL and the platform's store are refused with the way over, and become no file",
  withFile(async ({ path }) => {
    const home = process.cwd();
    process.chdir(dirname(path));
    try {
      const urls = ["https://me:s3cret@example.com/db?token=s3cret", "HTTP://s3cret@example.com", "https://"];
      for (const store of [...urls, "platform"]) {
        const driver = driverIn(storage, store), error = await openStore(store).catch((error) => error);
        for (const text of [driver.fault(store)!, error.message]) {
          assert.match(
            text,
            /only Deno can open.*deno task pylota-webhooks store copy --from URL --to \.\/data\/pm\.db/,
          );
        }
        assert.doesNotMatch(`${driver.fault(store)} ${driver.show(store)} ${error.stack}`, /s3cret/);
      }
      assert.deepEqual(readdirSync("."), []);
    } finally {
      process.chdir(home);
    }
  }),
);

test(
  "open: a SQLite before 3.51.3 is refused before the file is created",
  withFile(async ({ path }) => {
    for (const version of ["3.51.3", "3.52.0", "3.100.0", "4.0.0"]) refuseOldSqlite(version);
    for (const version of ["3.51.2", "3.9.9", undefined]) assert.throws(() => refuseOldSqlite(version));
    const real = Object.getOwnPropertyDescriptor(process.versions, "sqlite")!;
    Object.defineProperty(process.versions, "sqlite", { ...real, value: "3.50.4" });
    try {
      await assert.rejects(
        openStore(path),
        /has SQLite 3\.50\.4, and versions before 3\.51\.3 .*Upgrade Node/,
      );
    } finally {
      Object.defineProperty(process.versions, "sqlite", real);
    }
    assert.deepEqual(readdirSync(dirname(path)), []);
  }),
);

test(
  "open: the folder and the files are private, also those that others could read",
  withFile(async ({ path, open }) => {
    const file = `${path}/in a folder/file:pm.db?mode=memory`, files = [file, `${file}-wal`, `${file}-shm`];
    const modes = () => [dirname(file), ...files].map((name) => statSync(name).mode & 0o777);
    await (await open(file)).atomic().set(["a"], 1).commit();
    assert.deepEqual(modes(), [0o700, 0o600, 0o600, 0o600]);
    for (const name of files) chmodSync(name, 0o644);
    assert.equal((await (await open(file)).get(["a"])).value, 1);
    assert.deepEqual(modes(), [0o700, 0o600, 0o600, 0o600]);
  }),
);

test(
  "open: what is no store is refused with the way out, stays as it is, and leaves no thread",
  withFile(async ({ path, threads }) => {
    const text = "this is not a database, and it is long enough to be read as one\n".repeat(20);
    writeFileSync(path, text);
    const cases = [[path, /not a database/], [`${path}/pm.db`, /EEXIST/], [
      dirname(path),
      /unable to open/,
    ]] as const;
    for (const [store, cause] of cases) {
      const message = new RegExp(
        `^Cannot open the store file ${store}: .*${cause.source}.*may write to, or set PM_STORE`,
      );
      await assert.rejects(openStore(store), { name: "OpenStoreError", message });
    }
    assert.equal(readFileSync(path, "utf8"), text);
    await eventually("the threads end", () => threads.every(({ threadId }) => threadId === -1));
  }),
);

test(
  "open: a file of a later format is refused",
  withFile(async ({ open, sql }) => {
    await open();
    sql().exec("update migration_state set version = 4");
    await assert.rejects(open(), /its format is version 4, and this release knows up to 3/);
  }),
);

test(
  "open: a store opens and is read while another connection holds the write lock",
  withFile(async ({ open, sql }) => {
    await (await open()).atomic().set(["a"], 1).commit();
    sql().exec("begin exclusive");
    assert.equal((await (await open()).get(["a"])).value, 1);
  }),
);

test(
  "open: the writer's connection waits for the disk at every commit",
  withFile(async ({ path }) => {
    writeFileSync(path, "");
    using db = connect(path, false);
    assert.equal(db.prepare("pragma synchronous").get()!.synchronous, 2, "FULL");
  }),
);
