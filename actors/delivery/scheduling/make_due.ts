/**
 * Makes parked or postponed deliveries due ahead of their time:
 *
 * - those of a reactivated partner or a resumed endpoint, which were parked in rows that nothing polls;
 * - those that were cancelled or belong to a deleted mailbox, whose next attempt may be hours away.
 */
import type { EndpointId, EventKey, PartnerId, TenantId } from "../../../lib/ids.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { eventsIn } from "../../../lib/store/events/event_index.ts";
import { dueOf, type Jobs } from "../../../lib/store/jobs/jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  isPartner,
  type JobRange,
  parkedHolders,
  parkedUnder,
  pendingJobs,
} from "../../../lib/store/jobs/pending_jobs.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import {
  type DeliverItem,
  type DeliverJob,
  type Job,
  jobKeys,
  KEEP_OFF_MS,
} from "../../../lib/store/rows/jobs.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { Directory } from "../endpoints/directory.ts";
import { heldBy } from "../model/target.ts";
import { waitsForCode } from "../transform/waiting_for_code.ts";
import { groupMergeable, mergeJobs } from "./merge_jobs.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface WaitingDeps extends CommitDeps {
  jobs: Jobs;
  checksPerCommit: number;
  /** Rows due now were written. */
  poke(): void;
}

type DirectoryDeps = WaitingDeps & { directory: Directory };

/** Rows changed at once. */
const ROWS_AT_ONCE = 200;
/** Events that are looked for at once among the job rows. */
const EVENTS_AT_ONCE = 50_000;

/**
 * Makes deliveries due now. The others of their rows wait on.
 * @param chosen the deliveries of a row that become due. Null: the rest of its range is left out.
 * @param mark changes their new row.
 * @returns how many became due.
 */
export async function makeDue(
  ranges: readonly JobRange[],
  d: WaitingDeps,
  chosen: (job: DeliverJob, key: KvKey) => DeliverItem[] | null | Promise<DeliverItem[]> = (
    { items },
  ) => items,
  mark: (job: DeliverJob) => DeliverJob = (job) => job,
): Promise<number> {
  let moved = 0, found: { row: KvEntry<Job>; rest: Write }[] = [];
  const moveAs = async (group: typeof found): Promise<void> => {
    const job = mergeJobs(group) as DeliverJob;
    const { writes } = d.jobs.write(mark(job), d.now());
    const settled = await d.committer.commit({
      checks: group.map(({ row: { key, versionstamp } }) => ({ key, versionstamp })),
      writes: [...group.map(({ rest }) => rest), ...writes],
    });
    if (settled.ok) moved += job.items.length;
    // Somebody else took one of the rows. That keeps no other one.
    else if (group.length > 1) await Promise.all(group.map((one) => moveAs([one])));
  };
  const move = async () => {
    // Rows of one endpoint go on as one. So its deliveries begin in the order in which they were found.
    await Promise.all(groupMergeable(found, d.checksPerCommit).map(moveAs));
    found = [];
    d.poke();
  };
  for (const range of ranges) {
    for await (const row of range) {
      const { key, value: job } = row;
      if (job.kind !== "deliver") continue;
      const items = await Promise.resolve(chosen(job, key)).catch((error): DeliverItem[] =>
        skipDamaged(error) ?? []
      );
      if (items === null) break;
      if (items.length === 0) continue;
      const left = job.items.filter((item) => !items.includes(item));
      const rest: Write = left.length === 0 ? { op: "delete", key } : setRow(key, { ...job, items: left });
      // No commit is under way while a read is awaited: its failure would be a rejection nobody holds.
      found.push({ row: { ...row, value: { ...job, items } }, rest });
      if (found.length === ROWS_AT_ONCE) await move();
    }
    if (found.length > 0) await move();
  }
  return moved;
}

export const asCancelled = (job: DeliverJob): DeliverJob => ({ ...job, cancelled: true });

/** Makes due what was parked for a paused endpoint or a suspended partner. @returns how many deliveries */
export async function unpark(whose: PartnerId | EndpointId, d: DirectoryDeps): Promise<number> {
  if (!isPartner(whose)) return await makeDue([parkedUnder(d.kv, whose)], d);
  let count = 0;
  await d.directory.refresh();
  for await (const holder of parkedHolders(d.kv)) {
    const target = await d.directory.endpoint(holder).catch(skipDamaged);
    if (target?.partner !== whose || heldBy(target) !== null) continue;
    count += await makeDue(
      [parkedUnder(d.kv, holder)],
      d,
      ({ items }, key) => waitsForCode(key, target.row) ? [] : items,
    );
  }
  return count;
}

/**
 * Whether the deliveries of a row may end without an attempt. Not while an instance has claimed it. Nor when it is a replay that keeps off
 * a first attempt under way (`resend/queue/new_runs.ts`): one of the two attempts would be on record twice (D1).
 */
export function mayEnd(job: DeliverJob, key: KvKey, now: number): boolean {
  if (job.by !== undefined) return false;
  const keepsOff = job.items.some(({ replay, attempt }) => replay && attempt === 1);
  const parked = key[0] === jobKeys.parkedAll()[0];
  return parked || !keepsOff || dueOf(key) <= now || dueOf(key) > now + KEEP_OFF_MS;
}

/**
 * Ends what waits of deleted mailboxes: it becomes due, and ends as `event_unavailable` without a turn of its endpoint, which may be down.
 * Nothing leads from an event to its job rows, so those of the tenant's endpoints are read. An attempt that was under way may fail after that. The
 * next sweep finds its retry.
 */
export async function endDeleted(d: DirectoryDeps, stopping: () => boolean): Promise<void> {
  const deleted = await Array.fromAsync(
    d.kv.list({ prefix: eventKeys.allEventsDeleted() }),
    ({ key }) => key,
  );
  let events = new Set<EventKey>();
  const end = async (tenant: TenantId) => {
    const ofDeleted = (job: DeliverJob, key: KvKey) => {
      if (stopping()) return null;
      return job.cancelled || !mayEnd(job, key, d.now())
        ? []
        : job.items.filter(({ event }) => events.has(event));
    };
    const partner = (await d.kv.get(tenantKeys.tenant(tenant))).value?.partner_id ?? null;
    await d.directory.refresh();
    const targets = await d.directory.candidates({ tenant, partner });
    await makeDue(pendingJobs(d, targets), d, ofDeleted, asCancelled);
    events = new Set();
  };
  for (const [tenant, rows] of Map.groupBy(deleted, (key) => key[2] as TenantId)) {
    const mailboxes = new Set<string | null>(rows.map((key) => key[3] as string));
    for await (const { key, owner, identity } of eventsIn(d.kv, eventKeys.eventsOfTenant(tenant))) {
      if (stopping()) return;
      if (owner !== identity || !mailboxes.has(owner)) continue; // `identity.deleted` is the erasure's own, and is sent
      if (events.add(key).size === EVENTS_AT_ONCE) await end(tenant).catch(skipDamaged);
    }
    if (events.size > 0) await end(tenant).catch(skipDamaged);
  }
}
