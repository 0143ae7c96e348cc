/**
 * The store in PostgreSQL where it differs from the others: several instances write at once, connections and the
 * server die, and its schema has to be made. What all stores have in common is in `kv_conformance_test.ts`.
 */
import assert from "node:assert/strict";
import { DAY_MS, HOUR_MS } from "../../../lib/limits.ts";
import { Connection } from "../../../lib/postgres/connection.ts";
import { realIds, realNow } from "../../../lib/runtime/ports.ts";
import { makeCommitter } from "../../../lib/store/commit/committer.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { OpenedStore } from "../../../lib/store/open_store.ts";
import { nothingWritten, storeFault } from "../../../lib/store/faults/store_fault.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { openStore } from "../../support/deno_store.ts";
import { BadLine } from "../../support/bad_line.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually, pause, within } from "../../support/within.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";

const ports = { ...postgresPorts, ids: realIds(), now: realNow };
/** Follows a test's name. */
const missing = whyNoPostgres === null ? "" : ` (${whyNoPostgres})`;
const real = { ignore: whyNoPostgres !== null };

/** An empty database, and instances of the service on it. @param setting of the database */
async function startWorld(instances: number, setting?: string) {
  await using stack = new AsyncDisposableStack();
  const server = await sharedPostgres();
  if (setting !== undefined) await run(server, `alter database postgres set ${setting}`);
  const stores: OpenedStore[] = [];
  for (let i = 0; i < instances; i++) {
    stores.push(await openStore(server.url()));
    stack.defer(() => stores[i]!.kv.close());
  }
  const all = stack.move();
  return { server, stores, kvs: stores.map(({ kv }) => kv), [Symbol.asyncDispose]: () => all.disposeAsync() };
}

/** Runs SQL as somebody beside the service. */
async function run(server: PgServer, sql: string): Promise<Record<string, string | null>[]> {
  const connection = await Connection.open(server.url(), ports);
  try {
    return await connection.rows(sql);
  } finally {
    connection.close();
  }
}

const COUNTER: KvKey = ["counter"];

/** Adds one, and leaves a row that tells who did it. @returns whether it was written */
async function count(kv: Kv, name: string): Promise<boolean> {
  const { value, versionstamp } = await kv.get<number>(COUNTER);
  try {
    const { ok } = await kv.atomic()
      .check({ key: COUNTER, versionstamp }, { key: ["by", name], versionstamp: null })
      .set(COUNTER, (value ?? 0) + 1)
      .set(["by", name], true)
      .commit();
    return ok;
  } catch (error) {
    if (!nothingWritten(error)) throw error;
    return false;
  }
}

/** Counts from several callers until `stop` is called, and then that each count was told as it was. */
function startCounting(kvs: readonly Kv[]) {
  let stopped = false;
  const written: string[] = [];
  const callers = kvs.flatMap((kv, i) =>
    [0, 1, 2, 3].map(async (caller) => {
      for (let n = 0; !stopped; n++) {
        if (await count(kv, `${i}-${caller}-${n}`)) written.push(`${i}-${caller}-${n}`);
      }
    })
  );
  return {
    written,
    async stop() {
      stopped = true;
      await within("all commits are known", Promise.all(callers));
      const kv = kvs[0]!, rows = await Array.fromAsync(kv.list({ prefix: ["by"] }));
      assert.deepEqual(rows.map(({ key }) => key[1]), written.toSorted());
      assert.equal((await kv.get(COUNTER)).value, written.length);
    },
  };
}

Deno.test(`store in PostgreSQL: no update is lost between instances${missing}`, real, async () => {
  await using world = await startWorld(3);
  const counting = startCounting(world.kvs);
  await eventually("they count", () => counting.written.length > 500);
  await counting.stop();
});

Deno.test(
  `store in PostgreSQL: a check that a key is absent holds until the commit is written, though it writes another key${missing}`,
  real,
  async () => {
    // The two sides run into deadlocks. At a second each, those behind them would wait past their deadline.
    await using world = await startWorld(4, "deadlock_timeout = '20ms'");
    const passed = await Promise.all(Array.from({ length: 100 }, async (_, n) => {
      // Each of two sides writes what the other checks to be absent, so only one may pass.
      const commits = world.kvs.map(async (kv, i) => {
        const side = i % 2, other: KvKey = ["pair", n, 1 - side];
        for (;;) {
          try {
            const commit = kv.atomic().check({ key: other, versionstamp: null }).set(["pair", n, side], i);
            return (await commit.commit()).ok ? [side] : [];
          } catch (error) { // so many wait for each other that one takes too long
            if (!nothingWritten(error)) throw error;
          }
        }
      });
      return new Set((await Promise.all(commits)).flat()).size;
    }));
    assert.deepEqual(new Set(passed), new Set([1]));
  },
);

Deno.test(
  `store in PostgreSQL: a key's versions only grow, also when nothing is checked${missing}`,
  real,
  async () => {
    await using world = await startWorld(3);
    let stopped = false;
    const writing = world.kvs.map(async (kv) => {
      while (!stopped) await Promise.all([1, 2, 3].map((n) => kv.atomic().set(["blind"], n).commit()));
    });
    let last = "", changes = 0;
    while (changes < 500) {
      const { versionstamp } = await world.kvs[0]!.get(["blind"]);
      if (versionstamp === null || versionstamp === last) continue;
      assert.ok(versionstamp > last, `${versionstamp} after ${last}`);
      last = versionstamp;
      changes++;
    }
    stopped = true;
    await Promise.all(writing);
  },
);

for (const how of ["cut", "dead"] as const) {
  Deno.test(
    `store in PostgreSQL: W1: a commit is known to be written though its answer is lost on a ${how} connection${missing}`,
    real,
    async () => {
      const server = await sharedPostgres();
      await using line = new BadLine(server.port);
      const { kv } = await openStore(line.through(server.url()));
      const key = ["a"];
      line.fault = { text: "once", how };
      const written = await within(
        "it is known",
        kv.atomic().check({ key, versionstamp: null }).set(key, "once").commit(),
      );
      assert.equal(line.fault, null);
      assert.deepEqual(await kv.get(key), {
        key,
        value: "once",
        versionstamp: written.ok && written.versionstamp,
      });
      kv.close();
    },
  );
}

Deno.test(
  `store in PostgreSQL: W1: the result of every commit is known while connections are killed${missing}`,
  real,
  async () => {
    await using world = await startWorld(2);
    const counting = startCounting(world.kvs);
    for (let kill = 0; kill < 40; kill++) {
      const before = counting.written.length;
      await run(
        world.server,
        "select pg_terminate_backend(pid) from pg_stat_activity where query like 'select pylota_store.commit%'",
      );
      await eventually("they go on", () => counting.written.length > before);
    }
    await counting.stop();
  },
);

Deno.test(
  `store in PostgreSQL: W1: the result of every commit is known when the server crashes, and work goes on${missing}`,
  real,
  async () => {
    await using world = await startWorld(2);
    const counting = startCounting(world.kvs);
    for (let crash = 0; crash < 4; crash++) {
      await eventually("they count", () => counting.written.length > 50 * (crash + 1));
      await world.server.stop("immediate");
      await pause(crash * 500);
      await world.server.go();
      const before = counting.written.length;
      await eventually("they go on", () => counting.written.length > before);
    }
    await counting.stop();
  },
);

Deno.test(
  `store in PostgreSQL: what is written while the server takes no writes waits until it does${missing}`,
  real,
  async () => {
    await using world = await startWorld(1);
    const kv = world.kvs[0]!, admin = await Connection.open(world.server.url(), ports);
    const cutOff = () =>
      admin.run("select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid()");
    await admin.run("alter database postgres set default_transaction_read_only = on");
    await cutOff();
    const written = kv.atomic().set(["a"], 1).commit().catch(() => kv.atomic().set(["a"], 1).commit());
    await eventually("it waits", () => world.stores[0]!.silence!("write").ms > 500);
    await admin.run("alter database postgres set default_transaction_read_only = off");
    assert.equal((await within("it is written", written)).ok, true);
    admin.close();
  },
);

Deno.test(
  `store in PostgreSQL: while the server lets no more connections in, those that are left do the work${missing}`,
  real,
  async () => {
    const server = await sharedPostgres();
    const admin = await Connection.open(server.url(), ports);
    await admin.run("create role service login; grant create on database postgres to service");
    const { kv, silence } = await openStore(server.url("postgres", "service"));
    await admin.run("alter role service connection limit 1");
    for (let n = 0; n < 40; n++) {
      await kv.get(["a"]);
      await kv.atomic().set(["a"], n).commit();
    }
    // A session's last statement tells which pool it is of, if it had its turn.
    const pools = `from pg_stat_activity where usename = 'service' and query not like '%pg_notify%'
      group by query like '%commit_steps(%'`;
    assert.deepEqual(await admin.rows(`select count(*) ${pools}`), [{ count: "2" }, { count: "2" }]);
    const cut = await admin.rows(`select max(pid) as pid, pg_terminate_backend(max(pid)) ${pools}`);
    await eventually("one of each is cut off", async () => {
      const pids = cut.map(({ pid }) => pid).join();
      return (await admin.rows(`select pid from pg_stat_activity where pid in (${pids})`)).length === 0;
    });
    await eventually("they are refused", () => server.log.includes("too many connections"));
    assert.equal(silence!("read").why, undefined, "some are left");
    for (let n = 0; n < 20; n++) {
      await within("a commit", kv.atomic().set(["a"], n).commit());
      assert.equal((await within("a read", kv.get(["a"]))).value, n);
    }
    await admin.run("alter role service connection limit 0");
    await admin.run("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'service'");
    await eventually("it knows why", () => silence!("read").why?.reason === "no_connection_left");
    assert.match(silence!("read").why!.words, /^Its database lets no more connections in\. Close unused/);
    await admin.run("alter role service connection limit -1");
    await within("it goes on", kv.get(["a"]));
    kv.close();
    admin.close();
  },
);

Deno.test(
  `store in PostgreSQL: a row that somebody keeps locked fails who writes it, and nobody who shares his commit${missing}`,
  real,
  async () => {
    await using world = await startWorld(1);
    const { kv, can } = world.stores[0]!;
    const committer = makeCommitter(kv, { maxInFlight: can.commitsInFlight });
    const write = (name: string, value: string) =>
      committer.commit({ checks: [], writes: [{ op: "set", key: ["row", name], value }] });
    await write("kept", "before");
    const person = await Connection.open(world.server.url(), ports);
    await person.run(`begin; select from pylota_store.rows where value = 'J"before"' for update`);
    const others = Array.from({ length: 8 }, (_, n) => `other ${n}`);
    const kept = write("kept", "after").then(() => null, storeFault);
    const written = await within("all are answered", Promise.all(others.map((name) => write(name, "after"))));
    assert.deepEqual(written.map(({ ok }) => ok), others.map(() => true));
    assert.equal(await within("he is answered", kept), "held");
    await person.run("rollback");
    assert.equal((await kv.get(["row", "kept"])).value, "before", "nothing lands behind the caller's back");
    person.close();
  },
);

Deno.test(
  `store in PostgreSQL: several instances make its schema at once, and a release that does not know it leaves it alone${missing}`,
  real,
  async () => {
    const server = await sharedPostgres();
    const opened = await Promise.all([1, 2, 3, 4].map(() => openStore(server.url())));
    for (const { kv } of opened) kv.close();
    await run(server, "update pylota_store.release set schema_version = 1000");
    await assert.rejects(openStore(server.url()), {
      message: new RegExp(
        `^Cannot open the store: .*127.0.0.1:${server.port}/postgres: a newer release .*1000`,
      ),
    });
  },
);

Deno.test(`store in PostgreSQL: whoever cannot open it is told what to do${missing}`, real, async () => {
  await using server = await PgServer.start();
  const admin = await Connection.open(server.url(), ports);
  await admin.run("create role plain login; create role secret login password 'right'");
  await Deno.writeTextFile(
    `${server.folder}/data/pg_hba.conf`,
    "host all secret 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n",
  );
  await admin.run("select pg_reload_conf()");
  admin.close();
  const at = `127.0.0.1:${server.port}`;
  const cases: [url: string, says: RegExp][] = [
    [
      "postgres://me:sesame@127.0.0.1:1/shop",
      /127\.0\.0\.1:1\/shop accepts no connection.* Start the server/,
    ],
    [`postgres://secret:sesame@${at}/postgres`, /refuses the log-in.* Correct the user and the password/],
    [server.url("gone"), /gone is not there.* Correct the database's name/],
    [server.url("postgres", "plain"), /grant create on database "postgres" to "plain"/],
    [`${server.url()}?sslmode=require`, /has no TLS/],
  ];
  for (const [url, says] of cases) {
    await assert.rejects(openStore(url), (error: Error) => {
      assert.match(error.message, says);
      assert.match(error.message, /^Cannot open the store: PostgreSQL at 127/);
      assert.doesNotMatch(error.message, /sesame/, "no password is shown");
      return true;
    });
  }
});

Deno.test(`store in PostgreSQL: rows go after their time, and no others${missing}`, real, async () => {
  const server = await sharedPostgres();
  const { kv } = await openStore(server.url());
  const rows: [name: string, expireIn?: number][] = [["short", HOUR_MS], ["long", 9 * HOUR_MS], ["for ever"]];
  for (const [name, expireIn] of rows) {
    await kv.atomic().set(["row", name], 1, expireIn === undefined ? {} : { expireIn }).commit();
  }
  const left = async () => (await Array.fromAsync(kv.list({ prefix: ["row"] }))).map(({ key }) => key[1]);
  assert.deepEqual(await left(), ["for ever", "long", "short"]);
  await run(server, "update pylota_store.rows set expires = expires - 3 where expires > 0"); // three hours pass
  const later = await openStore(server.url()); // whoever starts removes them
  await eventually("the short one goes", async () => !(await left()).includes("short"));
  assert.deepEqual(await left(), ["for ever", "long"]);
  later.kv.close();
  kv.close();
});

Deno.test(
  `store in PostgreSQL: a bell reaches every instance, and those that wait ring at once when their instance ends${missing}`,
  real,
  async () => {
    await using world = await startWorld(3);
    const heard: unknown[][] = world.kvs.map(() => []), [kv] = world.kvs as [Kv];
    for (const [i, each] of world.kvs.entries()) {
      void each.listenQueue((message) => void heard[i]!.push(message));
    }
    const notify = (text: string) => `pg_notify('pylota_store', ${text})`;
    await run(world.server, `select ${notify("'nonsense'")}, ${notify(`encode('J"other"', 'base64')`)}`);
    await eventually("a stranger deafens nobody", () => heard.every((all) => all.includes("other")));
    await kv.atomic().enqueue("now").commit();
    await eventually("all hear it", () => heard.every((messages) => messages.includes("now")));
    await kv.atomic().enqueue("later", { delay: DAY_MS }).commit();
    kv.close();
    await eventually(
      "the others hear it",
      () => heard.slice(1).every((messages) => messages.includes("later")),
    );
  },
);

Deno.test(
  `store in PostgreSQL: no version comes again after a fail-over that lost commits${missing}`,
  real,
  async () => {
    await using w = await startWorld(1);
    const [kv] = w.kvs;
    const write = async (name: string) => {
      const result = await kv!.atomic().set([name], 1).commit();
      return result.ok ? result.versionstamp : "";
    };
    const [before] = await run(w.server, "select last_value from pylota_store.versions");
    let lost = "";
    for (let n = 0; n < 50; n++) lost = await write("lost");
    // The next server knows nothing of these commits, and no connection goes on to it.
    await run(w.server, `select setval('pylota_store.versions', ${before!.last_value})`);
    await run(
      w.server,
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'pylota' and pid <> pg_backend_pid()",
    );
    const next = await eventually("it writes again", () => write("next").catch(() => null));
    assert.ok(next > lost, `${next} does not come after ${lost}`);
  },
);

Deno.test(
  `store in PostgreSQL: W1: a commit is not refused for what a fail-over lost${missing}`,
  real,
  async () => {
    await using primary = await PgServer.start();
    await using line = new BadLine(primary.port);
    const { kv } = await openStore(line.through(primary.url()));
    await using standby = await primary.standby();
    await standby.stop();
    const write = (n: number) => kv.atomic().set(["row", n], n).commit();
    await Promise.all([1, 2, 3, 4].map(write));
    await primary.stop("immediate");
    await standby.go();
    await standby.promote();
    line.port = standby.port;
    for (let n = 5; n < 10; n++) {
      // One that throws has written nothing, and may be made again.
      const { ok } = await eventually(`commit ${n} ends`, () => write(n).catch(() => null));
      assert.equal(ok, true, `commit ${n}`);
    }
    const rows = await Array.fromAsync(kv.list({ prefix: ["row"] }));
    assert.deepEqual(rows.map(({ value }) => value), [5, 6, 7, 8, 9]);
    kv.close();
  },
);

Deno.test(
  `store in PostgreSQL: reads, too, leave a primary that takes no writes any more${missing}`,
  real,
  async () => {
    await using old = await PgServer.start();
    await using line = new BadLine(old.port);
    const { kv } = await openStore(line.through(old.url()));
    await using next = await old.standby();
    await run(old, "alter system set default_transaction_read_only = on");
    await run(old, "select pg_reload_conf()");
    await next.promote();
    line.port = next.port;
    const written = () => kv.atomic().set(["a"], 1).commit().catch(() => null);
    await eventually("it is written", async () => (await written())?.ok);
    await eventually("it is read", async () => (await kv.get(["a"])).value === 1);
    await eventually("only who asks is left on the old one", async () => {
      const [left] = await run(
        old,
        "select count(*) from pg_stat_activity where query like '%pylota_store%'",
      );
      return left!.count === "1";
    });
    kv.close();
  },
);

Deno.test(
  `store in PostgreSQL: settings that its role has for other work do not disturb it${missing}`,
  real,
  async () => {
    await using server = await PgServer.start();
    const settings = [
      "search_path = odd, pg_catalog",
      "default_transaction_isolation = serializable",
      "statement_timeout = '2s'",
      "bytea_output = escape",
      "timezone = 'Asia/Kathmandu'",
    ];
    const admin = await Connection.open(server.url(), ports); // the settings come too late for it
    // PostgreSQL 13 has no such limit.
    const limitsIdle =
      (await admin.rows("select from pg_settings where name = 'idle_session_timeout'")).length > 0;
    if (limitsIdle) settings.push("idle_session_timeout = '3s'");
    await run(server, "create schema odd");
    await run(
      server,
      "create function odd.clock_timestamp() returns timestamptz language sql as $$ select timestamptz '1999-01-01' $$",
    );
    for (const setting of settings) await admin.run(`alter role pylota set ${setting}`);
    const { kv, time } = await openStore(server.url());
    const sessions = async () =>
      (await admin.rows(
        "select pid from pg_stat_activity where application_name = 'pylota' and pid <> pg_backend_pid()",
      ))
        .map(({ pid }) => pid);
    try {
      assert.equal(time!.aheadMs(), 0);
      const before = await eventually("all its sessions are open", async () => {
        const open = await sessions();
        return open.length === 5 && open;
      });
      if (limitsIdle) {
        const younger = await Connection.open(server.url(), ports);
        await within("a younger session is ended for being idle", younger.ended);
      }
      assert.equal(new Set(before).intersection(new Set(await sessions())).size, 5);
      const counting = startCounting([kv]);
      await eventually("it counts", () => counting.written.length > 20);
      await counting.stop();
    } finally {
      kv.close();
      admin.close();
    }
  },
);
