/** PgBouncer reports every failure as SQLSTATE 08P01. A start must still tell an outage from a wrong URL. */
import assert from "node:assert/strict";
import { failureOf } from "../../../lib/postgres/failure.ts";
import { PgBouncer, whyNoPgBouncer } from "../../../support/pgbouncer.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually } from "../../../support/within.ts";
import { makePlace, run, spawn, statusOf } from "../support/process.ts";

const PASSWORD = "hunter2-hunter2";
const needsPgBouncer = { ignore: whyNoPostgres !== null || whyNoPgBouncer !== null };

async function assertStartEnds(PM_STORE: string, says: RegExp) {
  await using place = await makePlace({ PM_STORE });
  const { code, stdout, stderr } = await run("start", place.env);
  assert.equal(code, 1, stdout + stderr);
  assert.match(stderr, says);
  assert.ok(!(stdout + stderr).includes(PASSWORD));
}

Deno.test("start: it waits for a PostgreSQL that is down behind PgBouncer", needsPgBouncer, async () => {
  const server = await sharedPostgres();
  await using bouncer = await PgBouncer.start(server, { poolMode: "session", queryWaitSeconds: 1 });
  // Once it has seen the server, PgBouncer completes a login by itself, and fails the first statement.
  await failureOf(bouncer.url, "select 1 / 0");
  await server.stop();

  await using place = await makePlace({ PM_STORE: bouncer.url });
  await using service = spawn("start", place.env);
  await service.says(/"waiting_for_store".*"reason":"no_server"/);
  await server.go();
  const ready = `http://127.0.0.1:${place.env.PM_PORT}/ready`;
  await eventually("it is ready", async () => await statusOf(ready) === 200);
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});

Deno.test("start: a password or a database that PgBouncer refuses ends it", needsPgBouncer, async () => {
  const options = { poolMode: "session", password: PASSWORD, database: "postgres" } as const;
  await using bouncer = await PgBouncer.start(await sharedPostgres(), options);
  await assertStartEnds(bouncer.url.replace("@", `:${PASSWORD}-wrong@`), /Correct the user and the password/);
  await assertStartEnds(
    `${bouncer.url.replace("@", `:${PASSWORD}@`)}_missing`,
    /Correct the database's name/,
  );
});

Deno.test(
  "start: a password that PostgreSQL refuses ends it",
  { ignore: whyNoPostgres !== null },
  async () => {
    await using server = await PgServer.start();
    await server.stop();
    await Deno.writeTextFile(
      `${server.folder}/data/pg_hba.conf`,
      "host all all 127.0.0.1/32 scram-sha-256\n",
    );
    await server.go();
    await assertStartEnds(
      server.url("postgres", `pylota:${PASSWORD}`),
      /password authentication failed.*Correct the user and the password/,
    );
  },
);
