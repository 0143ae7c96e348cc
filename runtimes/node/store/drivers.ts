/** Node's embedded stores: a Deno KV file, which processes of both runtimes may share, and one in memory. */
import { resolve } from "node:path";
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { FILE_STORE, MEMORY_STORE } from "../../../lib/store/drivers/embedded.ts";
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { patient } from "../../../lib/store/faults/patience.ts";
import { createStoreFile, makePrivate } from "../../shared/files.ts";
import { SqliteKv } from "./kv.ts";
import { IN_MEMORY } from "./protocol.ts";
import { OldSqliteError, refuseOldSqlite } from "./sqlite_version.ts";

export const file: StoreDriver = {
  ...FILE_STORE,
  async open(path, { timers, random }) {
    refuseOldSqlite(process.versions.sqlite);
    await createStoreFile(path);
    // Absolute, so that SQLite does not take a name such as `file:x` for a URI.
    const kv = await SqliteKv.open(resolve(path), random);
    for (const suffix of ["", "-wal", "-shm"]) await makePrivate(path + suffix);
    return { kv: patient(kv, timers), checks: MAX_CHECKS_PER_COMMIT, expireBy: kv.expireBy };
  },
  explain: (path, reason, error) =>
    `Cannot open the store file ${path}: ${reason}. ` +
    (error instanceof OldSqliteError
      ? error.fix
      : "Check that it is a store file in a folder this user may write to, or set PM_STORE to another."),
};

export const memory: StoreDriver = {
  ...MEMORY_STORE,
  async open(_, { random }) {
    const kv = await SqliteKv.open(IN_MEMORY, random);
    return { kv, checks: MAX_CHECKS_PER_COMMIT, expireBy: kv.expireBy };
  },
  explain: (_, reason) => `Cannot open the store in memory: ${reason}.`,
};
