/** Only roles that were meant to can emit, however the outbox was installed. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { RELEASES } from "../../../support/releases.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { checkOutboxVersions } from "../../../../cli/doctor/outbox_versions.ts";
import type { Connection, PgError } from "../../../../lib/postgres/connection.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { readOutboxAccess } from "../../../../lib/postgres/outbox_access.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { json, pmail } from "../../../cli/support.ts";
import { PSQL } from "../../../support/postgres.ts";
import { runProgram } from "../../../support/within.ts";
import { outbox, postgres, type World } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const ROLES = ["analyst", "etl", "relay", "reports", "shop", "worker"];
const EMIT = "select pylota.emit('customer_42', 'order-1', 'order.paid', '{}')";
const USAGE = "grant usage on schema pylota to shop";
const DENIED = { code: "42501" };

/** Removes the outbox, and creates the roles. */
async function setUp(w: World): Promise<Connection> {
  const admin = await w.open();
  await admin.run(`set search_path = public; drop schema pylota cascade;
    ${ROLES.map((role) => `create role ${role} login;`).join("")}
    grant shop to worker; grant pg_read_all_data to reports; grant pg_write_all_data to etl`);
  return admin;
}

/** The roles whose calls succeed. The commands must report the same ones. */
async function emitters(w: World, database: string = "postgres"): Promise<string[]> {
  const found: string[] = [];
  for (const role of ROLES) {
    const session = await w.open(w.server.url(database, role));
    await session.run(EMIT).then(async () => {
      await session.run("select pylota.emit(1, 2, 'order.paid', '{}'::jsonb, channels => array['eu'])");
      await session.run(`select pylota.emit(1, 2, 'order.paid', '{}', headers => '{"X-Shop": "7"}')`);
      await session.run("select pylota.emit(1, 2, 'order.paid', '{}', priority => 'low')");
      found.push(role);
    }, (error: PgError) => assert.equal(error.code, DENIED.code));
    session.close();
  }
  assert.deepEqual((await readOutboxAccess(await w.open(w.server.url(database, "relay")))).emitters, found);
  return found;
}

async function diagnose(w: World): Promise<string> {
  const [, roles] = await checkOutboxVersions(w.api.kv, [w.server.url("postgres", "relay")], postgresPorts);
  return `${roles!.status}: ${roles!.found}`;
}

for (
  const [how, script] of Object.entries({
    "with named roles": installSql({ application: "shop", relay: "relay" }),
    "twice, and then usage alone": sql + sql + USAGE,
    "with usage alone, and then with a named role": `${sql}${USAGE};${installSql({ application: "worker" })}`,
    "with usage for public": `${sql}${USAGE}, public`,
    "with a role that reads its tables":
      `${sql}${USAGE}, analyst; grant select on all tables in schema pylota to analyst`,
    "under default privileges": `alter default privileges grant usage on schemas to analyst, public;
    alter default privileges grant execute on functions to analyst; ${sql}${USAGE}`,
  })
) {
  Deno.test(
    `outbox privileges: installed ${how}, only the application can call its functions`,
    postgres,
    outbox(async (w) => {
      const admin = await setUp(w);
      await admin.run(script);
      assert.deepEqual(await emitters(w), ["shop", "worker"]);
      const calls = await admin.rows<{ call: string }>(`select format('select pylota.%s(%s)', proname, (
        select string_agg(format('%I => %L::%s', name, case when type::text ~ 'json|]' then '{}' when type::text = 'name' then 'reports'
          when type::text = 'uuid' then gen_random_uuid()::text else '1' end, type), ', ')
        from unnest(proargtypes::regtype[], proargnames) argument (type, name)
      )) as call from pg_proc where pronamespace = 'pylota'::regnamespace
        and proname <> 'stamp' -- it only names the database`);
      assert.ok(calls.length > 100);
      for (const role of ["reports", "etl"]) {
        await admin.run(`set role ${role}`);
        for (const { call } of calls) await assert.rejects(admin.run(call), DENIED, `${role}: ${call}`);
      }
    }),
  );
}

Deno.test(
  "outbox privileges: an application's security definer function emits for a role without grants",
  postgres,
  outbox(async (w) => {
    const admin = await setUp(w);
    await admin.run(
      `${sql}${USAGE}; create function pay() returns uuid language sql security definer as $$ ${EMIT} $$;
    alter function pay owner to shop; grant analyst to reports`,
    );
    await (await w.open(w.server.url("postgres", "analyst"))).run("select pay()");
    const reports = await w.open(w.server.url("postgres", "reports"));
    await reports.run(`create temp view own as ${EMIT}; grant select on own to analyst; set role analyst`);
    await assert.rejects(reports.run("select * from own"), DENIED, "a change of role is not such a function");
    await admin.run(installSql({ application: "shop" }));
    await reports.run("reset role; select pay()");
  }),
);

Deno.test(
  "outbox privileges: an upgrade keeps and prints the roles with usage, and asks before it denies the others",
  postgres,
  outbox(async (w) => {
    const admin = await setUp(w), kept = ["relay", "shop", "worker"];
    await admin.run(
      `${await releasedSql(RELEASES["0.12.0"])}${USAGE}, relay; grant select on pylota.outbox to shop`,
    );
    const env = { PM_OUTBOX: w.server.url() };
    assert.match(
      (await pmail(env, "outbox", "install")).stderr,
      /could no longer emit.*: etl, reports.*--yes/,
    );
    assert.ok((await readOutboxAccess(admin)).emitters.includes("etl"), "nothing was changed");
    const printed = await json(env, ["outbox", "install", "--yes"]);
    assert.deepEqual([printed.emitters, printed.denied], [kept, ["etl", "reports"]]);
    assert.deepEqual(await emitters(w), kept);
    assert.match(await diagnose(w), /^warning: etl can send events by writing/);
    await admin.run(
      `drop role etl; revoke execute on function pylota.emit(text, text, text, json, text) from relay; ${sql}`,
    );
    assert.equal(await diagnose(w), "ok: only shop, worker, superusers may emit");
  }),
);

Deno.test(
  "outbox privileges: an upgrade by psql keeps and prints the roles that relied on usage for public",
  postgres,
  outbox(async (w) => {
    await (await setUp(w)).run(`${await releasedSql()} grant usage on schema pylota to public`);
    const { stderr } = await runProgram(PSQL, ["-X", w.server.url(), "-c", installSql({})]);
    assert.match(
      stderr,
      /NOTICE: +Roles that may emit.*shop.*\nWARNING: +Roles that can no longer emit.*: reports\./,
    );
    assert.deepEqual(await emitters(w), ROLES.filter((role) => role !== "reports"));
  }),
);

Deno.test(
  "outbox privileges: after a restore without privileges, no role emits until it gets a grant",
  postgres,
  outbox(async (w) => {
    const admin = await setUp(w), dump = join(w.server.folder, "outbox.dump"), url = w.server.url("restored");
    await admin.run(installSql({ application: "shop" }));
    await admin.run("create database restored");
    await runProgram(join(dirname(PSQL), "pg_dump"), ["--no-privileges", "-f", dump, w.server.url()]);
    assert.equal((await runProgram(PSQL, ["-X", "-f", dump, url])).stderr, "");
    assert.deepEqual(await emitters(w, "restored"), []);
    await (await w.open(url)).run(USAGE);
    assert.deepEqual(await emitters(w, "restored"), ["shop", "worker"]);
  }),
);
