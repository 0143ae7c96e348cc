/**
 * Makes parked or postponed deliveries due ahead of their time:
 *
 * - those of a reactivated partner or a resumed endpoint, which were parked in rows that nothing polls;
 * - those that were cancelled or belong to a deleted mailbox, whose next attempt may be hours away.
 */
import type { EventKey, TenantId } from "../../../lib/ids.ts";
import { KEEP_OFF_MS } from "../../../lib/limits.ts";
import type { Committer } from "../../../lib/store/committer.ts";
import { eventsIn } from "../../../lib/store/events/event_index.ts";
import { dueOf, type Jobs } from "../../../lib/store/jobs.ts";
import type { KvKey, Prefix } from "../../../lib/store/key.ts";
import { type Kv, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { type DeliverItem, type DeliverJob, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { groupMergeable, mergeJobs } from "./merge_jobs.ts";

export interface WaitingDeps {
  kv: Kv;
  committer: Committer;
  jobs: Jobs;
  checksPerCommit: number;
  now(): number;
  /** Rows due now were written. */
  poke(): void;
}

/** Rows changed at once. */
const ROWS_AT_ONCE = 200;
/** Events that are looked for at once among all job rows. */
const EVENTS_AT_ONCE = 50_000;

/**
 * Makes deliveries due now. The others of their rows wait on.
 * @param prefix of their rows: those of a partner, all that are parked, or the job rows.
 * @param chosen the deliveries of a row that become due. Null: no more rows are looked at.
 * @param mark what their new row has beside them.
 * @returns how many became due.
 */
export async function makeDue(
  prefix: Prefix<Job>,
  d: WaitingDeps,
  chosen: (job: DeliverJob, key: KvKey) => DeliverItem[] | null | Promise<DeliverItem[]> = ({ items }) =>
    items,
  mark: Pick<DeliverJob, "cancelled"> = {},
): Promise<number> {
  let moved = 0, found: { row: KvEntry<Job>; rest: Write }[] = [];
  const moveAs = async (group: typeof found): Promise<void> => {
    const job = mergeJobs(group) as DeliverJob;
    const { writes } = d.jobs.write({ ...job, ...mark }, d.now());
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
  for await (const row of d.kv.list({ prefix }, { batchSize: 500 })) {
    const { key, value: job } = row;
    if (job.kind !== "deliver") continue;
    const items = await chosen(job, key);
    if (items === null) break;
    if (items.length === 0) continue;
    const left = job.items.filter((item) => !items.includes(item));
    const rest: Write = left.length === 0 ? { op: "delete", key } : setRow(key, { ...job, items: left });
    // No commit is under way while a read is awaited: its failure would be a rejection nobody holds.
    found.push({ row: { ...row, value: { ...job, items } }, rest });
    if (found.length === ROWS_AT_ONCE) await move();
  }
  if (found.length > 0) await move();
  return moved;
}

/**
 * Whether the deliveries of a row may end without an attempt. Not while an instance has claimed it. Nor when it is a replay that keeps off
 * a first attempt under way (`operator/replay.ts`): one of the two attempts would be on record twice (D1).
 */
export function mayEnd(job: DeliverJob, key: KvKey, now: number): boolean {
  if (job.by !== undefined) return false;
  const keepsOff = job.items.some(({ replay, attempt }) => replay && attempt === 1);
  const parked = key[0] === jobKeys.parkedAll()[0];
  return parked || !keepsOff || dueOf(key) <= now || dueOf(key) > now + KEEP_OFF_MS;
}

/**
 * Ends what waits of deleted mailboxes: it becomes due, and ends as `event_unavailable` without a turn of its endpoint, which may be down.
 * Nothing leads from an event to its job rows, so all of them are looked through. An attempt that was under way may fail after that. The
 * next sweep finds its retry.
 */
export async function endDeleted(d: WaitingDeps, stopping: () => boolean): Promise<void> {
  const deleted = await Array.fromAsync(
    d.kv.list({ prefix: eventKeys.allEventsDeleted() }),
    ({ key }) => key,
  );
  let events = new Set<EventKey>();
  const end = async () => {
    const ofDeleted = (job: DeliverJob, key: KvKey) => {
      if (stopping()) return null;
      return job.cancelled || !mayEnd(job, key, d.now())
        ? []
        : job.items.filter(({ event }) => events.has(event));
    };
    await makeDue(jobKeys.parkedAll(), d, ofDeleted, { cancelled: true });
    await makeDue(jobKeys.jobs(), d, ofDeleted, { cancelled: true });
    events = new Set();
  };
  for (const [tenant, rows] of Map.groupBy(deleted, (key) => key[2] as TenantId)) {
    const mailboxes = new Set<string | null>(rows.map((key) => key[3] as string));
    for await (const { key, owner, identity } of eventsIn(d.kv, eventKeys.eventsOfTenant(tenant))) {
      if (stopping()) return;
      if (owner !== identity || !mailboxes.has(owner)) continue; // `identity.deleted` is the erasure's own, and is sent
      if (events.add(key).size === EVENTS_AT_ONCE) await end();
    }
  }
  if (events.size > 0) await end();
}
