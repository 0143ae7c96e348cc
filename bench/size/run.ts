/** One store's run, in a network namespace of its own: the fleet's steady load beside retention, then the console. */
import { RETENTION_LOOK_MINUTES } from "../../actors/delivery/retention/task.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { seeded } from "../../tests/support/manual_time.ts";
import { firstRow, inDatabase } from "../databases.ts";
import { delaysOf } from "../fleet/delays.ts";
import { metered } from "../fleet/meter.ts";
import { GRACE_MS } from "../fleet/phases/phase.ts";
import { startReceivers } from "../fleet/receivers/client.ts";
import { isHealthy, standardFleet, zipf } from "../fleet/receivers/hosts.ts";
import { Installation, type InstallationOptions } from "../fleet/service/installation.ts";
import { WORKING_TREE } from "../fleet/service/packages.ts";
import { startPostgres } from "../fleet/service/statements.ts";
import { Traffic } from "../fleet/traffic.ts";
import { usageOf } from "../http/store_usage.ts";
import { type Found, type Round, slot } from "../measures.ts";
import { sleep } from "../payload.ts";
import { say } from "../report.ts";
import { ORDER_TYPE } from "../standard/order.ts";
import { checkFilledEvent, countOverdue } from "./checks.ts";
import { DATABASE, ensureFilled, prepareRun, type Shape } from "./fill/store.ts";
import { timePages } from "./pages.ts";

export interface StorePlan extends Shape {
  side: "small" | "large";
  /** Of the store. */
  folder: string;
  /** 0: the store is only filled. */
  minutes: number;
  perSecond: number;
  /** The path of Node's binary. */
  node: string;
  /** PostgreSQL's, beyond those of the fleet. */
  settings: Record<string, string>;
  /** The folder for profiles. */
  profiles: string | undefined;
}

const SEED = 1, POLL_MS = 100, START_MS = 10_000;
/** A session reports its last statistics while it ends, which its client does not wait for. */
const STATISTICS_MS = 1_000;

/** @param dir the folder of this store's run, beside that of the other store */
export async function runRounds(plan: StorePlan, dir: string): Promise<Round[]> {
  const { folder, node, profiles } = plan, inspect = profiles !== undefined;
  const options: InstallationOptions = {
    build: WORKING_TREE,
    runtime: "node",
    node,
    dir,
    inspect,
    postgres: undefined,
  };
  const { key, at } = await ensureFilled(folder, plan, options);
  if (plan.minutes === 0) return [];
  await using server = await startPostgres({ ...plan.settings, data_directory: `${folder}/data` });
  const installation = new Installation({ ...options, postgres: server.url() }, key),
    kept = server.url(DATABASE);
  const run = (store: string): Promise<Round> => measure(plan, installation, store, at);
  // A run would double the small store, so it gets a copy. An interrupted run leaves that copy behind.
  await firstRow(server.url(), "drop database if exists bench_1");
  const round = await (plan.side === "small" ? inDatabase(server.url(), run, kept) : run(kept));
  await server.stop();
  return [round];
}

async function measure(
  plan: StorePlan,
  installation: Installation,
  store: string,
  filledAt: number,
): Promise<Round> {
  const { side, tenants, minutes, profiles } = plan, { node, dir } = installation.options;
  const events = plan.perSecond * 60 * minutes,
    shops = await prepareRun(store, events, minutes * MINUTE_MS);
  await using receivers = await startReceivers(node, dir, standardFleet(tenants), SEED);
  await meetOtherRun(dir, "prepared");
  await sleep(msUntilStart(minutes));
  // Expired keys are deleted from the moment at which the service opens the store.
  const before = await countersOf(store);
  const { load, loaded, pages } = await installation.serve(store, async (service) => {
    using traffic = new Traffic(service, receivers);
    const [sent, cost] = await metered(
      { service, receivers, traffic, profile: profiles && `${profiles}/${side}` },
      () => traffic.offer(plan.perSecond, 60 * minutes, zipf(tenants, seeded(SEED))),
    );
    const loaded = await countersOf(store);
    const overdueRows = await countOverdue(store, shops);
    const healthy = sent.filter(({ tenant }) => isHealthy(receivers.hosts[tenant]!));
    say({ side, ...cost, before, loaded });
    await traffic.settle(healthy, GRACE_MS);
    const shop = shops[0]!,
      event = await checkFilledEvent(makeApi(service.port, service.key), shop, filledAt);
    await meetOtherRun(dir, "loaded");
    const ids = { tenant: shop.sample.tenant!, endpoint: shop.endpoint, event, type: ORDER_TYPE };
    // The two consoles take turns, while both services work on their retries.
    if (side === "large") await meetOtherRun(dir, "turn");
    const pages = await timePages(service, ids);
    if (side === "small") await meetOtherRun(dir, "turn");
    await meetOtherRun(dir, "timed");
    return { load: { ...cost, ...delaysOf(healthy), overdueRows } as Found, loaded, pages };
  });
  // Autovacuum waits for a share of the table, so the large store would leave this cost to a later time.
  await sleep(STATISTICS_MS);
  const unvacuumed = await countersOf(store);
  await firstRow(store, "vacuum (index_cleanup on) pylota_store.rows");
  await sleep(STATISTICS_MS);
  const vacuumed = await countersOf(store), vacuum: Found = {};
  for (const name in before) {
    vacuum[name] = (vacuumed[name]! - unvacuumed[name]!) / events;
    load[name] = (loaded[name]! - before[name]!) / events + vacuum[name];
  }
  Object.assign(load, await sizesOf(store), { cpuMs: load.serviceCpuMs! + load.postgresCpuMs! });
  say({ side, ...load, vacuum });
  const phases = Object.entries({ load, ...pages }).map(([name, found]) => [slot(name, side), found]);
  return Object.fromEntries(phases);
}

/** The service looks for old rows only in some minutes. One of them has to begin in the first half of the run. */
function msUntilStart(minutes: number): number {
  const everyMs = RETENTION_LOOK_MINUTES * MINUTE_MS, readyAt = Date.now() + START_MS;
  return Math.max(0, everyMs - readyAt % everyMs - minutes * MINUTE_MS / 2);
}

/** A barrier between the two namespaces. If the other run fails, `main.ts` ends this one. */
async function meetOtherRun(dir: string, step: string): Promise<void> {
  await Deno.writeTextFile(`${dir}/../${step}`, ".", { append: true });
  while ((await Deno.stat(`${dir}/../${step}`)).size < 2) await sleep(POLL_MS);
}

async function numbersOf(store: string, sql: string): Promise<Found> {
  return Object.fromEntries(
    Object.entries(await firstRow(store, sql)).map(([name, text]) => [name, Number(text)]),
  );
}

/** They include the work of autovacuum. */
async function countersOf(store: string): Promise<Found> {
  const { walBytes, serverCpuUs } = await usageOf(store);
  const pages = await numbersOf(
    store,
    `select blks_hit + blks_read as "pagesRead", blks_read as "pagesMissed", wal_fpi as "pageImages"
     from pg_stat_database, pg_stat_wal where datname = current_database()`,
  );
  return { ...pages, walKb: walBytes! / 1_000, postgresCpuMs: serverCpuUs / 1_000 };
}

const sizesOf = (store: string): Promise<Found> =>
  numbersOf(
    store,
    `select pg_table_size('pylota_store.rows') / 1e6 as "tableMb", pg_indexes_size('pylota_store.rows') / 1e6 as "indexesMb"`,
  );
