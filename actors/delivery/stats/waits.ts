/**
 * An endpoint's waiting deliveries by what they wait for, with the times of the oldest. A count keeps times and not ages, so
 * it can be judged again later. Pure.
 */
import { ulidTime } from "../../../lib/ids.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type DeliverItem, type DeliverJob, isRetry } from "../../../lib/store/rows/jobs.ts";
import { backoffOf } from "../attempts/early_retries.ts";

/**
 * - `queued`: it has not failed, and waits for its turn.
 * - `background`: the same, but it yields to others by design, as an event of low priority or a replay does.
 * - `blocked`: it waits in order behind an event that has failed.
 * - `retrying`: it has failed itself.
 * - `dead_lettered`: the service has set its job aside.
 */
export type WaitKind = "queued" | "background" | "blocked" | "retrying" | "dead_lettered";

export interface WaitGroup {
  events: number;
  /** Since when the oldest have waited, in ascending order, Unix ms. */
  oldest: number[];
  /** The oldest delivery. For `blocked` it is the failed one that the oldest waits for. */
  item: DeliverItem;
}

export interface Waits extends Partial<Record<WaitKind, WaitGroup>> {
  /** When the first job that nobody has claimed is due, Unix ms. */
  firstDue?: number;
}

/** No rule asks for more events than this. */
export const OLDEST_KEPT = 10;

/** Where a delivery waits: parked, in a dead letter, in a line behind its `head`, or in a job row that was read `at` a time. */
export type Holder =
  | "pause"
  | "code"
  | "dead_letter"
  | { head: { item: DeliverItem; stopped: boolean } | null }
  | { job: DeliverJob; key: KvKey; at: number };

export function addWait(waits: Waits, item: DeliverItem, holder: Holder): void {
  if (holder === "pause" || holder === "code") return; // The endpoint's status names these causes.
  const occurredAt = ulidTime(item.event);
  if (holder === "dead_letter") return addTo(waits, "dead_lettered", occurredAt, item);
  if ("head" in holder) {
    const { head } = holder;
    if (head && (head.stopped || isRetry(head.item))) addTo(waits, "blocked", occurredAt, head.item);
    else addTo(waits, item.replay || item.low ? "background" : "queued", occurredAt, item);
    return;
  }
  const { job, key, at } = holder;
  if (job.cancelled) return;
  if (job.by === undefined) waits.firstDue = Math.min(waits.firstDue ?? Infinity, dueOf(key));
  const isBackground = item.low && backoffOf(item, job, key, at) === null || item.replay && !isRetry(item);
  // A replay's event may be weeks old. Its wait began when its job was written, or earlier.
  const since = isBackground && item.replay ? ulidTime(key[3] as string) : occurredAt;
  addTo(waits, isBackground ? "background" : isRetry(item) ? "retrying" : "queued", since, item);
}

function addTo(waits: Waits, kind: WaitKind, since: number, item: DeliverItem): void {
  const group = waits[kind] ??= { events: 0, oldest: [], item }, { oldest } = group;
  group.events++;
  if (since >= (oldest[OLDEST_KEPT - 1] ?? Infinity)) return;
  if (since < oldest[0]!) group.item = item;
  oldest.splice(oldest.findLastIndex((time) => time <= since) + 1, 0, since);
  oldest.length = Math.min(oldest.length, OLDEST_KEPT);
}
