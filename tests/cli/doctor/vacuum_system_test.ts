/** The doctor names a PostgreSQL transaction that holds back vacuum. */
import assert from "node:assert/strict";
import { checkVacuum, LONG_TRANSACTIONS } from "../../../actors/doctor/vacuum.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { Connection } from "../../../lib/postgres/connection.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { open, test } from "../../lib/store/postgres/support.ts";
import { PgServer } from "../../support/postgres.ts";
import { eventually } from "../../support/within.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { type Json, json } from "../support.ts";

test("the doctor warns of a long transaction, also of another role, and still exits with 0", async () => {
  const admin = (await sharedPostgres()).url();
  await psql(admin, "create role hooks login password 'pw'; grant create on database postgres to hooks");
  const url = Object.assign(new URL(admin), { username: "hooks", password: "pw" }).href;
  const secrets = ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"].map((
    name,
    i,
  ) => [name, btoa(`${i}`.repeat(32))]);
  await using place = await makePlace({ PM_STORE: url, ...Object.fromEntries(secrets) });
  await using _ = await startService(place.env);
  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const found = async (...args: string[]): Promise<Json[]> =>
    (await json(env, ["doctor", ...args])).findings.filter(({ check }: Json) => check === "vacuum");

  using stack = new DisposableStack();
  const report = stack.adopt(await Connection.open(admin, postgresPorts), (one) => one.close());
  await report.run("set application_name = monthly_report");
  await report.run("begin isolation level repeatable read");
  const [{ pid } = {}] = await report.rows("select pg_backend_pid() as pid");
  assert.deepEqual(await found("--skip", "dns"), []);
  await psql(
    admin,
    `set synchronous_commit = off;
    do $$ begin for i in 1..${LONG_TRANSACTIONS} loop perform txid_current(); commit; end loop; end $$`,
  );
  for (const args of [["--skip", "dns"], ["--api", "--skip", "dns,concurrency"]]) {
    const [finding] = await found(...args);
    assert.equal(finding.status, "warning");
    assert.match(
      finding.found,
      new RegExp(`process ${pid} .*database postgres, application monthly_report.* while 10,\\d+ others ran`),
    );
  }

  await psql(admin, "grant pg_read_all_stats to hooks");
  using store = await open(url);
  assert.deepEqual(await checkVacuum(store), [], "where its start is known, its age decides");
  const [oldest] = await store.oldestTransactions!(),
    later = { ...oldest!, ageMs: oldest!.ageMs! + 5 * MINUTE_MS };
  const [finding] = await checkVacuum({ oldestTransactions: () => Promise.resolve([later]) });
  assert.match(finding!.found, /open for \d+ minutes/);

  await psql(admin, "revoke select on pg_stat_activity from public");
  assert.deepEqual(await store.oldestTransactions!(), []);
});

test("the doctor names a prepared transaction, a standby and a slot to a plain role, and its fixes work", async () => {
  await using server = await PgServer.start({ settings: { max_prepared_transactions: "2" } });
  const admin = server.url();
  await psql(admin, "create role hooks login password 'pw'; grant create on database postgres to hooks");
  using store = await open(Object.assign(new URL(admin), { username: "hooks", password: "pw" }).href);
  /** The finding with these words, as it will be once its holder is old. */
  const finding = async (words: RegExp): Promise<Json> => {
    const aged = (await store.oldestTransactions!())
      .map((one) => ({ ...one, ageMs: null, transactionsSince: LONG_TRANSACTIONS }));
    const findings = await checkVacuum({ oldestTransactions: () => Promise.resolve(aged) });
    return findings.find(({ found }) => words.test(found));
  };

  await psql(admin, "begin; create table report (); prepare transaction 'it''s $& late'");
  assert.deepEqual(await checkVacuum(store), [], "it is young");
  const prepared = await finding(/prepared transaction 'it''s \$& late' \(role \w+, database postgres\)/);
  await psql(admin, /commit prepared '.*'/.exec(prepared.mend)![0]);
  assert.equal(await finding(/prepared/), undefined);

  await psql(admin, "select pg_create_physical_replication_slot('reports')");
  const feedback = {
    max_prepared_transactions: "2",
    hot_standby_feedback: "on",
    wal_receiver_status_interval: "1",
  };
  {
    await using _ = await server.standby({ settings: feedback });
    await eventually("the standby is named", () => finding(/standby of process \d+ \(role /));
  }
  {
    await using _ = await server.standby({ settings: { ...feedback, primary_slot_name: "reports" } });
    await eventually("the slot is named", () => finding(/slot 'reports' \(active/));
  }
  const slot = await eventually("the slot is left behind", () => finding(/slot 'reports' \(inactive/));
  await psql(admin, /select .*\)/.exec(slot.mend)![0]);
  assert.equal(await finding(/slot/), undefined);
});
