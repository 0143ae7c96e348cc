/** Each owner's events go out in the order of their commits, whatever transactions do, and emitting blocks nobody. */
import assert from "node:assert/strict";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { within } from "../../../support/within.ts";
import { emit, outbox, postgres, queueOver, type World } from "./outbox_world.ts";

const CONNECTIONS = 16;
const pick = <T>(items: readonly T[]): T => items[Math.floor(Math.random() * items.length)]!;

/** Runs `work` on each of the application's connections, so often. */
async function many(w: World, times: number, work: (app: Connection, n: number) => Promise<void>) {
  const apps = await Promise.all(Array.from({ length: CONNECTIONS }, () => w.open()));
  await within(
    "the application has done its work",
    Promise.all(apps.map(async (app, i) => {
      for (let n = 0; n < times; n++) await work(app, i * times + n);
    })),
  );
}

Deno.test(
  "outbox in PostgreSQL: order follows commits, also where events were emitted the other way round",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), owners = Array.from({ length: 4 }, (_, i) => `order-${i}`);
    await app.run("create table ledger (owner text primary key, done int[] not null default '{}')");
    await app.rows("insert into ledger select unnest($1::text[])", [`{${owners}}`]);
    w.relay();
    const times = 25;
    await many(w, times, async (app, n) => {
      // Emitted first, by anybody. Who comes next is decided by the row's lock.
      const some = new Set([pick(owners), pick(owners)]);
      await app.run("begin");
      for (const owner of some) await emit(app, owner, { n });
      for (const owner of [...some].sort()) {
        await app.rows("update ledger set done = done || $2::int where owner = $1", [owner, `${n}`]);
      }
      await app.run("commit");
    });
    const ledger = await app.rows<{ owner: string; done: string }>("select * from ledger");
    const done = ledger.map(({ owner, done }) => ({ owner, done: JSON.parse(`[${done.slice(1, -1)}]`) }));
    const arrived = await w.all(done.reduce((sum, { done }) => sum + done.length, 0));
    for (const { owner, done: expected } of done) {
      const own = arrived.filter((event) => event.owner === owner).sort((a, b) => a.sequence! - b.sequence!);
      assert.deepEqual(own.map(({ data }) => data.n), expected, owner);
    }
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: emitting is in no deadlock with deferred foreign keys and locked rows",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run(`create table customers (id int primary key, name text);
    create table orders (id serial primary key, customer int references customers deferrable initially deferred);
    insert into customers select n, '' from generate_series(0, 1) n`);
    await many(w, 40, async (app, n) => {
      const [a, b] = pick([["a", "b"], ["b", "a"]]);
      await app.run("begin");
      // One half waits at its commit for rows that the other half has locked. That one emits for the same owners.
      if (n % 2 === 0) {
        await emit(app, a!);
        await emit(app, b!);
        await app.run(`insert into orders (customer) values (${n % 3 % 2})`);
      } else {
        await app.run(`select from customers where id = ${n % 3 % 2} for update`);
        await emit(app, b!);
        await emit(app, a!);
      }
      await app.run("commit");
    });
    const [row] = await app.rows("select deadlocks from pg_stat_database where datname = current_database()");
    assert.equal(row!.deadlocks, "0");
  }),
);

Deno.test(
  "outbox in PostgreSQL: a check of all constraints in the middle locks nobody, and the order still follows commits",
  postgres,
  outbox(async (w) => {
    const [one, other] = [await w.open(), await w.open()];
    await one.run("begin");
    await emit(one, "order-1", { n: 2 });
    await one.run("set constraints all immediate");
    await emit(one, "order-1", { n: 3 });
    await within("another transaction commits", emit(other, "order-1", { n: 1 }));
    await one.run("commit");
    w.relay();
    assert.deepEqual((await w.all(3)).map(({ data }) => data.n), [1, 2, 3]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a transaction that commits late is not skipped, and holds up nobody else",
  postgres,
  outbox(async (w) => {
    w.relay();
    const app = await w.open();
    await app.run("begin; set local pylota.notify = off");
    await emit(app, "order-1", { n: 0 });
    await app.run("prepare transaction 'late'"); // it has its place in the order
    for (let n = 1; n <= 20; n++) await emit(app, null, { n });
    await w.all(20);
    await app.run("commit prepared 'late'");
    assert.equal((await w.all(21)).at(-1)!.data.n, 0);
  }, { settings: { max_prepared_transactions: "2" } }),
);

Deno.test(
  "outbox in PostgreSQL: while a long transaction keeps deleted rows alive, no turn reads them again",
  postgres,
  outbox(async (w) => {
    const long = await w.open(),
      app = await w.open(),
      relay = await w.open(),
      queue = await queueOver(relay, "service");
    await long.run("begin isolation level repeatable read; create table work (id int)");
    const pagesRead = async () => {
      const [row] = await relay.rows(
        `select sum(pg_stat_get_xact_blocks_fetched(oid)) as read from pg_class
        where relnamespace = 'pylota'::regnamespace`,
      );
      return Number(row!.read);
    };
    const turn = async () => {
      const before = await pagesRead(), events = (await queue.take("next"))!, after = await pagesRead();
      await queue.keep(events, [], events);
      return after < before ? after : after - before; // the session counts from zero once a second
    };
    const reads: number[] = [];
    for (let n = 0; n < 200; n++) {
      await Promise.all(Array.from({ length: 10 }, (_, i) => emit(app, `order-${i}`)));
      reads.push(await turn());
    }
    const [first, last] = [reads.slice(1, 21), reads.slice(-20)].map((some) => Math.max(...some));
    assert.ok(last! <= 2 * first!, `pages read: ${first} at first, ${last} in the end`);
  }),
);
