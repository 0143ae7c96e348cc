/**
 * Adds the journal to the rows of tenants, partners and the platform, exactly once. Each commit checks and rewrites the
 * rollup's row, which holds its progress, so any instance can resume it. The last commit deletes the journal rows.
 *
 * The pause after a rollup grows with the tenants that it wrote. So its cost does not follow the number of events.
 */
import { ulidFloor, ulidTime } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { Timers } from "../../../../lib/runtime/ports.ts";
import { pause } from "../../../../lib/runtime/waits.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { keysOfScope } from "../../../../lib/store/events/event_index.ts";
import {
  type Kv,
  type KvEntryMaybe,
  MAX_GET_MANY_KEYS,
  setRow,
  type Write,
} from "../../../../lib/store/kv.ts";
import { countKeys, type JournalRow, type RollupRow } from "../../../../lib/store/rows/counts.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { RollupBatch } from "./rollup_batch.ts";

export interface RollupDeps extends CommitDeps {
  timers: Timers;
}

/** That is a minute for 400 tenants. A few tenants need no pause. */
const PAUSE_PER_ROW_MS = 150, ROWS_WITHOUT_PAUSE = 10;
export const MAX_PAUSE_MS: number = 5 * MINUTE_MS;
const LEASE_MS = 20 * SECOND_MS;
/** One commit deletes them. */
const MAX_JOURNAL_ROWS = 500;

/** @returns in how many ms to run again. Null: the journal is empty. */
export async function rollUp(d: RollupDeps, stopping: () => boolean): Promise<number | null> {
  const key = countKeys.rollup(), stored = await d.kv.get(key);
  const state: RollupRow = stored.value ?? { since: null, not_before: 0, batch: null };
  const waitMs = state.not_before - d.now();
  if (waitMs > 0 && waitMs <= MAX_PAUSE_MS) return waitMs; // A longer one was set while the clock was ahead.

  let { versionstamp } = stored;
  async function commit(writes: Write[], pauseMs: number): Promise<boolean> {
    if (stopping()) return false;
    const settled = await d.committer.commit({
      checks: [{ key, versionstamp }],
      writes: [...writes, setRow(key, { ...state, not_before: d.now() + pauseMs })],
    });
    if (settled.ok) versionstamp = settled.versionstamp;
    return settled.ok;
  }

  const batch = new RollupBatch(d), ids: string[] = [], isResumed = state.batch !== null;
  let startedAt = Infinity;
  for await (const { key, value } of journalRows(d.kv, state)) {
    // The lease spares other instances from reading a long journal, too.
    if (ids.push(key[1] as string) % 100 === MAX_GET_MANY_KEYS && !await commit([], LEASE_MS)) {
      return LEASE_MS;
    }
    if (ids.length % MAX_GET_MANY_KEYS === 0) await pause(0, d.timers); // L1
    batch.add(JSON.parse(value?.entries ?? "[]"));
    startedAt = Math.min(startedAt, value?.started_at ?? Infinity);
  }
  if (ids.length === 0) return null;
  if (startedAt < (state.since ?? Infinity)) state.since = await completeSince(d.kv, startedAt);

  let last: Write[] = [];
  for await (const { writes, done, isLast } of batch.steps(state.batch?.done ?? "")) {
    state.batch = { ids, done };
    if (isLast) last = writes;
    else if (await commit(writes, LEASE_MS)) await pause(0, d.timers);
    else return LEASE_MS;
  }
  state.batch = null;
  const hasMore = isResumed || ids.length === MAX_JOURNAL_ROWS;
  const pauseMs = hasMore || batch.size <= ROWS_WITHOUT_PAUSE
    ? 0
    : Math.min(MAX_PAUSE_MS, batch.size * PAUSE_PER_ROW_MS);
  const deletions = ids.map((id): Write => ({ op: "delete", key: countKeys.journal(id) }));
  return await commit([...last, ...deletions], pauseMs) && !hasMore ? null : 0;
}

async function* journalRows(kv: Kv, { batch }: RollupRow): AsyncGenerator<KvEntryMaybe<JournalRow>> {
  if (batch === null) {
    return yield* kv.list({ prefix: countKeys.journals() }, {
      limit: MAX_JOURNAL_ROWS,
      batchSize: MAX_GET_MANY_KEYS,
    });
  }
  for (let i = 0; i < batch.ids.length; i += MAX_GET_MANY_KEYS) {
    yield* await kv.getMany(batch.ids.slice(i, i + MAX_GET_MANY_KEYS).map(countKeys.journal));
  }
}

/**
 * The counts are complete after the last event before counting began. Retention deletes no event that is younger than a
 * day, so the store shows that far back whether there was one.
 * @returns 0 if no tenant is older than that, as in a new store
 */
async function completeSince(kv: Kv, startedAt: number): Promise<number> {
  let since = startedAt - DAY_MS;
  const before = { from: ulidFloor(since), to: ulidFloor(startedAt), reverse: true };
  for await (const event of keysOfScope(kv, { level: "platform" }, before)) {
    since = ulidTime(event) + 1;
    break;
  }
  const [oldest] = await Array.fromAsync(kv.list({ prefix: tenantKeys.tenants() }, { limit: 1 }));
  return oldest !== undefined && oldest.value.created_at < since ? since : 0;
}
