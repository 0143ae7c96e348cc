/** The threads of Node's store: what happens when they die, and what the event loop is spared. */
import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import process from "node:process";
import { DatabaseSync, StatementSync } from "node:sqlite";
import { test } from "node:test";
import type { Worker } from "node:worker_threads";
import type { Kv } from "../../../../lib/store/kv.ts";
import { storeFault } from "../../../../lib/store/faults/store_fault.ts";
import { SqliteKv } from "../../../../runtimes/node/store/kv.ts";
import { eventually, turn, within } from "../../../support/within.ts";
import { countOf, withFile } from "./open.ts";

/** Applied twice, this commit would fail its own check. */
const create = (kv: Kv, name: string | number) =>
  kv.atomic().check({ key: [name], versionstamp: null }).set([name], 1).commit();

test(
  "W1: while both threads are killed again and again, every commit is applied once and every read is served",
  withFile(async ({ open, threads }) => {
    const kv = await open();
    let done = 0, next = 0, stop = false;
    const callers = Array.from({ length: 8 }, async () => {
      while (!stop) {
        const name = next++, result = await create(kv, name);
        assert.ok(result.ok);
        assert.equal((await kv.get([name])).versionstamp, result.versionstamp);
        done++;
      }
    });
    const failed = Promise.all(callers);
    for (let round = 0; round < 6; round++) {
      const before = done;
      await Promise.race([failed, eventually("calls are served", () => done > before + 20)]);
      await Promise.all(threads.splice(0).map((thread) => thread.terminate()));
    }
    stop = true;
    await within("the callers end", failed);
    const last = await kv.atomic().commit();
    assert.equal(
      last.ok && parseInt(last.versionstamp.slice(0, 16), 16),
      done + 1,
      "a version for each commit",
    );
  }),
);

test(
  "threads: if they keep dying the call fails as broken, and the next call works",
  withFile(async ({ open, threads }) => {
    const kv = await open(), kill = (thread: Worker) => void thread.terminate();
    process.on("worker", kill);
    try {
      await threads[0]!.terminate();
      await assert.rejects(within("the commit ends", create(kv, "a")), (e) => storeFault(e) === "broken");
    } finally {
      process.off("worker", kill);
    }
    assert.equal((await create(kv, "b")).ok, true);
  }),
);

test(
  "threads: a store that is gone is not replaced with an empty one",
  withFile(async ({ path, open, threads }) => {
    const inMemory = await open(":memory:"), inFile = await open();
    rmSync(path);
    await Promise.all(threads.slice().map((thread) => thread.terminate()));
    for (const kv of [inMemory, inFile]) {
      await assert.rejects(create(kv, "a"), (error) => storeFault(error) === "broken");
    }
    assert.equal(existsSync(path), false);
  }),
);

test(
  "L1: SQLite never runs on the event loop, and reads go on while a commit waits for the file's lock",
  withFile(async ({ path, open, sql }) => {
    const kv = await open(), db = sql();
    await create(kv, "a");
    db.exec("begin exclusive");
    let committed = false;
    const commit = create(kv, "b").finally(() => committed = true);
    const spies = [
      ...(["exec", "prepare"] as const).map((name) => test.mock.method(DatabaseSync.prototype, name)),
      ...(["get", "all", "run"] as const).map((name) => test.mock.method(StatementSync.prototype, name)),
    ];
    assert.equal((await kv.get(["a"])).value, 1);
    assert.equal((await Array.fromAsync(kv.list({ prefix: [] }))).length, 1);
    assert.equal(await SqliteKv.openOn(path)!.freeBytes(), 0);
    assert.deepEqual(spies.map((spy) => spy.mock.callCount()), [0, 0, 0, 0, 0]);
    test.mock.restoreAll();
    assert.equal(committed, false);
    db.exec("rollback");
    assert.equal((await within("the commit ends", commit)).ok, true);
  }),
);

test(
  "L1: the reads of one turn share a message, and large rows come in several",
  withFile(async ({ open, threads }) => {
    const kv = await open(), keys = Array.from({ length: 40 }, (_, i) => [i]);
    for (const key of keys) await kv.atomic().set(key, new Uint8Array(60_000).fill(key[0]!)).commit();
    let responses = 0;
    threads[1]!.on("message", () => responses++);
    await Promise.all(keys.map((key) => kv.get(["none", ...key])));
    await turn();
    assert.equal(responses, 1);
    const rows = await Promise.all(keys.map((key) => kv.get<Uint8Array>(key)));
    await turn();
    assert.deepEqual(rows.map(({ value }) => [value![59_999]]), keys);
    assert.equal(responses, 1 + 5);
  }),
);

test(
  "close: pending calls end well, later ones are refused, and an idle store leaves one file",
  withFile(async ({ path, open, threads }) => {
    const busy = await open(), pending = [create(busy, "a"), busy.get(["b"])] as const;
    busy.close();
    const [commit, read] = await within("pending calls end", Promise.all(pending));
    assert.deepEqual([commit.ok, read.value], [true, null]);
    for (const call of [create(busy, "c"), busy.get(["a"]), busy.list({ prefix: [] }).next()]) {
      await assert.rejects(call, { name: "BadResource" });
    }
    const idle = await open();
    assert.equal((await idle.get(["a"])).value, 1);
    idle.close();
    await eventually("the threads end", () => threads.every(({ threadId }) => threadId === -1));
    assert.equal(existsSync(`${path}-wal`), false);
  }),
);

test(
  "W1: the markers of earlier processes do not pile up",
  withFile(async ({ open, sql }) => {
    const kv = await open(), db = sql();
    db.exec(`with recursive earlier (k) as (select 1 union all select k + 1 from earlier where k < 500)
      insert into data_version (k, version) select k, 0 from earlier`);
    await create(kv, "a");
    assert.equal(countOf(db, "data_version"), 1 + 64);
  }),
);

test(
  "D4: a commit on a file that stays locked fails as locked, and writes nothing",
  withFile(async ({ open, sql }) => {
    const kv = await open(), db = sql();
    db.exec("begin exclusive");
    await assert.rejects(
      within("the commit ends", create(kv, "a")),
      (error) => storeFault(error) === "locked",
    );
    db.exec("rollback");
    assert.equal((await create(kv, "a")).ok, true);
  }),
);
