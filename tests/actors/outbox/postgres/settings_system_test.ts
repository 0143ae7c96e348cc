/** Databases have encodings, collations and settings of their own. Events arrive from all of them. */
import assert from "node:assert/strict";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { eventually } from "../../../support/within.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";

for (const encoding of ["LATIN1", "WIN1252", "SQL_ASCII"]) {
  Deno.test(
    `outbox in PostgreSQL: a database in ${encoding} emits its letters, and may be told of others`,
    postgres,
    outbox(async (w) => {
      const admin = await w.open(), url = w.server.url("old");
      await admin.run(`create database old encoding '${encoding}' template template0`);
      const app = await w.open(url);
      await app.run(sql);
      const tenant = encoding === "LATIN1" ? "Ärzte" : "Ärzte €";
      await emit(app, "Größe", { n: 1 }, { tenant, id: "Ä1" });
      await emit(app, "Straße", { n: 2 }, { tenant });
      const reason = { code: "invalid_request", message: "Not “日本”: 😀", fix: "Say €." };
      w.relay({
        url,
        send: async (events) => {
          const refused = events.map((event) => event.includes("Straße"));
          const answers = await w.send(events.filter((_, i) => !refused[i]));
          return refused.map((is) => is ? reason : answers.shift()!);
        },
      });
      assert.deepEqual((await w.all(1)).map(({ owner }) => owner), ["Größe"]);
      const told = await eventually("people are told", () => w.told()?.refused.count === 1 && w.told());
      const { code, message, fix, owner } = told.refused.events[0]!;
      assert.deepEqual({ code, message, fix, owner }, { ...reason, owner: "Straße" });
    }),
  );
}

Deno.test(
  "outbox in PostgreSQL: emit takes texts from columns of any collation",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run(`
      create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
      create table customers (id text collate caseless, name text collate "C", city text collate "POSIX");
      insert into customers values ('a', 'b', 'c');
      select pylota.emit(id, id, 'order.paid', '{}') from customers;
      select pylota.emit(city, name, 'order.paid', '{}') from customers`);
    w.relay();
    await w.all(2);
  }),
);

Deno.test(
  "outbox in PostgreSQL: serializable transactions with events of different owners do not fail each other",
  postgres,
  outbox(async (w) => {
    const admin = await w.open();
    // As autovacuum leaves it: empty, and known to be so.
    await admin.run("vacuum analyze pylota.rounds");
    const [one, two] = await Promise.all([w.open(), w.open()]);
    const begin = async (app: Connection, owner: string) => {
      await app.run("begin isolation level serializable");
      await emit(app, owner);
      await app.run("set constraints all immediate");
    };
    await begin(one, "order-1");
    await begin(two, "order-2");
    await one.run("commit");
    await two.run("commit");
    w.relay();
    await w.all(2);
  }),
);

Deno.test(
  "outbox in PostgreSQL: emit refuses a session whose triggers are off, for its event would never be sent",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run("set session_replication_role = replica");
    await assert.rejects(emit(app, "order-1"), /triggers are off/);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a relay works whatever settings its role has, and where each new table hides its rows",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run(`
      drop schema pylota cascade;
      create function hide() returns event_trigger language plpgsql as $$
        declare made record;
        begin
          for made in select * from pg_event_trigger_ddl_commands() where command_tag = 'CREATE TABLE' loop
            execute format('alter table %s enable row level security', made.object_identity);
          end loop;
        end $$;
      create event trigger hide on ddl_command_end when tag in ('CREATE TABLE') execute function hide()`);
    await app.run(sql);
    await app.run(`
      create schema odd;
      create function odd.now() returns timestamptz language sql as $$ select timestamptz '1999-01-01' $$;
      create role relay login;
      grant usage on schema pylota, odd to relay;
      grant select, update, delete on pylota.outbox, pylota.commits to relay;
      grant select on sequence pylota.places to relay;
      grant select, insert, delete on pylota.service, pylota.relayed to relay;
    grant insert on pylota.outbox to relay;
      alter role relay set search_path = odd, pg_catalog;
      alter role relay set default_transaction_isolation = 'serializable';
      alter role relay set statement_timeout = '2s'`);
    await emit(app, "order-1", {}, { type: "order.sent" });
    w.relay({ url: w.server.url("postgres", "relay") });
    await eventually("it is refused", () => w.told()?.refused.count === 1);
    await w.register("order.sent");
    await w.all(1); // it is tried again, by PostgreSQL's own clock
    assert.deepEqual(w.failures, []);
  }),
);
