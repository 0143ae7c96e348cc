/** Nothing that connects through a transaction pooler leaves state in the session that an application gets next. */
import assert from "node:assert/strict";
import { json } from "../../cli/support.ts";
import { PgBouncer, whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually } from "../../support/within.ts";
import { makeApi, makeEndpoint, makeTenant, TYPE } from "./support/api.ts";
import { FIRST_KEY, makePlace, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

/** The application's table, then all that a client could have left in the session. */
const SESSION = `select 'orders', count(*) from orders;
  select name, setting from pg_settings where source = 'session' and name <> 'application_name';
  select 'prepared', name from pg_prepared_statements;
  select 'listens', * from pg_listening_channels();
  select 'lock', objid from pg_locks where locktype = 'advisory' and pid = pg_backend_pid();
  select 'temporary', relname from pg_class where relpersistence = 't';`;

Deno.test(
  "transaction pooler: the store, the relay and the commands work, and leave the pool's one session as it was",
  { ignore: whyNoPostgres !== null || whyNoPgBouncer !== null },
  async () => {
    const server = await sharedPostgres();
    await psql(server.url(), "create database shop");
    await using bouncer = await PgBouncer.start(server, { poolSize: 1 });
    const PM_STORE = bouncer.url, PM_OUTBOX = bouncer.url.replace(/postgres$/, "shop");
    const pools = [PM_STORE, PM_OUTBOX];
    for (const url of pools) await psql(url, "create table orders (id int)");
    const assertUntouched = async (when: string) => {
      for (const url of pools) assert.equal(await psql(url, SESSION), "orders|0", when);
    };
    await using receiver = startReceiver();
    await using place = await makePlace({ PM_STORE, PM_OUTBOX, PM_ALLOWED_TARGETS: receiver.target });
    await json(place.env, ["outbox", "install"]);

    await using service = await startService(place.env);
    const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "producer");
    await makeEndpoint(call, tenant, receiver.url("/"));
    await psql(
      PM_OUTBOX,
      `select pylota.emit('${tenant}', n, '${TYPE}', jsonb_build_object('n', n::text)) from generate_series(1, 30) n`,
    );
    await eventually("the events arrive", () => receiver.arrivals.length === 30);
    const { findings } = await json(place.env, ["doctor", "--skip", "dns,endpoints"]);
    assert.ok(
      findings.some(({ check, status }: Record<string, string>) =>
        /^outbox SQL/.test(check!) && status === "ok"
      ),
    );
    await assertUntouched("while the service runs");

    await service.end("SIGKILL");
    await assertUntouched("after it was killed");
  },
);
