/**
 * `deno task bench partitions [EVENTS]`: a history of 30 days in one table and in daily partitions, on PostgreSQL.
 * It prints the server's CPU time (Linux only) and WAL for what the store does. See `docs/decisions/postgres-tables.md`.
 */
import { Connection } from "../lib/postgres/connection.ts";
import { postgresPorts } from "../runtimes/deno/sockets.ts";
import { PgServer } from "../tests/support/postgres.ts";

const DAYS = 30, CALLS = 500, EVENTS = Number(Deno.args[0] ?? 300_000), PER_DAY = EVENTS / DAYS;
if (!(PER_DAY > 0 && PER_DAY % 100 === 0)) {
  throw new Error("Cannot run: EVENTS must be a positive multiple of 3000.");
}

const COLUMNS = "version bigint, day int, key bytea, value bytea";
const TABLES: Record<string, string> = {
  single:
    `create table single (${COLUMNS}, primary key (key)); alter table single alter value set storage external`,
  daily: `create table daily (${COLUMNS}, primary key (key, day)) partition by list (day);` +
    Array.from(
      { length: DAYS + 1 },
      (_, day) => `create table day_${day} partition of daily for values in (${day})`,
    ).join(";"),
};
/** The rows of the events $1 to $2, with the standard load's sizes: event, index and attempt. */
const ROWS = `select 1 as version, least(n / ${PER_DAY}, ${DAYS}) as day,
    (rpad(family || n % tenants, width) || lpad(n::text, 26))::bytea as key, repeat('x', bytes)::bytea as value
  from generate_series($1::int, $2::int) n,
    lateral (values ('e', 1, 6, 575), ('t', 10, 44, 130), ('a', 10, 46, 380)) f (family, tenants, width, bytes) order by n`;
const NEWEST = "where key > 't3' and key < 't4' order by key desc limit 16";

await using server = await PgServer.start({ settings: { autovacuum: "off", max_wal_size: "8GB" } });
const db = await Connection.open(server.url(), postgresPorts);
await db.run(
  "set plan_cache_mode = force_generic_plan; set enable_seqscan = off; set enable_bitmapscan = off; set jit = off",
);
const results: Record<string, Record<string, string>> = {};

async function used(): Promise<[cpuUs: number, walBytes: number]> {
  const [row] = await db.rows("select pg_current_wal_insert_lsn() - '0/0' as wal");
  return [parseInt(await Deno.readTextFile(`/proc/${db.backend}/schedstat`)) / 1_000, Number(row!.wal)];
}

for (const [table, create] of Object.entries(TABLES)) {
  const measure = async (
    what: string,
    calls: number,
    units: number,
    call: (i: number) => Promise<unknown>,
  ): Promise<void> => {
    const before = await used();
    for (let i = 0; i < calls; i++) await call(i);
    const [cpuUs, wal] = (await used()).map((now, i) => Math.round((now - before[i]!) / units));
    (results[what] ??= {})[table] = `${cpuUs} µs, ${wal} B`;
  };
  const insert = (from: number, to: number) =>
    db.rows(`insert into ${table} ${ROWS}`, [`${from}`, `${to}`], true);
  await db.run(create);
  await insert(0, EVENTS - 1);
  await db.run(`vacuum analyze ${table}`);
  const byKey = `select version from ${table} where key = $1 and day = $2`;
  await measure("write an event", CALLS, CALLS, (i) => insert(EVENTS + i, EVENTS + i));
  for (const isPrepared of [true, false]) {
    const how = isPrepared ? "" : ", behind a pooler";
    await measure(
      `read an event${how}`,
      CALLS,
      CALLS,
      (i) => db.rows(byKey, [`e0${`${i}`.padStart(30)}`, "0"], isPrepared),
    );
    await measure(
      `list the newest${how}`,
      CALLS,
      CALLS,
      () => db.rows(`select key from ${table} ${NEWEST}`, [], isPrepared),
    );
  }
  await db.run("checkpoint");
  if (table === "daily") await measure("remove an event", 1, PER_DAY, () => db.run("drop table day_0"));
  else {
    const remove = `delete from single where key = any(array(select key from (${ROWS}) old))`;
    await measure(
      "remove an event",
      PER_DAY / 100,
      PER_DAY,
      (i) => db.rows(remove, [`${100 * i}`, `${100 * i + 99}`], true),
    );
    await db.run("checkpoint");
    await measure("vacuum, for each removed event", 1, PER_DAY, () => db.run("vacuum single"));
  }
}
db.close();
console.table(results);
