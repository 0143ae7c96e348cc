/** A PostgreSQL server of its own for each store, in a folder that may outlive the run. */
import { existsSync } from "node:fs";
import { cp, rm } from "node:fs/promises";
import { mintKey } from "../../../lib/api_key_text.ts";
import { ulidFloor } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../lib/limits.ts";
import { realClock, realIds, realNow, realRandom, realTimers } from "../../../lib/runtime/ports.ts";
import { writeAll } from "../../../lib/store/commit/commit_batch.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { openStoreIn } from "../../../lib/store/open_store.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { clockKeys } from "../../../lib/store/rows/clock.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { incidentKeys } from "../../../lib/store/rows/incidents.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { repairKeys } from "../../../lib/store/rows/repair.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { EVENTS_DAYS_DEFAULT, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { troubleKeys } from "../../../lib/store/rows/troubles.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { PgServer } from "../../../tests/support/postgres.ts";
import { allRows } from "../../databases.ts";
import { Installation, type InstallationOptions } from "../../fleet/service/installation.ts";
import { startPostgres } from "../../fleet/service/statements.ts";
import { appendRows, loadRows } from "./copy.ts";
import { pastEvents, readShops, rowsOf, type Shop } from "./events.ts";
import { History } from "./history.ts";
import { failureKeys } from "../../../lib/store/rows/failures.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";

export const DATABASE = "store";
/** The history is shorter than the retention period, so that a kept store loses nothing for ten days. */
const HISTORY_MS = 20 * DAY_MS, RETENTION_MS = EVENTS_DAYS_DEFAULT * DAY_MS;
/** Attempts stay a day longer than their events, and idempotency keys expire by the hour. */
const OVERDUE_MS = RETENTION_MS + DAY_MS + HOUR_MS;
const WRITES_PER_COMMIT = 100;

export interface Shape {
  tenants: number;
  events: number;
}

/** What a complete fill leaves in its folder. */
interface Filled {
  /** A platform key. */
  key: string;
  /** Unix ms. */
  at: number;
}

/** Fills the folder, unless it has a store whose events are all within the retention period. */
export async function ensureFilled(
  folder: string,
  shape: Shape,
  options: InstallationOptions,
): Promise<Filled> {
  const marker = `${folder}/filled.json`;
  const kept: Filled | null = existsSync(marker) ? JSON.parse(await Deno.readTextFile(marker)) : null;
  if (kept !== null && kept.at - HISTORY_MS + RETENTION_MS > Date.now() + DAY_MS) return kept;
  await rm(folder, { recursive: true, force: true });
  {
    await using fresh = await startPostgres();
    await allRows(fresh.url(), `create database ${DATABASE}`);
    await fresh.stop();
    await cp(`${fresh.folder}/data`, `${folder}/data`, { recursive: true });
  }
  // At this level, a table that is loaded in the transaction that emptied it writes no WAL.
  const settings = { data_directory: `${folder}/data`, wal_level: "minimal", max_wal_senders: "0" };
  await using server = await PgServer.start({ settings });
  const filled: Filled = { key: mintKey("live", realRandom).text, at: Date.now() };
  await new Installation(options, filled.key).seed(server.url(DATABASE), shape.tenants);
  await fill(server.url(DATABASE), shape.events, filled.at);
  await server.stop();
  await Deno.writeTextFile(marker, JSON.stringify(filled));
  return filled;
}

async function fill(store: string, events: number, now: number): Promise<void> {
  const shops = await withKv(store, async (kv) => {
    const at = now - 2 * RETENTION_MS; // Tenants and endpoints are older than their events.
    for (const prefix of [tenantKeys.tenants(), endpointKeys.endpoints()] as Prefix<object>[]) {
      const rows = await Array.fromAsync(kv.list({ prefix }));
      await write(
        kv,
        rows.map(({ key, value }) => setRow<object>(key, { ...value, created_at: at, updated_at: at })),
      );
    }
    return await readShops(kv);
  });
  await withKv(":memory:", async (empty) => {
    const history = new History(empty, now);
    await loadRows(store, history.rows(pastEvents(shops, events, now - HISTORY_MS, now)), now);
    await withKv(store, (kv) => write(kv, history.progress()));
  });
  await allRows(store, "vacuum analyze");
}

/**
 * Removes the pending work of an earlier run, makes a retention pass due, and adds `overdue` events for it to delete.
 * @param spanMs the time over which those events occurred
 */
export async function prepareRun(store: string, overdue: number, spanMs: number): Promise<Shop[]> {
  const now = Date.now();
  const shops = await withKv(store, async (kv) => {
    const pending: Prefix<unknown>[] = [
      ...[jobKeys.jobs(), jobKeys.wakeups(), jobKeys.heartbeats(), repairKeys.rechecks(), catchUpKeys.all()],
      ...[
        endpointKeys.healths(),
        troubleKeys.entries(),
        incidentKeys.incidents(),
        incidentKeys.allEvidence(),
      ],
      // The lists of undelivered events would otherwise read the failures of every earlier run.
      ...[failureKeys.allUndelivered(), recoveryKeys.allMissed()],
    ];
    for (const prefix of pending) {
      await write(
        kv,
        await Array.fromAsync(kv.list({ prefix }), ({ key }): Write => ({ op: "delete", key })),
      );
    }
    await write(kv, [
      { op: "delete", key: clockKeys.clock() }, // The time since the last run would count as a step of the clock (K1).
      setRow(storeKeys.retention(), { phase: "tenants", after: null, due: now }),
      setRow(repairKeys.progress(), { cursor: ulidFloor(now), due: now, lines_due: now }),
    ]);
    return await readShops(kv);
  });
  const events = pastEvents(shops, overdue, now - OVERDUE_MS - spanMs, now - OVERDUE_MS);
  await appendRows(store, events.map((event) => rowsOf(event, now)), now);
  await allRows(store, "vacuum (index_cleanup on)");
  await allRows(store, "checkpoint");
  return shops;
}

export async function withKv<T>(store: string, work: (kv: Kv) => Promise<T>): Promise<T> {
  const ports = { timers: realTimers, now: realNow, clock: realClock, ids: realIds(), random: realRandom };
  const { kv } = await openStoreIn(denoHost().storage, store, ports);
  return await work(kv).finally(() => kv.close());
}

async function write(kv: Kv, writes: Write[]): Promise<void> {
  while (writes.length > 0) {
    const commit = kv.atomic();
    writeAll(commit, writes.splice(0, WRITES_PER_COMMIT));
    await commit.commit();
  }
}
