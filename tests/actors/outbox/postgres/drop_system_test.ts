/** A developer drops, renames and clones a database while a relay is connected to it. */
import assert from "node:assert/strict";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { psql } from "../../../support/psql.ts";
import { eventually } from "../../../support/within.ts";
import { numbersOf, outbox, postgres } from "./outbox_world.ts";

const emit = (n: number): string =>
  `select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": ${n}}')`;

Deno.test(
  "outbox in PostgreSQL: relays let a database be cloned and dropped, and resume when it is back",
  postgres,
  outbox(async (w) => {
    const admin = w.server.url(), shop = w.server.url("shop"), url = w.server.url("shop", "relay");
    await psql(admin, "create role relay login; create database shop");
    await psql(shop, installSql({ relay: "relay" }));
    // One sleeps, one stands by, and one waits for a service that fails.
    w.relay({ url });
    w.relay({ url });
    w.relay({ url, relayer: () => Promise.reject(new Error("the store is away")) });
    const connected = () =>
      eventually(
        "all are connected",
        async () =>
          await psql(admin, "select count(*) from pg_stat_activity where usename = 'relay'") === "3",
      );
    await connected();
    await psql(admin, "create database empty template shop");
    await psql(shop, emit(1));
    await w.all(1);
    await connected();
    await psql(admin, "drop database shop");
    await eventually("the relays miss it", () => w.told()?.fault === "no_database");
    await psql(admin, "alter database empty rename to shop");
    await psql(shop, emit(2));
    await w.all(2);
    assert.deepEqual(await numbersOf(w, "order-1"), [1, 2]);
  }),
);
