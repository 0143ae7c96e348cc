/** Opens Node's stores for the tests in this folder. */
import process from "node:process";
import { DatabaseSync } from "node:sqlite";
import type { Worker } from "node:worker_threads";
import { realClock, realIds, realNow, realRandom, realTimers } from "../../../../lib/runtime/ports.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { openStoreIn } from "../../../../lib/store/open_store.ts";
import { storage } from "../../../../runtimes/node/store/storage.ts";
import { inFolder } from "../../../support/folder.ts";

export const openStore = (path: string) =>
  openStoreIn(storage, path, {
    timers: realTimers,
    now: realNow,
    clock: realClock,
    ids: realIds(),
    random: realRandom,
  });

export interface Fixture {
  path: string;
  /** Opens the file, or another store. It is closed after the test. */
  open(path?: string): Promise<Kv>;
  /** A connection of the test's own. */
  sql(): DatabaseSync;
  /** Every thread started so far. A store starts its writer, then its reader. */
  threads: Worker[];
}

/** A test body that gets the path of a store file, which does not exist yet. */
export const withFile = (body: (fixture: Fixture) => Promise<void>) => () =>
  inFolder(async (folder) => {
    using after = new DisposableStack();
    const path = `${folder}/pm.db`,
      threads: Worker[] = [],
      started = (thread: Worker) => threads.push(thread);
    process.on("worker", started);
    after.defer(() => process.off("worker", started));
    await body({
      path,
      threads,
      open: async (other = path) => after.adopt((await openStore(other)).kv, (kv) => kv.close()),
      sql: () => after.adopt(new DatabaseSync(path, { timeout: 60_000 }), (db) => db.isOpen && db.close()),
    });
  });

export const countOf = (db: DatabaseSync, table: string) =>
  db.prepare(`select count(*) as n from ${table}`).get()!.n;
