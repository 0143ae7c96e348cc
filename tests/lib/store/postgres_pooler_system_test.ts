/** The store behind a transaction pooler: its guarantees hold, although it has no session of its own. */
import assert from "node:assert/strict";
import { Connection } from "../../../lib/postgres/connection.ts";
import { PooledCalls } from "../../../lib/store/drivers/postgres/pooled_calls.ts";
import { BEGIN_POOLED } from "../../../lib/store/drivers/postgres/statements.ts";
import type { Key } from "../../../lib/store/key.ts";
import { storeFault } from "../../../lib/store/faults/store_fault.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { openStore } from "../../support/deno_store.ts";
import { BadLine } from "../../support/bad_line.ts";
import { PgBouncer, whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually, within } from "../../support/within.ts";

const needsPgBouncer = { ignore: whyNoPostgres !== null || whyNoPgBouncer !== null };

const key: Key<unknown> = ["a"];

async function open(url: string) {
  const { kv } = await openStore(url);
  return { kv, [Symbol.dispose]: () => kv.close() };
}

for (const poolMode of ["transaction", "session"] as const) {
  Deno.test(
    `store behind a ${poolMode} pooler: it shares rows and wake-ups with a direct instance`,
    needsPgBouncer,
    async () => {
      const server = await sharedPostgres();
      await psql(server.url(), "alter database postgres set default_transaction_isolation = serializable");
      await using bouncer = await PgBouncer.start(server, { poolMode });
      using pooled = await open(bouncer.url), direct = await open(server.url());
      const heard: unknown[] = [];
      let polls = 0;
      void direct.kv.listenQueue((message) => void heard.push(message));
      void pooled.kv.listenQueue(() => void polls++);

      const absent = { key, versionstamp: null };
      const results = await Promise.all(
        [pooled, pooled, pooled].map(({ kv }, n) =>
          kv.atomic().check(absent).set(key, n).enqueue("wake").commit()
        ),
      );
      const winner = results.findIndex(({ ok }) => ok);
      assert.equal(results.filter(({ ok }) => ok).length, 1);
      assert.equal((await direct.kv.get(key)).value, winner);
      assert.deepEqual(
        (await Array.fromAsync(pooled.kv.list({ prefix: [] }, { limit: 1 })))[0]!.value,
        winner,
      );
      await eventually("both wake up", () => heard.includes("wake") && polls > 1);
    },
  );
}

Deno.test(
  "store behind a pooler: W1: a commit whose response is lost has a known result",
  needsPgBouncer,
  async () => {
    await using bouncer = await PgBouncer.start(await sharedPostgres(), { poolSize: 1 });
    await using line = new BadLine(Number(new URL(bouncer.url).port));
    using store = await open(line.through(bouncer.url));
    line.fault = { text: "once", how: "cut" };
    const commit = store.kv.atomic().check({ key, versionstamp: null }).set(key, "once").commit();
    const result = await within("it is known", commit.catch((error) => ({ ok: false, error })));
    assert.equal(line.fault, null);
    assert.equal((await store.kv.get(key)).value, result.ok ? "once" : null);
  },
);

Deno.test(
  "store behind a pooler: a locked row ends a commit, and nothing is written",
  needsPgBouncer,
  async () => {
    const server = await sharedPostgres();
    await using bouncer = await PgBouncer.start(server);
    using store = await open(bouncer.url);
    await store.kv.atomic().set(key, 1).commit();
    const person = await Connection.open(server.url(), postgresPorts);
    await person.run("begin; select from pylota_store.rows where value = 'J1' and expires = 0 for update");
    await assert.rejects(store.kv.atomic().set(key, 2).commit(), (error) => storeFault(error) === "held");
    person.close();
    assert.equal((await store.kv.get(key)).value, 1);
  },
);

Deno.test(
  "store behind a pooler: no version is used again after a failover that it hides",
  needsPgBouncer,
  async () => {
    const server = await sharedPostgres();
    await using bouncer = await PgBouncer.start(server);
    using store = await open(bouncer.url);
    const write = async () => {
      const result = await within("it is written", store.kv.atomic().set(key, 1).commit());
      return result.ok ? result.versionstamp : assert.fail("it has no check");
    };
    const before = await write();
    await eventually("it is idle", async () => {
      return await psql(
        server.url(),
        "select count(*) from pg_stat_activity where state like '%transaction%'",
      ) === "0";
    });
    await server.stop();
    await server.go();
    // As a server that lacks the last commit would.
    await psql(
      server.url(),
      `select setval('pylota_store.versions', ${BigInt(`0x${before}`) - 1n});
    update pylota_store.rows set version = version - 1 where expires = 0`,
    );
    assert.ok(await write() > before);
  },
);

Deno.test(
  "store behind a pooler: a read that fails does not fail those that share its transaction",
  needsPgBouncer,
  async () => {
    const connection = await Connection.open((await sharedPostgres()).url(), postgresPorts);
    await connection.run("set synchronous_commit = off");
    const calls = new PooledCalls(connection, BEGIN_POOLED);
    const reads = ["1", "2", "3 / 0", "current_setting('synchronous_commit')"];
    const results = await Promise.allSettled(
      reads.map((sql) => calls.call({ sql: `select ${sql}`, isRead: true }, [])),
    );
    connection.close();
    assert.deepEqual(
      results.map((result) => result.status === "fulfilled" ? result.value[0]![0] : result.reason.code),
      [1, 2, "22012", "on"],
    );
  },
);
