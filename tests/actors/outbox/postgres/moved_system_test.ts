/** Logical replication copies an outbox's rows, but not its sequence. No transaction fails, and the order holds. */
import assert from "node:assert/strict";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { eventually, within } from "../../../support/within.ts";
import { drained, emit, numbersOf, outbox, postgres } from "./outbox_world.ts";

const RESTART = "alter sequence pylota.places restart";
const upTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1);

async function emitRange(
  app: Connection,
  first: number,
  last: number,
  owner: string = "order-1",
): Promise<void> {
  for (let n = first; n <= last; n++) await emit(app, owner, { n });
}

Deno.test(
  "outbox in PostgreSQL: a database that is moved by logical replication sends what waited, then what is new",
  postgres,
  outbox(async (w) => {
    const source = await w.open(), url = w.server.url("moved");
    await source.run("create database moved");
    await source.run("create publication everything for all tables");
    await source.run("select pg_create_logical_replication_slot('move', 'pgoutput')");
    const target = await w.open(url);
    await target.run(sql);
    await target.run(
      `create subscription move connection '${w.server.url()}' publication everything with (create_slot = false, copy_data = false)`,
    );
    const relay = w.relay();
    await emitRange(source, 1, 5);
    await drained(source);
    await relay.stop();
    await emitRange(source, 6, 10);
    await eventually(
      "the copy has caught up",
      async () => (await target.rows("select from pylota.outbox where data ->> 'n' = '10'")).length === 1,
    );
    await target.run("alter subscription move disable");
    await source.run("delete from pylota.relayed; delete from pylota.commits; delete from pylota.service"); // needs replica identities
    await emitRange(target, 11, 30);
    w.relay({ url });
    await drained(target);
    assert.deepEqual(await numbersOf(w, "order-1"), upTo(30));
    assert.deepEqual(w.failures, []);
  }, { settings: { wal_level: "logical", wal_retrieve_retry_interval: "100ms" } }),
);

for (
  const [isolation, setBack] of [
    ["read committed", "select setval('pylota.places', 3)"],
    ["repeatable read", RESTART],
    ["serializable", "select setval('pylota.places', 3)"],
  ] as const
) {
  Deno.test(
    `outbox in PostgreSQL: concurrent ${isolation} transactions repair a sequence that is behind, without a relay`,
    postgres,
    outbox(async (w) => {
      const apps = await Promise.all(upTo(6).map(() => w.open()));
      for (const app of apps) await app.run(`set default_transaction_isolation = '${isolation}'`);
      for (const first of [1, 6, 11]) {
        await within(
          "all commit",
          Promise.all(apps.map((app, i) => emitRange(app, first, first + 4, `order-${i}`))),
        );
        await apps[0]!.run(setBack);
      }
      w.relay();
      await w.all(15 * apps.length);
      for (const i of apps.keys()) assert.deepEqual(await numbersOf(w, `order-${i}`), upTo(15));
    }),
  );
}
