/**
 * A service whose store is in PostgreSQL: what was acknowledged is delivered, though the service and the server are
 * killed under load in turn. `KILLS=25` kills that often.
 */
import assert from "node:assert/strict";
import { Connection } from "../../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { openStore } from "../../../support/deno_store.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { eventually } from "../../../support/within.ts";
import { makeApi } from "../support/api.ts";
import { FIRST_KEY, run, startService, statusOf } from "../support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { checkAll, makeTenants, startPublishers, undelivered } from "../support/publishers.ts";
import { startReceiver } from "../support/receiver.ts";
import { SECRETS } from "../support/remote_place.ts";
import { checkAttempts, jobRows } from "../support/store.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { drain } from "../support/drain.ts";

const KILLS = Number(Deno.env.get("KILLS") ?? 4);

/** Follows the test's name. */
const missing = whyNoPostgres === null ? "" : ` (${whyNoPostgres})`;

Deno.test(
  `PostgreSQL: nothing acknowledged is lost over ${KILLS} kills of the service and of the server${missing}`,
  { ignore: whyNoPostgres !== null },
  async () => {
    const server = await sharedPostgres();
    await using receiver = startReceiver();
    const env = {
      ...SECRETS,
      PM_PORT: String(freePort()),
      PM_STORE: server.url(),
      PM_LOG: "warn",
      PM_ALLOWED_TARGETS: receiver.target,
      PM_RETRY_SCALE: "0.002",
    };
    const call = makeApi(env.PM_PORT, FIRST_KEY);
    let service = await startService(env);
    await using _last = { [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
    await using publishers = await startPublishers(
      call,
      await makeTenants(call, receiver),
      [env.PM_PORT],
      32,
      20,
    );
    const goesOn = async () => {
      const before = publishers.acknowledged.length;
      await eventually("events are acknowledged", () => publishers.acknowledged.length > before + 100);
    };
    for (let kill = 0; kill < KILLS; kill++) {
      await goesOn();
      if (kill % 2 === 0) {
        await service.end("SIGKILL");
        service = await startService(env);
      } else {
        await server.stop("immediate");
        // The first time it stays away until the service gives up waiting for it.
        await eventually("callers get 503 while the server is away", () => publishers.refused > 0);
        await server.go();
      }
    }
    await goesOn();
    await publishers.stop();
    await drain(() => undelivered(publishers, receiver).length);
    checkAll(publishers, receiver);
    const { kv } = await openStore(env.PM_STORE);
    await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
    kv.close();
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    await checkAttempts(env.PM_STORE);
  },
);

/** As on a full disk: what needs more room fails. */
const FILL_DISK = `
  create function full_disk() returns trigger language plpgsql as $$ begin raise sqlstate '53100'; end $$;
  create trigger full_disk before insert or update on pylota_store.queue execute function full_disk();
  create trigger full_disk before insert or update on pylota_store.rows execute function full_disk();`;

Deno.test(
  `PostgreSQL: /ready, the doctor and a start say that its disk is full, and the service goes on when there is room${missing}`,
  { ignore: whyNoPostgres !== null },
  async () => {
    const server = await sharedPostgres();
    const env = { ...SECRETS, PM_PORT: String(freePort()), PM_STORE: server.url(), PM_LOG: "warn" };
    await using service = await startService(env);
    const admin = await Connection.open(server.url(), postgresPorts);
    await admin.run(FILL_DISK);
    const says = /has no space left\.?\s+Free space on its disk/;
    const [doctor, start] = await Promise.all([
      run("pylota-webhooks", env, ["doctor"]),
      run("start", { ...env, PM_PORT: String(freePort()) }),
    ]);
    assert.deepEqual([doctor.code, start.code], [1, 1]);
    assert.match(doctor.stdout, says);
    assert.match(start.stderr, says);
    assert.doesNotMatch(start.stderr, / at /, "it has no stack");
    const ready = `http://127.0.0.1:${env.PM_PORT}/ready`;
    await eventually("/ready says so", async () => says.test(await (await fetch(ready)).text()));
    await admin.run(
      "create or replace function full_disk() returns trigger language plpgsql as $$ begin " +
        "raise insufficient_privilege using message = 'permission denied'; end $$",
    );
    const { stdout } = await run("pylota-webhooks", env, ["doctor"]);
    assert.match(stdout, /refuses calls: permission denied\s+Check .* privileges/);
    await admin.run("drop function full_disk cascade");
    admin.close();
    await eventually("it is ready again", async () => await statusOf(ready) === 200);
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  },
);
