/** The outbox is installed, and again with a new release, while the application works. Who may emit can do no more. */
import assert from "node:assert/strict";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { within } from "../../../support/within.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: who may emit cannot run code of his own with the rights of the outbox's owner",
  postgres,
  outbox(async (w) => {
    const admin = await w.open();
    await admin.run("create role application login; grant usage on schema pylota to application");
    const app = await w.open(w.server.url("postgres", "application"));
    await app.run(`
      create type pg_temp.own as (x text);
      create function pg_temp.text_of(pg_temp.own) returns text language sql as 'select current_user::text';
      create cast (pg_temp.own as text) with function pg_temp.text_of(pg_temp.own) as implicit;
      create temp table rounds (tenant pg_temp.own, owner text, batch bigint, asked_at timestamptz)`);
    const functions = await admin.rows<{ name: string }>(
      "select proname as name from pg_proc where pronamespace = 'pylota'::regnamespace and prorettype = 'trigger'::regtype",
    );
    assert.ok(functions.length > 0);
    for (const { name } of functions) {
      const trigger =
        `create trigger own after delete on rounds for each row execute function pylota.${name}()`;
      await assert.rejects(app.run(trigger), { code: "42501" }, name);
    }
    await emit(app, "order-1");

    await admin.run("grant execute on all functions in schema pylota to application");
    for (const { name } of functions) {
      const misuse =
        `create trigger own before update on rounds for each row execute function pylota.${name}();
        insert into rounds values (row('x'), 'o', 1, now()); update rounds set batch = 2`;
      await assert.rejects(app.run(misuse), { code: "42501" }, name);
    }
  }),
);

Deno.test(
  "outbox in PostgreSQL: it is installed again while transactions that emitted and a relay's turn are open, and others go on",
  postgres,
  outbox(async (w) => {
    const [app, relay, other, admin] = await Promise.all([w.open(), w.open(), w.open(), w.open()]);
    await app.run("begin");
    await emit(app, "order-1");
    await relay.run("begin; select from pylota.outbox, pylota.commits, pylota.service");
    await within("it is installed", admin.run(sql));
    await within("somebody else emits", emit(other, "order-2"));
    await app.run("commit");
    await relay.run("commit");
    w.relay();
    await w.all(2);
  }),
);
