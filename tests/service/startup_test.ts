/** The start that waits for its store: which failures it waits for, its backoff and its log. */
import assert from "node:assert/strict";
import { PgError } from "../../lib/postgres/connection.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { parseSettings } from "../../lib/settings/config.ts";
import { NewerSchemaError } from "../../lib/store/drivers/postgres/schema/inspect.ts";
import { OpenStoreError } from "../../lib/store/open_store.ts";
import { StoreError } from "../../lib/store/faults/store_fault.ts";
import { runService } from "../../service/run_service.ts";
import { Startup } from "../../service/startup.ts";
import { outageOf } from "../../service/store_outage.ts";
import { eventually, within } from "../support/within.ts";
import { portableHost } from "./portable_host.ts";
import { oldRowsIn, writeOldBacklog } from "../migrations/support/old_rows.ts";
import { watch } from "../support/watched_kv.ts";
import { newSecrets } from "../actors/transfer/rows.ts";

const socketError = (code: string, message = code) => Object.assign(new Error(message), { code });
const serverError = (code: string) => Object.assign(Object.create(PgError.prototype), { code });
const poolerError = (M: string) => new PgError({ C: "08P01", M });

Deno.test("startup: it waits for the failures of PostgreSQL that time can fix, and for no other", () => {
  const table: [cause: unknown, reason: string | null, why: string][] = [
    [socketError("ENOTFOUND", "failed to lookup address"), "host_unknown", "its container has no name yet"],
    [socketError("EHOSTUNREACH"), "connection_lost", "its machine boots"],
    [socketError("ECONNRESET"), "connection_lost", "a proxy has no server behind it"],
    [serverError("57P03"), "not_ready", "it starts up"],
    [serverError("53300"), "no_connection_left", "old instances still hold connections"],
    [poolerError("the database system is shutting down"), "not_ready", "PgBouncer passes a refusal on"],
    [poolerError("query_wait_timeout"), "no_server", "PgBouncer got no server in time"],
    [poolerError("no more connections allowed (max_client_conn)"), "no_connection_left", "PgBouncer is full"],
    [poolerError('database "x" does not exist'), null, "a wrong name behind PgBouncer"],
    [
      poolerError("server login has been failing, cached error: password authentication failed"),
      null,
      "its password",
    ],
    [poolerError("invalid message format"), null, "a real protocol violation"],
    [serverError("28P01"), null, "a wrong password"],
    [serverError("42501"), null, "a missing grant"],
    [new NewerSchemaError("newer"), null, "a newer release"],
    [new TypeError("a bug"), null, "a fault of ours"],
  ];
  for (const [cause, reason, why] of table) {
    const outage = outageOf(new OpenStoreError("", { cause }), "postgres://db.example.com/pylota");
    assert.equal(outage?.reason ?? null, reason, why);
  }
});

/** A host whose store opens once `gate` has resolved. */
function hostWith(gate: () => Promise<void>) {
  const portable = portableHost({}), driver = portable.host.storage.drivers[0]!;
  const open: typeof driver.open = async (path, ports) => (await gate(), await driver.open(path, ports));
  portable.host.storage = { drivers: [{ ...driver, open }], files: null };
  return portable;
}
const away = () => Promise.reject(new StoreError("unanswered"));

Deno.test("startup: retries back off to 5 s, and an hour of them logs twelve lines", async () => {
  let clock = 0, failed = false;
  const delays: number[] = [];
  const { host, given } = hostWith(async () => clock < 3_590_000 ? await away() : undefined);
  host.clock = () => clock;
  // The pause after a failure passes at once. Other timers are real.
  const after: typeof realTimers.after = (ms, run) => {
    if (!failed || ms < 250) return realTimers.after(ms, run);
    failed = false;
    delays.push(ms);
    clock += ms;
    return realTimers.after(0, run);
  };
  const startup = new Startup({ ...host, timers: { ...realTimers, after } }, parseSettings({}, host));
  assert.ok(await within("it starts", startup.run(() => void (failed = clock < 3_590_000))));
  await within("it stops", startup.stop());
  assert.deepEqual([...new Set(delays)], [250, 500, 1_000, 2_000, 4_000, 5_000]);
  assert.equal(given.log.match(/waiting_for_store/g)!.length, 12);
});

Deno.test("startup: a store that hangs opens the port, and after a stop it starts no service", async () => {
  const opened = Promise.withResolvers<void>(), { host, given } = hostWith(() => opened.promise);
  const startup = new Startup(host, parseSettings({}, host)), running = startup.run(() => {});
  const server = await eventually("it listens", () => given.server);
  const request = new Request("http://service.invalid/ready");
  assert.equal((await server.answer(request, { address: "192.0.2.1", secure: false })).status, 503);
  await within("it stops", startup.stop());
  opened.resolve();
  assert.equal(await within("the start ends", running), null);
  assert.equal(given.server, null);
  assert.doesNotMatch(given.log, /"started"/);
});

Deno.test("startup: where a platform starts instances on demand, a store that is away ends the start", async () => {
  const { host, given, exitCode } = hostWith(away);
  runService({ ...host, lifetime: { backgroundTimers: false, maxSweepMs: 1_000 } });
  assert.equal(await within("the process ends", exitCode), 1);
  assert.equal(given.server, null);
});

Deno.test("startup: during a long migration it is alive but not ready, and a stop ends the migration", async () => {
  const { host, given } = portableHost({}),
    driver = host.storage.drivers[0]!,
    gate = Promise.withResolvers<void>();
  using store = await Deno.openKv(":memory:");
  await writeOldBacklog(store, { tenant: "ten_1", endpoint: "whk_1", count: 500, due: 0 });
  const kv = Object.assign(watch(store), { close() {} });
  kv.beforeCommit = async (keys) => keys.some(([family]) => family === "ev") ? await gate.promise : undefined;
  host.storage = { drivers: [{ ...driver, open: async () => ({ kv, checks: 100 }) }], files: null };
  // The waits for a slow and for a silent store pass at once.
  const after: typeof realTimers.after = (ms, run) => realTimers.after(ms >= 2_000 ? 0 : ms, run);
  const startup = new Startup(
    { ...host, timers: { ...realTimers, after } },
    parseSettings(newSecrets(), host),
  );
  const running = startup.run(() => {}), server = await eventually("it listens", () => given.server);
  const get = (path: string) => server.answer(new Request(`http://service.invalid${path}`));
  await eventually(
    "it migrates",
    async () => /migrating its store \(job_queues/.test(await (await get("/health")).text()),
  );
  assert.deepEqual([(await get("/health")).status, (await get("/ready")).status], [200, 503]);

  await within("it stops", startup.stop());
  gate.resolve();
  assert.equal(await within("the start ends", running), null);
  assert.ok((await oldRowsIn(store)).length > 0);
});
