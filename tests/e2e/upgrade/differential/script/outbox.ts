/** The outbox in an application's PostgreSQL: its commands, its SQL and its grants. */
import { PgServer } from "../../../../support/postgres.ts";
import { psql } from "../../../../support/psql.ts";
import { eventually } from "../../../../support/within.ts";
import type { Expectation } from "../compare/outcome.ts";
import type { Session } from "../run/session.ts";

/** Starts a server, and sets `DATABASE` and a variable for each role. */
async function startDatabase(s: Session, ...roles: string[]): Promise<PgServer> {
  const server = await PgServer.start();
  s.set({ DATABASE: server.url() });
  for (const role of roles) {
    await psql(server.url(), `create role ${role} login password 'secret'`);
    s.env[role.toUpperCase()] = server.url("postgres", `${role}:secret`);
  }
  return server;
}

/** Runs the relay until only refused events are left. */
async function relay(s: Session, refused: number): Promise<void> {
  const relay = s.start("relay --postgres $DATABASE");
  const state = "select count(*), count(refused_at) from pylota.outbox";
  await eventually(
    "the outbox is relayed",
    async () => await psql(s.env.DATABASE!, state) === `${refused}|${refused}`,
  );
  await relay.end("SIGINT");
}

export async function outboxCommands(s: Session): Promise<void> {
  await using _server = await startDatabase(s);
  await s.run("outbox install --postgres $DATABASE");
  s.set({ REFUSED: await psql(s.env.DATABASE!, "select pylota.emit('acme', null, 'order.unknown', '{}')") });
  await relay(s, 1);
  await s.run("outbox status --postgres $DATABASE");
  await s.run("outbox drop $REFUSED --postgres $DATABASE --yes");
  await s.run("outbox release --postgres $DATABASE");
}

const EMITS: readonly string[] = [
  `'acme', 'order-1', 'order.paid', '{"form": 1, "total": 42.50}'`,
  `'acme', null, 'order.paid', jsonb_build_object('form', 2, 'a', true)`,
  `'acme', 1001, 'order.paid', json_build_object('form', 3), 7`,
  `'acme'::varchar, 1001.00, 'order.paid'::varchar, '{"form": 4}'::json, 'own-id'`,
  `'acme', 'order-5', 'order.paid', '{"form": 5}', channels => array['eu']`,
  `tenant => 'acme', owner => null, type => 'order.paid', data => '{"form": 6}'`,
];
const INVALID_EMITS: readonly string[] = [
  `null, null, 'order.paid', '{}'`,
  `'acme', null, 'not a type', '{}'`,
  `'acme', null, 'order.paid', '[1]'`,
  `'acme', null, 'order.paid', null`,
];

export async function outboxSql(s: Session): Promise<void> {
  s.scene = "outbox SQL";
  await s.serve();
  await using _server = await startDatabase(s, "shop", "early", "late", "other");
  const sql = (role: string, statement: string, kind?: Expectation["kind"]) =>
    s.run(`$${role} -XqAt -v VERBOSITY=sqlstate -c "${statement.replaceAll('"', '\\"')}"`, {
      program: "psql",
      kind,
    });
  await s.api("PUT", "/v1/event-types/order.paid", {});
  await s.api("PUT", "/v1/tenants/acme", { name: "Acme" });
  await s.api("POST", "/v1/tenants/acme/webhooks", { url: "$RECEIVER/in", events: ["*"], secret: "$SECRET" });

  // An application has the previous release's outbox, and upgrades it with a migration of its own.
  await s.run("outbox install --postgres $DATABASE", { program: "previous" });
  await sql("DATABASE", "grant usage on schema pylota to early");
  await s.run("outbox install --print > migration.sql");
  await s.run("$DATABASE -Xq -v ON_ERROR_STOP=1 -f migration.sql 2>/dev/null", { program: "psql" });
  await sql("DATABASE", "grant usage on schema pylota to late");
  const trial = "begin; select pylota.emit('acme', null, 'order.paid', '{}'); rollback";
  for (const role of ["EARLY", "LATE", "OTHER"]) await sql(role, trial, "check");

  await s.run("outbox install --postgres $DATABASE --application shop");
  for (const values of INVALID_EMITS) {
    await sql("SHOP", `begin; select pylota.emit(${values}); rollback`, "invalid");
  }
  for (const values of EMITS) await sql("SHOP", `select pylota.emit(${values})`);
  await sql(
    "DATABASE",
    "select json_agg(o order by data::json->>'form') from (select id, tenant, owner, type, data from pylota.outbox) o",
  );
  await relay(s, 0);
  await s.requests("/in", EMITS.length);
}
