/**
 * Removes the rows of deleted tenants, in bounded steps that any instance can resume.
 *
 *   scan ─▶ own ─▶ wait for work in flight ─▶ scan ─▶ own ─▶ complete
 *
 * `scan` goes through the families whose keys do not name the tenant (`shared_rows.ts`), for many deletions at once.
 * `own` removes what is found by the tenant's id (`own_rows.ts`). The scan and the tenants take turns, one commit at a
 * time, so a large tenant delays neither another deletion nor other work (F1).
 *
 * Each commit checks and rewrites the row that holds its progress. An instance that loses it to another stops there.
 */
import { invariant } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import { BODY_DEADLINE_MS } from "../../../lib/listen/limits.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { getAll, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import { deletionKeys, type PurgeRow, type PurgeScanRow } from "../../../lib/store/rows/tenants.ts";
import { ownRows } from "./own_rows.ts";
import { inCommits, Progress, type PurgeDeps, remove } from "./progress.ts";
import { SHARED_FAMILIES } from "./shared_rows.ts";

/** By then every request and claim that began before the deletion has ended, and its figures are written. */
export const SETTLE_MS = 75 * SECOND_MS;
invariant(SETTLE_MS > Math.max(VISIBILITY_MS, BODY_DEADLINE_MS), "a deletion outlasts the work in flight");
const MAX_TENANTS_PER_SCAN = 200;
/** Tenants whose own rows are removed in rotation. */
const MAX_ACTIVE = 16;
/** Rotations until the queue is read again for new deletions. */
const ROTATIONS = 20;
/** A scan that finds nothing saves its position after so many pages. */
const PAGES_PER_SAVE = 20;

/** Yields after each bounded step. Returns false if another instance has taken over. */
type Task = AsyncGenerator<void, boolean>;
const SCAN = "scan";

/** Works until nothing is due. Without a deletion that is one read. */
export async function purgeTenants(d: PurgeDeps): Promise<void> {
  const tasks = new Map<string, Task>(), leftAlone = new Set<string>(), errors: unknown[] = [];
  while (!d.stopping()) {
    const due = await dueDeletions(d, leftAlone);
    if (due.scan.length > 0 && !tasks.has(SCAN) && !leftAlone.has(SCAN)) tasks.set(SCAN, scan(d, due.scan));
    for (const tenant of due.own) {
      if (tasks.size <= MAX_ACTIVE && !tasks.has(tenant)) tasks.set(tenant, purgeOwn(d, tenant));
    }
    if (tasks.size === 0) break;
    for (let i = 0; i < ROTATIONS && tasks.size > 0; i++) {
      for (const [name, task] of tasks) {
        if (d.stopping()) return;
        // One that throws holds up no other, and is tried again by the next sweep.
        const step = await task.next().catch((error) => (errors.push(error), { done: true, value: false }));
        if (step.done) tasks.delete(name);
        if (step.done && !step.value) leftAlone.add(name);
        await pause(0, d.timers); // L1, also on a store that never leaves the event loop
      }
    }
  }
  if (errors.length > 0) throw errors[0];
}

async function dueDeletions(
  d: PurgeDeps,
  leftAlone: ReadonlySet<string>,
): Promise<Record<PurgeRow["stage"], TenantId[]>> {
  const due: Record<PurgeRow["stage"], TenantId[]> = { scan: [], own: [] };
  for await (const { key, value } of d.kv.list({ prefix: deletionKeys.purges() }, { batchSize: 500 })) {
    const tenant = key.at(-1) as TenantId, list = due[value.stage];
    if (value.due <= d.now() && !leftAlone.has(tenant) && list.length < MAX_TENANTS_PER_SCAN) {
      list.push(tenant);
    }
  }
  return due;
}

/** Resumes the stored scan, or begins one for the waiting tenants. */
async function* scan(d: PurgeDeps, waiting: TenantId[]): Task {
  const stored = await d.kv.get(deletionKeys.purgeScan());
  const progress = new Progress(d, deletionKeys.purgeScan(), stored.versionstamp);
  let state: PurgeScanRow = stored.value ?? { tenants: waiting, family: 0, from: null };
  // While a scan is stored, only its last commit changes the rows of tenants in this stage.
  if (stored.value === null && !await progress.commit([], state)) return false;
  const purges = (await getAll(d.kv, state.tenants.map(deletionKeys.purge)))
    .filter((purge): purge is KvEntry<PurgeRow> =>
      purge.value?.stage === "scan" && purge.value.due <= d.now()
    );
  const deletions = await getAll(
    d.kv,
    purges.map(({ key }) => deletionKeys.deletion(key.at(-1) as TenantId)),
  );
  const scanned = {
      tenants: new Map(deletions.map(({ value }) => [value!.tenant_id, value!.partner_id])),
      isFinal: purges.some(({ value }) => value.round === 2),
    },
    tenants = [...scanned.tenants.keys()];
  for (let pages = 1; state.family < SHARED_FAMILIES.length; pages++) {
    const { writes, next } = await SHARED_FAMILIES[state.family]!(d, scanned, state.from);
    for (const some of inCommits(writes)) if (!await progress.commit(some, state)) return false;
    const from = next as PurgeScanRow["from"];
    state = { tenants, family: from === null ? state.family + 1 : state.family, from };
    if (pages % PAGES_PER_SAVE === 0 && !await progress.commit([], state)) return false;
    yield;
  }
  const moved = purges.map(({ key, value }) => setRow(key, { ...value, stage: "own" }));
  return await progress.commit(moved, null);
}

async function* purgeOwn(d: PurgeDeps, tenant: TenantId): Task {
  const [{ value: purge, versionstamp }, { value: deletion }] = await d.kv.getMany([
    deletionKeys.purge(tenant),
    deletionKeys.deletion(tenant),
  ]);
  if (purge?.stage !== "own" || deletion === null) return false;
  const progress = new Progress(d, deletionKeys.purge(tenant), versionstamp);
  const commit = async (keys: KvKey[]): Promise<boolean> => {
    for (const some of inCommits(keys.map(remove))) if (!await progress.commit(some, purge)) return false;
    return true;
  };
  for await (const keys of ownRows(d, deletion, purge.round === 2)) {
    if (!await commit(keys)) return false;
    yield;
  }
  if (d.stopping()) return false; // a step may have ended early
  if (purge.round === 1) {
    return await progress.commit([], { stage: "scan", round: 2, due: deletion.requested_at + SETTLE_MS });
  }
  const completed: Write = setRow(deletionKeys.deletion(tenant), { ...deletion, completed_at: d.now() });
  return await progress.commit([completed], null);
}
