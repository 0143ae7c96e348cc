/**
 * U1, J1: a store of release 0.11.0 with a backlog and live idempotency keys rises to format 8 under load, by way of
 * 0.12.0. The new release is killed in every phase.
 * `UPGRADE_PENDING` sets the backlog (default 200,000), and `TEST_RUNTIME` the new
 * release's runtime.
 */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { type SchemaRow, storeKeys } from "../../../lib/store/rows/store.ts";
import { openStore } from "../../../runtimes/deno/store/storage.ts";
import { attemptsOf, makeApi } from "../../e2e/process/support/api.ts";
import { drain } from "../../e2e/process/support/drain.ts";
import {
  commandOf,
  type Env,
  FIRST_KEY,
  makePlace,
  type Process,
  spawn,
  startService,
} from "../../e2e/process/support/process.ts";
import { checkAttempts, noJobsLeft } from "../../e2e/process/support/store.ts";
import { freePort } from "../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually, PATIENCE_MS, pause } from "../../support/within.ts";
import { Customers } from "./support/customers.ts";
import { KeyedCallers } from "./support/keyed_callers.ts";
import { Ledger } from "./support/ledger.ts";
import { unpackRelease } from "./support/release.ts";

const PENDING = Number(Deno.env.get("UPGRADE_PENDING") ?? 200_000);
assert.ok(
  PENDING >= 2_000,
  "UPGRADE_PENDING must be a number from 2000 on: fewer rows move before a kill can hit.",
);
const MOVE_PATIENCE_MS = MINUTE_MS + PATIENCE_MS + 5 * PENDING;
const ENTRY = "tests/migrations/format_8/support/quick_sweeps.ts";
const SETTINGS: Env = { PM_METRICS: "open", PM_EVENTS_PER_SECOND: "0", PM_EVENT_BYTES_PER_SECOND: "0" };

const hasRows = async (kv: Kv, prefix: KvKey): Promise<boolean> =>
  !(await kv.list({ prefix }, { limit: 1 }).next()).done;
const schemaOf = async (kv: Kv): Promise<SchemaRow> => (await kv.get(storeKeys.schema())).value!;

/** Unclaimed Deliver jobs under a shard, which is where format 7 keeps them. */
async function countOldJobs(kv: Kv): Promise<number> {
  let count = 0;
  for await (const { key, value } of kv.list({ prefix: jobKeys.jobs() }, { batchSize: 500 })) {
    if (typeof key[1] === "number" && value.kind === "deliver" && value.by === undefined) count++;
  }
  return count;
}

async function upgrade(t: Deno.TestContext, database: string | null): Promise<void> {
  commandOf("start", { entry: ENTRY }); // Builds the bundle for Node now, because that blocks the receiver.
  await using customers = new Customers();
  const { receiver, tenants, endpoints } = customers, ledger = new Ledger(receiver);
  await using place = await makePlace({
    ...SETTINGS,
    PM_ALLOWED_TARGETS: receiver.target,
    ...database && { PM_STORE: database },
  });
  const { env } = place, store = env.PM_STORE!, port = env.PM_PORT!, oldPort = String(freePort());
  const release = await unpackRelease("0.11.0", place.folder);
  const bridgeRelease = await unpackRelease("0.12.0", place.folder), bridgePort = String(freePort());
  await using stack = new AsyncDisposableStack();
  const old = stack.use(await release.start({ ...env, PM_PORT: oldPort })), instances: Process[] = [];
  const callers = stack.use(new KeyedCallers(ledger, [oldPort]));

  const start = async (): Promise<void> =>
    void instances.push(stack.use(await startService(env, { entry: ENTRY })));
  const kill = async (): Promise<void> => assert.equal((await instances.at(-1)!.end("SIGKILL")).code, 137);
  const logs = (): string => [old, ...instances].map(({ output }) => output.slice(-1_000)).join("\n");
  const phase = async (name: string, run: () => Promise<void>): Promise<void> =>
    assert.ok(await t.step(name, run), logs());
  /** `mod.ts` needs a Deno KV. */
  async function appendAsOldApplication(): Promise<void> {
    if (database !== null) return;
    const events = [tenants.live, tenants.ordered].map((tenant) => ledger.create(tenant));
    (await release.append(store, events)).forEach(({ id }, i) => ledger.identify(events[i]!, id));
  }

  await phase("0.11.0 builds up the backlog and the keys", async () => {
    await customers.create(makeApi(oldPort, FIRST_KEY));
    await callers.send([ledger.create(tenants.live)]);
    await customers.sendBacklog(callers, PENDING);
    await drain(() => (ledger.countUndelivered(), customers.untried.size));
    callers.start([tenants.live, tenants.ordered]);
    await callers.accepted(100);
  });
  const bridge = stack.use(await bridgeRelease.start({ ...env, PM_PORT: bridgePort }));
  // The test opens the store only now, so that the service is the first to change PostgreSQL's tables.
  const kv = stack.adopt((await openStore(store)).kv, (kv) => kv.close());
  const dateRaise = async (inMs: number): Promise<unknown> =>
    await kv.atomic().set(storeKeys.schema(), { ...await schemaOf(kv), raised_at: Date.now() + inMs })
      .commit();

  await phase("0.12.0 replaces 0.11.0", async () => {
    callers.ports = [bridgePort];
    await callers.accepted(100);
    assert.equal((await old.end("SIGTERM")).code, 0);
    const jobs = await countOldJobs(kv);
    assert.ok(jobs > PENDING / 3, `${jobs} job rows`);
  });

  await phase("this release writes format 8 while 0.12.0 still writes 7, also after kill -9", async () => {
    await start();
    assert.equal((await schemaOf(kv)).version, 8);
    await dateRaise(HOUR_MS); // The minute before 0.12.0 switches lasts for the whole phase.
    callers.ports = [bridgePort, port];
    await callers.accepted(100);
    await kill();
    await start();
    const before = await attemptsOf(bridgePort);
    await callers.accepted(200);
    assert.ok(await attemptsOf(bridgePort) > before && await attemptsOf(port) > 0);
    callers.ports = [port];
    assert.equal((await bridge.end("SIGTERM")).code, 0);
    assert.ok(ledger.countUndelivered() >= PENDING);
  });

  await phase("kill -9 while retries move, and again while parked deliveries move", async () => {
    const killAtFirst = async (prefix: KvKey): Promise<void> => {
      await eventually(
        `a row moves to ${prefix}`,
        () => hasRows(kv, prefix),
        MOVE_PATIENCE_MS,
        () => pause(2),
      );
      await kill();
    };
    await dateRaise(-2 * MINUTE_MS);
    await killAtFirst([...jobKeys.jobs(), endpoints.retried]);
    assert.ok(await countOldJobs(kv) > 0, "the kill has interrupted the move");
    await appendAsOldApplication();
    // The move may end before the instance is ready, so nothing waits for that.
    instances.push(stack.use(spawn("start", env, [], { entry: ENTRY })));
    await killAtFirst([...jobKeys.parkedAll(), endpoints.parked]);
    assert.ok(
      await hasRows(kv, [...jobKeys.parkedAll(), customers.partner]),
      "the kill has interrupted the move",
    );
    await start();
    await eventually("all rows have moved", async () => (await schemaOf(kv)).jobs_queued, MOVE_PATIENCE_MS);
    assert.deepEqual(
      [await countOldJobs(kv), await hasRows(kv, [...jobKeys.parkedAll(), customers.partner])],
      [0, false],
    );
  });

  await phase(
    "the backlog drains in format 8, with kill -9, and every key returns its first response",
    async () => {
      await appendAsOldApplication();
      // Reactivating a partner responds only when its parked deliveries have moved.
      await customers.recover(makeApi(port, FIRST_KEY, MOVE_PATIENCE_MS));
      await callers.accepted(50);
      await kill();
      await start();
      await callers.accepted(50);
      await callers.finish();
      await drain(() => ledger.countUndelivered());
      await noJobsLeft(store).finally(() => ledger.assertAllDelivered());
      assert.equal((await instances.at(-1)!.end("SIGTERM")).code, 0);
      // The background repair would hide a dropped delivery.
      for (const { output } of [bridge, ...instances]) assert.doesNotMatch(output, /deliveries_repaired/);
      assert.ok(await checkAttempts(store) > PENDING);
      assert.ok(!await hasRows(kv, jobKeys.deadLetters()) && !await hasRows(kv, jobKeys.parkedAll()));
    },
  );
}

Deno.test(`U1: a file with ${PENDING} pending deliveries rises to format 8 under load`, (t) =>
  upgrade(t, null));

Deno.test(`U1: PostgreSQL with ${PENDING} pending deliveries rises to format 8 under load`, {
  ignore: whyNoPostgres !== null,
}, async (t) => {
  await using server = await PgServer.start();
  await upgrade(t, server.url());
});
