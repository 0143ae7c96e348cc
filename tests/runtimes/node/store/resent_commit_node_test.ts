/** W1: a commit whose thread dies is sent to the next thread, which must find out whether it was applied. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import workerThreads, { type WorkerOptions } from "node:worker_threads";
import type { Kv } from "../../../../lib/store/kv.ts";
import { storeFault } from "../../../../lib/store/faults/store_fault.ts";
import { eventually, within } from "../../../support/within.ts";
import { type Fixture, withFile } from "./open.ts";

/** Applied twice, this commit would fail its own check. */
const create = (kv: Kv) => kv.atomic().check({ key: ["a"], versionstamp: null }).set(["a"], 1).commit();

/** A commit that was applied, and whose response never arrives. */
async function commitUnanswered({ open, threads }: Fixture) {
  const kv = await open();
  threads[0]!.removeAllListeners("message");
  const commit = create(kv);
  const versionstamp = await eventually("the row is written", async () => (await kv.get(["a"])).versionstamp);
  return { kv, commit: within("the commit ends", commit), versionstamp };
}

test(
  "W1: a commit whose thread died before it responded is reported as written, and is not applied again",
  withFile(async (fixture) => {
    const { kv, commit, versionstamp } = await commitUnanswered(fixture);
    // Another writer removes all that the commit wrote.
    await (await fixture.open()).atomic().delete(["a"]).commit();
    await fixture.threads[0]!.terminate();
    assert.deepEqual(await commit, { ok: true, versionstamp });
    assert.equal((await kv.get(["a"])).value, null);
  }),
);

test(
  "W1: a resent commit is reported as written while another process holds the write lock",
  withFile(async (fixture) => {
    const { commit, versionstamp } = await commitUnanswered(fixture);
    fixture.sql().exec("begin immediate");
    await fixture.threads[0]!.terminate();
    assert.deepEqual(await commit, { ok: true, versionstamp });
  }),
);

test(
  "W1: a resent commit has an unknown result if the next thread cannot open the file",
  withFile(async (fixture) => {
    const { commit } = await commitUnanswered(fixture);
    fixture.sql().exec("update migration_state set version = 99");
    await fixture.threads[0]!.terminate();
    await assert.rejects(commit, (error) => storeFault(error) === "broken");
  }),
);

const DIED_IN_TRANSACTION = 77;
/** Ends its thread in place of the COMMIT of a transaction that wrote a row. */
const DIE_BEFORE_COMMIT = `import { DatabaseSync } from "node:sqlite";
  const { exec } = DatabaseSync.prototype;
  DatabaseSync.prototype.exec = function (sql) {
    if (sql === "commit" && this.prepare("select 1 from kv").get()) process.exit(${DIED_IN_TRANSACTION});
    exec.call(this, sql);
  };`;

/** The next thread that starts, and no other, runs `source` first. */
function preloadInNextThread(source: string): void {
  const { Worker } = workerThreads;
  const use = (replacement: typeof Worker) => {
    workerThreads.Worker = replacement;
    syncBuiltinESMExports();
  };
  use(
    class extends Worker {
      constructor(file: string | URL, options?: WorkerOptions) {
        use(Worker);
        super(file, {
          ...options,
          execArgv: [`--import=data:text/javascript,${encodeURIComponent(source)}`],
        });
      }
    },
  );
}

test(
  "W1: a commit whose thread died inside the transaction is applied once",
  withFile(async ({ open, sql, threads }) => {
    preloadInNextThread(DIE_BEFORE_COMMIT);
    const kv = await open(), exit = once(threads[0]!, "exit");
    const result = await within("the commit ends", create(kv));
    assert.deepEqual(await within("the thread ends", exit), [DIED_IN_TRANSACTION]);
    assert.deepEqual(result, { ok: true, versionstamp: (await kv.get(["a"])).versionstamp });
    assert.equal(sql().prepare("select version from data_version where k = 0").get()!.version, 1);
  }),
);
