/** V1: the store in PostgreSQL recovers from a sequence that went back, a provider's outage and a refused login. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { realClock, realIds, realNow } from "../../../lib/runtime/ports.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type OpenedStore, openStoreIn } from "../../../lib/store/open_store.ts";
import { endOfTurn } from "../../../runtimes/shared/end_of_turn.ts";
import { postgresDriver } from "../../../lib/store/drivers/postgres/driver.ts";
import { Connection } from "../../../lib/postgres/connection.ts";
import { Pool } from "../../../lib/store/drivers/postgres/pool.ts";
import { migrate } from "../../../lib/store/drivers/postgres/schema/migrate.ts";
import { Session } from "../../../lib/store/drivers/postgres/session.ts";
import { startProviderProxy } from "../postgres/provider_proxy.ts";
import { BadLine } from "../../support/bad_line.ts";
import { PgBouncer, whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually, within } from "../../support/within.ts";

const RESTART = "alter sequence pylota_store.versions restart", KEY = ["row"];

const test = (name: string, fn: () => Promise<void>): void =>
  Deno.test(`store in PostgreSQL: ${name}`, { ignore: (whyNoPostgres ?? whyNoPgBouncer) !== null }, fn);

async function open(url: string, clock: () => number = realClock): Promise<OpenedStore & Disposable> {
  const storage = { drivers: [postgresDriver(postgresPorts.sockets, endOfTurn)], files: null };
  const store = await openStoreIn(storage, url, { ...postgresPorts, clock, ids: realIds(), now: realNow });
  return { ...store, [Symbol.dispose]: () => store.kv.close() };
}

/** @returns its versionstamp */
async function write({ kv }: OpenedStore, key: KvKey = KEY, value: unknown = 1): Promise<string> {
  const result = await within("the commit ends", kv.atomic().set(key, value).commit());
  return result.ok ? result.versionstamp : assert.fail("it has no check");
}

/** New sessions leave the sequence a moment ahead of the clock. A real move takes longer than that. */
const clockPasses = (version: string): Promise<boolean> =>
  eventually("the clock passes the version", () => BigInt(Date.now()) * 1_000_000n > BigInt(`0x${version}`));

for (const isPooled of [false, true]) {
  test(`a sequence that is behind is repaired ${isPooled ? "behind a pooler" : "directly"}`, async () => {
    const server = await sharedPostgres();
    await using bouncer = isPooled ? await PgBouncer.start(server) : null;
    const url = bouncer?.url ?? server.url();
    using first = await open(url), second = await open(url);
    const before = await write(second);

    await clockPasses(before);
    await psql(server.url(), RESTART);
    const running = await Promise.all([write(first, ["first"]), write(second, ["second"])]);
    assert.ok(running.every((version) => version > before), "while instances run");

    // The rows come from a server whose clock was years ahead.
    await psql(server.url(), "update pylota_store.rows set version = version + 1e17 where expires = 0");
    const ahead = (await first.kv.get(KEY)).versionstamp!;
    assert.ok(await write(first) > ahead, "past a row that is ahead of the clock");
  });
}

test("a start after a move passes the versions of all rows", async () => {
  const url = (await sharedPostgres()).url();
  using old = await open(url);
  await write(old);
  // As an earlier release leaves it after a million sessions.
  await psql(url, `update pylota_store.rows set version = 1e15; ${RESTART}`);
  using moved = await open(url);
  assert.ok(await write(moved, ["new"]) > (await moved.kv.get(KEY)).versionstamp!);
});

test("a stale check fails after a failover that also lost the start of an instance", async () => {
  const url = (await sharedPostgres()).url();
  using survivor = await open(url);
  const replicated = await psql(url, "select last_value from pylota_store.versions");
  using before = await open(url);
  const lost = await write(before);
  await psql(url, `delete from pylota_store.rows; select setval('pylota_store.versions', ${replicated})`);
  using after = await open(url);
  await write(after);
  const stale = survivor.kv.atomic().check({ key: KEY, versionstamp: lost }).delete(KEY);
  assert.deepEqual(await stale.commit(), { ok: false });
});

test("a role that may not advance the sequence is told the grant, at the start and while running", async () => {
  const server = await sharedPostgres(), url = server.url("postgres", "service");
  (await open(server.url())).kv.close();
  const followAdvice = async (says: RegExp): Promise<string> => {
    const message = await open(url).then(() => assert.fail("it opens"), (error: Error) => error.message);
    assert.match(message, says);
    return await psql(server.url(), message.split("run: ")[1]!);
  };
  await psql(server.url(), "create role service login");
  await followAdvice(/does not let the role use the schema/);
  using store = await open(url);
  const before = await write(store);
  await psql(server.url(), `revoke update on pylota_store.versions from service; ${RESTART}`);
  await assert.rejects(write(store), { fault: "refused" });
  await eventually("it says why", () => store.silence!("read").why?.reason === "sequence_denied");
  await followAdvice(/does not let the role advance the sequence/);
  assert.ok(await eventually("it writes again", () => write(store).catch(() => null)) > before);
});

test("a commit that always fails to serialize ends after 20 tries", async () => {
  const url = (await sharedPostgres()).url();
  using store = await open(url);
  await psql(
    url,
    `create sequence tries;
    create function refuse() returns trigger language plpgsql as
      $$ begin perform nextval('public.tries'); raise serialization_failure; end $$;
    create trigger refuse before insert on pylota_store.rows execute function refuse()`,
  );
  await assert.rejects(write(store), { fault: "held" });
  assert.equal(await psql(url, "select last_value from tries"), "20");
});

test("an instance that vanishes while it creates the schema does not block the others", async () => {
  const server = await sharedPostgres();
  await using line = new BadLine(server.port);
  line.fault = { text: "create schema", how: "dead" };
  const vanished = await Connection.open(line.through(server.url()), postgresPorts);
  const failed = assert.rejects(migrate(vanished, postgresPorts.timers));
  await eventually("it holds the lock", () => line.fault === null);
  using store = await open(server.url());
  await write(store);
  await failed;
});

test("W1: a call that waits during an outage takes the first session that returns", async () => {
  const time = { timers: postgresPorts.timers, clock: realClock, demoted() {} },
    url = (await sharedPostgres()).url();
  const isReachable = [true, true];
  const sessions = await Promise.all(isReachable.map((_, i) =>
    Session.open(
      () => isReachable[i] ? Connection.open(url, postgresPorts) : Promise.reject(new Error("unreachable")),
      (connection) => Promise.resolve(() => connection.callUnprepared(`select ${i}`, [])),
      time,
    )
  ));
  const pool = new Pool(sessions);
  using _closing = { [Symbol.dispose]: () => pool.close() };
  isReachable.fill(false);
  for (const session of sessions) session.reconnect();
  await eventually("both are away", () => pool.fault !== null);
  const call = pool.call("", []);
  isReachable[1] = true;
  assert.deepEqual(await within("the call ends", call), [[1]]);
});

test("W1: a commit is known to be written when a proxy responds with its own error", async () => {
  using proxy = await startProviderProxy((await sharedPostgres()).port), store = await open(proxy.url);
  await write(store); // the first sweep of expired rows has ended by then
  proxy.lostResponse = { text: "written once", error: ["XX000", "(EDBHANDLEREXITED) DbHandler exited."] };
  const version = await write(store, KEY, "written once");
  assert.equal(proxy.lostResponse, null);
  assert.equal((await store.kv.get(KEY)).versionstamp, version);
});

test("a provider's outage is waited out, and a changed password costs one failed login", async () => {
  let now = 0;
  using proxy = await startProviderProxy((await sharedPostgres()).port),
    store = await open(proxy.url, () => now);
  const reports = (reason: string) => () =>
    store.silence!("read").why?.reason === reason && store.silence!("write").why?.reason === reason;
  await write(store);
  proxy.refusal = ["XX000", "Control plane request failed"];
  proxy.cutConnections();
  await eventually("it reports the outage", reports("unavailable"));
  const read = store.kv.get(KEY);
  proxy.refusal = ["28P01", "password authentication failed"];
  proxy.refusedLogins = 0;
  await eventually("it reports the password", reports("log_in_refused"));
  assert.equal(proxy.refusedLogins, 1);
  proxy.refusal = null;
  now += MINUTE_MS;
  assert.equal((await within("the read ends", read)).value, 1);
});
