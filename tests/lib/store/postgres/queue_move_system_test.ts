/** U1: the queue of an older store moves into its table when the store is opened, or the opening says why not. */
import assert from "node:assert/strict";
import { checkoutOf } from "../../../support/checkouts.ts";
import { RELEASES } from "../../../support/releases.ts";
import { Connection } from "../../../../lib/postgres/connection.ts";
import type { Key } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { BadLine } from "../../../support/bad_line.ts";
import { ManualTime } from "../../../support/manual_time.ts";
import { PgBouncer } from "../../../support/pgbouncer.ts";
import { PgServer } from "../../../support/postgres.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { within } from "../../../support/within.ts";
import { createFirstSchema, familiesIn, isMoved, open, setAll, test } from "./support.ts";
import { realIds, realNow } from "../../../../lib/runtime/ports.ts";

const JOBS = 4_000, JOB: Key<number> = ["job", 0];

/** Gives jobs new keys all over their range, as claims do, and counts each claim in the job and in the history. */
function startClaiming(kv: Kv, name: string): { stop(): Promise<number> } {
  let isStopped = false, claims = 0;
  const running = (async () => {
    for (let n = 1; !isStopped || claims === 0; n++) {
      try {
        for await (
          const job of kv.list<number>({ prefix: ["job"], start: ["job", n * 613 % JOBS] }, { limit: 1 })
        ) {
          const { ok } = await kv.atomic().check(job).delete(job.key)
            .set<number>(["job", n * 997 % JOBS, name, n], job.value + 1).set<number>(["attempt", name, n], 1)
            .commit();
          if (ok) claims++;
        }
      } catch (error) {
        if ((error as Error).name !== "StoreError") throw error; // each release has its own class
      }
    }
    return claims;
  })();
  running.catch(() => {}); // `stop` reports it
  return { stop: () => (isStopped = true, within("the claims end", running)) };
}

for (const isPooled of [false, true]) {
  test(`U1: the queue moves beside the previous release, ${isPooled ? "behind a pooler" : "directly"}`, async () => {
    const server = await sharedPostgres(), admin = server.url();
    await using bouncer = isPooled ? await PgBouncer.start(server) : null;
    const root = await checkoutOf(RELEASES["0.15.0"]!);
    const release = await import(`${root}runtimes/deno/store/storage.ts`),
      url = bouncer?.url ?? admin;
    using stack = new DisposableStack();
    const ports = { ...postgresPorts, ids: realIds(), now: realNow, timers: new ManualTime().group().timers };
    // Its timers stand still, so it moves no row itself.
    const openOld = async (): Promise<Kv> =>
      stack.adopt<Kv>((await release.openStore(url, ports)).kv, (kv) => kv.close());
    await createFirstSchema(admin);
    const old = await openOld();
    await setAll(old, Array.from({ length: JOBS }, (_, i) => ({ key: ["job", i], value: 0 })));
    await setAll(old, [{ key: ["ev"], value: "history" }, { key: ["health"], value: 1 }]);
    const placeOfHistory = () =>
      psql(
        admin,
        `select pg_relation_filenode(tableoid), ctid from pylota_store.rows where value = 'J"history"'`,
      );
    const before = await placeOfHistory(),
      health = await old.get(["health"]),
      callers = [startClaiming(old, "old")];

    const killed = (): void => assert.fail("killed");
    await assert.rejects(open(url, { migrating: ({ rows }) => rows > 1_000 && killed() }));
    assert.deepEqual([(await familiesIn(admin, "queue")).includes("job"), await isMoved(admin)], [
      true,
      false,
    ]);
    const [next] = (await Promise.all([open(url), open(url)])).map((store) => stack.use(store));
    assert.ok(await isMoved(admin));
    callers.push(startClaiming(next.kv, "new"));
    const restarted = await openOld();
    callers.push(startClaiming(restarted, "restarted"));

    const claims = (await Promise.all(callers.map(({ stop }) => stop()))).reduce((a, b) => a + b);
    for (const kv of [old, next.kv, restarted]) {
      const jobs = await Array.fromAsync(kv.list<number>({ prefix: ["job"] }), ({ value }) => value);
      assert.deepEqual([jobs.length, jobs.reduce((a, b) => a + b)], [JOBS, claims]);
      assert.equal((await Array.fromAsync(kv.list({ prefix: ["attempt"] }))).length, claims);
      assert.deepEqual(await kv.get(["health"]), health, "a moved row keeps its version");
    }
    assert.deepEqual(await familiesIn(admin, "rows"), ["attempt", "ev"]);
    assert.equal(await placeOfHistory(), before);
  });
}

test("no batch moves while a commit is open, also one that began before the upgrade", async () => {
  const url = (await sharedPostgres()).url(), move = () => psql(url, "select pylota_store.move_queue(1)");
  await createFirstSchema(url);
  const writer = await Connection.open(url, postgresPorts);
  const begin = (family: string) =>
    writer.run(
      `begin; select pylota_store.commit(array['\\002${family}\\000'::bytea], '{J1}', '{0}'${
        ", '{}'".repeat(13)
      })`,
    );
  for (const family of ["job", "line"]) {
    await begin(family);
    await assert.rejects(open(url, { migrating: () => assert.fail("stopped before the move") }));
    assert.equal(await move(), "f");
    await writer.run("commit");
    assert.equal(await move(), "t");
  }
  writer.close();
  assert.deepEqual(await familiesIn(url, "queue"), ["job", "line"]);
});

test("a store with one table is refused with the way out while its owner, a publication or a lock is in the way", async () => {
  const server = await sharedPostgres(), admin = server.url();
  await psql(
    admin,
    "create role keeper login; create role service login; grant create on database postgres to keeper",
  );
  await createFirstSchema(server.url("postgres", "keeper"), [{ key: JOB, value: 1 }]);
  await psql(
    admin,
    `grant usage on schema pylota_store to service; grant all on all tables in schema pylota_store to service;
    grant all on pylota_store.versions to service; create publication feed for table pylota_store.rows`,
  );
  await assert.rejects(open(server.url("postgres", "service")), /needs the table.*Only the role keeper/);
  await assert.rejects(open(admin), /the publication feed/);
  await psql(
    admin,
    `set role keeper; create table pylota_store.queue () inherits (pylota_store.rows);
    reset role; alter publication feed add table pylota_store.queue; alter table pylota_store.queue replica identity full`,
  );
  const dump = await Connection.open(admin, postgresPorts);
  await dump.run("begin; lock pylota_store.release in access share mode");
  await assert.rejects(open(admin), /lock timeout/);
  await dump.run("commit").finally(() => dump.close());
  (await open(admin)).kv.close();
  using service = await open(server.url("postgres", "service"));
  assert.equal((await service.kv.get(JOB)).value, 1);
  assert.equal(
    await psql(
      admin,
      "select tableowner from pg_tables where tablename = 'queue' union select viewowner from pg_views where viewname = 'events'",
    ),
    "keeper",
  );
});

test("calls that wait during a failover find their rows, although it lost the move", async () => {
  await using primary = await PgServer.start(), line = new BadLine(primary.port);
  await createFirstSchema(primary.url(), [{ key: JOB, value: 1 }]);
  await using standby = await primary.standby();
  await standby.stop();
  using store = await open(line.through(primary.url()));
  await primary.stop("immediate");
  await standby.go();
  await standby.promote();
  const read = store.kv.get(JOB);
  line.port = standby.port;
  assert.equal((await within("it is read", read)).value, 1);
});
