/** Wake-ups between processes on one file. Deno KV runs in a child process. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Kv } from "../../../../lib/store/kv.ts";
import { eventually } from "../../../support/within.ts";
import { askDenoKv, stopOracle } from "../../../lib/store/conformance/oracle.ts";
import { countOf, withFile } from "./open.ts";

after(stopOracle);

function listenTo(kv: Kv): unknown[] {
  const heard: unknown[] = [];
  void kv.listenQueue((message) => void heard.push(message));
  return heard;
}

test(
  "queue: every Node listener hears a Deno process's message once; it is left for Deno's listener, then deleted",
  withFile(async ({ path, open, sql }) => {
    const listeners = [listenTo(await open()), listenTo(await open())], db = sql();
    // Deletions are recorded and have no effect, so the message stays until the slower listener has polled.
    db.exec(`create table deletions (after_ms); create trigger keep before delete on queue begin
      insert into deletions values (unixepoch('subsec') * 1000 - old.ts); select raise(ignore); end`);
    await askDenoKv("enqueue", path, [{ bell: 1 }]);
    await eventually("both hear it", () => listeners.every((heard) => heard.length > 0));
    await eventually("one tries to delete it", () => countOf(db, "deletions") !== 0);
    db.exec("drop trigger keep");
    await eventually("the queue is empty", () => countOf(db, "queue") === 0);
    assert.deepEqual(listeners, [[{ bell: 1 }], [{ bell: 1 }]]);
    assert.ok(Number(db.prepare("select min(after_ms) as after_ms from deletions").get()!.after_ms) >= 1_000);
  }),
);

test(
  "queue: a Deno listener takes a message that Node wrote",
  withFile(async ({ path, open }) => {
    await (await open()).atomic().enqueue({ bell: 1 }).commit();
    await askDenoKv("listen", path);
    await eventually("Deno hears it", async () => (await askDenoKv("heard")).length > 0);
    assert.deepEqual(await askDenoKv("heard"), [{ bell: 1 }]);
    await askDenoKv("stopListening");
  }),
);

test(
  "queue: a backlog and what a killed Deno process had taken are cleared, and a later message waits",
  withFile(async ({ path, open, sql }) => {
    const kv = await open(), db = sql();
    for (const _ of [1, 2]) await askDenoKv("enqueue", path, Array(600).fill("old"));
    await kv.atomic().enqueue("later", { delay: 3_600_000 }).commit();
    db.exec(
      `update queue set ts = ts - 600000; insert into queue_running values (1, 'taken', x'ff0f30', '[]', '[]')`,
    );
    const heard = listenTo(kv);
    await eventually(
      "all is cleared",
      () => countOf(db, "queue") === 1 && countOf(db, "queue_running") === 0,
    );
    await eventually("all is heard", () => heard.length >= 1_200);
    assert.deepEqual(heard, Array(1_200).fill("old"));
  }),
);

test(
  "queue: the listener outlives a handler that throws, a message that is no value, and its thread",
  withFile(async ({ open, sql, threads }) => {
    const kv = await open(), heard = new Set<unknown>();
    void kv.listenQueue((message) => {
      heard.add(message);
      throw new Error("the handler fails");
    });
    sql().exec("insert into queue values (1, 'damaged', x'0102', '[]', '[]')");
    await kv.atomic().enqueue("first").commit();
    await eventually("the first is heard", () => heard.has("first"));
    await threads[0]!.terminate();
    await (await open()).atomic().enqueue("second").commit();
    await eventually("the second is heard", () => heard.has("second"));
  }),
);
