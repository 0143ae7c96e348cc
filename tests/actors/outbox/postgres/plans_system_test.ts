/** A queue's statistics usually say that it is empty. A turn must not read all of it because of that. */
import assert from "node:assert/strict";
import { outbox, postgres, queueOver } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: a turn reads only its own rows, also when the statistics say that there are none",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), session = await w.open();
    await app.run(`alter table pylota.outbox set (autovacuum_enabled = off);
    select pylota.emit('customer_42', 'order-' || n, 'order.paid', '{}') from generate_series(1, 500) n;
    update pg_class set reltuples = 0, relpages = 10 where relnamespace = 'pylota'::regnamespace and relkind in ('r', 'i')`);
    const queue = await queueOver(session, "service"), events = (await queue.take("next"))!.slice(0, 4);
    const rowsRead = async (): Promise<number> => {
      const [row] = await session.rows(
        `select sum(pg_stat_get_xact_tuples_returned(oid)) as rows from pg_class
      where relnamespace = 'pylota'::regnamespace`,
      );
      return Number(row!.rows);
    };
    // The counters may be reset after the transaction, so they are read just before its commit.
    const before = await rowsRead(), run = session.run.bind(session);
    let read = Infinity;
    session.run = async (commit) => {
      read = await rowsRead() - before;
      await run(commit);
    };
    const kept = events.slice(2).map((event) => ({ event, refusal: null }));
    await queue.keep(events.slice(0, 2), kept, events, { id: "receipt", tenants: ["a", "a"] });
    assert.ok(read < 20, `${read} rows were read`);
    assert.deepEqual(await app.rows("select count(*) as all, count(position) as kept from pylota.outbox"), [{
      all: "498",
      kept: "2",
    }]);
  }),
);
