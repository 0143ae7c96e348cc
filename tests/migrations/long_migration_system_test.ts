/** A migration that takes many steps, in real processes: kill -9, and two starts at once. */
import assert from "node:assert/strict";
import { openStore } from "../support/deno_store.ts";
import { makeApi, makeEndpoint, makeTenant } from "../e2e/process/support/api.ts";
import { drain } from "../e2e/process/support/drain.ts";
import { type Env, FIRST_KEY, makePlace, run, spawn, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { freePort } from "../support/free_port.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { oldRowsIn, writeOldBacklog } from "./support/old_rows.ts";

const EVENTS = 3_000;

async function migrateWithKills(more: Env): Promise<void> {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_LOG: "info", ...more });
  const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
  await using first = await startService(env);
  const tenant = await makeTenant(call, "acme"),
    { id, secret } = await makeEndpoint(call, tenant, receiver.url("/in"));
  receiver.secrets.set("/in", secret);
  await first.end("SIGTERM");
  using stack = new DisposableStack();
  const kv = stack.adopt((await openStore(env.PM_STORE!)).kv, (kv) => kv.close());
  const bodies = await writeOldBacklog(kv, { tenant, endpoint: id, count: EVENTS, due: Date.now() });

  for (const step of [/"migrating","migration":"job_queues"/, /"migrated","migration":"job_queues"/]) {
    await using killed = spawn("start", env);
    await killed.says(step);
    await killed.end("SIGKILL");
    assert.ok((await oldRowsIn(kv)).length > 0, "the kill has interrupted the migration");
  }
  const doctor = await run("pylota-webhooks", env, ["doctor", "--deep", "--skip", "dns,endpoints,smtp"]);
  assert.deepEqual([doctor.code, doctor.stderr], [1, ""]);
  assert.match(doctor.stdout, /has not migrated it. Start the service/);
  assert.equal(receiver.arrivals.length, 0, "nothing is delivered before the migration has ended");

  const started = await Promise.all(
    [env, { ...env, PM_PORT: String(freePort()) }].map((env) => startService(env)),
  );
  await using one = started[0]!, two = started[1]!;
  assert.match(one.output + two.output, new RegExp(`"migrated","migration":"event_rows","rows":${EVENTS}`));
  await drain(() => EVENTS - new Set(receiver.arrivals.map(({ id }) => id)).size);
  assert.deepEqual(new Map(receiver.arrivals.map(({ id, body }) => [id, body])), bodies);
  assert.deepEqual(await oldRowsIn(kv), []);
}

Deno.test("migration: on a file it survives kill -9, and then all that waited is delivered", () =>
  migrateWithKills({}));

Deno.test("migration: on PostgreSQL it survives kill -9, and then all that waited is delivered", {
  ignore: whyNoPostgres !== null,
}, async () => migrateWithKills({ PM_STORE: (await sharedPostgres()).url() }));
