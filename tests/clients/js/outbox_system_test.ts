/** `emit` and the test kit's outbox on a real PostgreSQL. `orms/` runs them on each driver and ORM. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import pg from "pg";
import { emit } from "../../../clients/js/index.js";
import { INSTALL_SQL } from "../../../clients/js/internal/testing/outbox_sql.js";
import { Outbox, RecordingPylota, startService } from "../../../clients/js/testing.js";
import { releasedSql } from "../../actors/outbox/postgres/released_sql.ts";
import { commandOf } from "../../e2e/process/support/process.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually } from "../../support/within.ts";

const EVENT = { tenant: "acme", type: "order.paid", data: { order_id: 1 } };
const OPTIONS = {
  owner: "order-1",
  event_id: "paid-1",
  channels: ["eu", "us"],
  headers: { "X-Shop": "7" },
  versions: { "2026-04": { id: 1 } },
  priority: "low",
};

type Connect = (role?: string) => Promise<pg.Client>;

function test(name: string, work: (db: pg.Client, connect: Connect, url: string) => Promise<void>): void {
  Deno.test(`javascript outbox: ${name}`, { ignore: whyNoPostgres !== null }, async () => {
    await using stack = new AsyncDisposableStack();
    const server = await sharedPostgres();
    const connect: Connect = async (role) => {
      const client = new pg.Client(server.url("postgres", role));
      await client.connect();
      return stack.adopt(client, () => client.end());
    };
    await work(await connect(), connect, server.url());
  });
}

test("each combination of options reads as the recorder's event, in the order of emission", async (db) => {
  const outbox = new Outbox(db), recorder = new RecordingPylota(), options = Object.entries(OPTIONS);
  await outbox.install();
  await db.query("begin");
  for (let set = 0; set < 2 ** options.length; set++) {
    const event = { ...EVENT, data: { set }, ...Object.fromEntries(options.filter((_, i) => set >> i & 1)) };
    await emit(db, event);
    await recorder.sendBatch([{ ...event, tenant: `${set}` }]); // or it would be a duplicate
  }
  assert.equal(recorder.sent.length, 64);
  assert.deepEqual(await outbox.events(), recorder.sent.map((event) => ({ ...event, tenant: "acme" })));
});

test("emit returns the event's id, and writes nothing outside a transaction", async (db) => {
  await new Outbox(db).install();
  await db.query("begin");
  const id = await emit(db, EVENT);
  await db.query("commit");
  await assert.rejects(emit(db, EVENT), /db is not in a transaction/);

  await db.query("begin");
  const forgotten = assert.rejects(emit(db, EVENT), /await emit\(\) before you commit/);
  await db.query("commit");
  await forgotten;
  assert.deepEqual((await db.query("select id from pylota.outbox")).rows, [{ id }]);
});

test("an invalid event or client is a TypeError that leaves the transaction usable", async (db) => {
  const outbox = new Outbox(db);
  await outbox.install();
  await db.query("begin");
  for (
    const [event, message] of [
      ["acme", /has no tenant/],
      [{ ...EVENT, eventId: "1" }, /"eventId" is not an option/],
      [{ ...EVENT, owner: "" }, /"owner" is not valid/],
      [{ ...EVENT, channels: ["a,b"] }, /"channels" is not valid/],
      [{ ...EVENT, data: Promise.resolve({}) }, /data is a promise/],
      [{ ...EVENT, data: "{}" }, /data: it is JSON text/],
      [{ ...EVENT, data: JSON.parse(`{"a":${"[".repeat(61)}${"]".repeat(61)}}`) }, /deeper than 61/],
      [{ ...EVENT, data: { cents: NaN } }, /cents is NaN/],
      [{ ...EVENT, versions: { old: undefined } }, /versions\.old/],
    ] as const
  ) await assert.rejects(emit(db, event as never), { name: "TypeError", message });
  for (
    const [client, message] of [
      [undefined, /not a known database client/],
      [new RecordingPylota(), /not a known database client/],
      [Promise.resolve(db), /is a promise/],
      [() => {}, /did not return an array of rows/],
    ] as const
  ) {
    await assert.rejects(emit(client as never, EVENT), { name: "TypeError", message });
    await assert.rejects(async () => await new Outbox(client as never).events(), { message });
  }
  assert.deepEqual(await outbox.events(), []);
});

test("with types, events() fails for an event that production would reject", async (db) => {
  const types = { "order.paid": { schema: { properties: { order_id: { minimum: 1 } } } } };
  const outbox = new Outbox(db, { types, command: commandOf("pylota-webhooks") });
  const valid = [EVENT, { ...EVENT, tenant: "ten_01K6H0Q2V9ZC3M5N7P9R1S3T5V" }];
  await outbox.install();
  await db.query("begin");
  for (const event of valid) await emit(db, event);
  assert.deepEqual(await outbox.events(), valid);
  await emit(db, { ...EVENT, data: { order_id: -1 } });
  await emit(db, { ...EVENT, type: "order.payed" });
  await assert.rejects(outbox.events(), /2 of 4 events. The first is at index 2: .*order_id/);
});

test("parallel workers install it, and a newer version stays", async (db, connect) => {
  const workers = await Promise.all(Array.from({ length: 6 }, () => connect()));
  await Promise.all(workers.map((worker: pg.Client) => new Outbox(worker).install()));
  await db.query(INSTALL_SQL.replace(/(?<=outbox_version constant int := )\d+/, "999"));
  await new Outbox(db).install();
  assert.equal((await db.query("select from pg_proc where prosrc ~ 'int := 999'")).rowCount, 1);
});

test("install() upgrades an older outbox, and keeps its events", async (db) => {
  const outbox = new Outbox(db), event = { ...EVENT, event_id: "paid-1" };
  await db.query(await releasedSql());
  await db.query("begin");
  await emit(db, event);
  await db.query("commit");
  await outbox.install();
  await db.query("begin");
  await emit(db, { ...EVENT, priority: "low" });
  assert.deepEqual(await outbox.events(), [event, { ...EVENT, priority: "low" }]);
});

test("a missing outbox, a missing grant and another database are named", async (db, connect) => {
  await db.query("create role shop login");
  const outbox = new Outbox(await connect("shop"));
  await assert.rejects(outbox.clear(), /Cannot clear the outbox: .* missing: run your migrations/);
  await assert.rejects(outbox.install(), /permission denied for database postgres\. Connect as/);
  await new Outbox(db).install();
  await outbox.install();
  await assert.rejects(outbox.events(), /permission denied for schema pylota\. Connect as/);

  using sqlite = new DatabaseSync(":memory:");
  const query = async (sql: string) => sqlite.prepare(sql).all();
  await assert.rejects(new Outbox(query).install(), /the database is not PostgreSQL/);
  await assert.rejects(emit(query, EVENT), /the database is not PostgreSQL/);
});

test("a service delivers the event, and the kit then leaves that database alone", async (db, _, url) => {
  const outbox = new Outbox(db), copies = async () => (await db.query("table pylota.relayed")).rowCount;
  await outbox.install();
  await db.query("begin");
  await emit(db, { ...EVENT, data: { tags: new Set(["new"]) } });
  await db.query("commit");
  {
    await using service = await startService({
      command: commandOf("pylota-webhooks"),
      env: { PM_OUTBOX: url },
    });
    assert.deepEqual((await service.waitFor("order.paid", { timeoutMs: 30_000 })).data, { tags: ["new"] });
    await eventually("the relay keeps its copy", copies);
  }
  await assert.rejects(outbox.events(), /a relay serves this database/);
  await assert.rejects(outbox.clear(), /a relay serves this database/);
  assert.equal(await copies(), 1);
  await db.query("delete from pylota.service");
  await outbox.clear();
  assert.equal(await copies(), 0);
});
