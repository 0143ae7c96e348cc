/** The deliveries that wait in one lane, by priority. In each priority, the tenants of their events take turns (F1). */
import { SECOND_MS } from "../../../lib/limits.ts";
import { Turns } from "../../../lib/runtime/fair/turns.ts";
import { type DeliverItem, isLow, isRetry, isUrgent } from "../../../lib/store/rows/jobs.ts";
import { isEarly, seemsPoison, yieldsAfterRefusals } from "../attempts/early_retries.ts";
import type { Delivery } from "../model/delivery.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";

/** A lane's queues, in the order in which it serves them. */
const PRIORITIES = ["urgent", "normal", "background", "low"] as const;
export type Priority = typeof PRIORITIES[number];

/** Events of low priority that are in the lane get one start in so many, so that they never starve. */
export const LOW_EVERY = 10;
/** A busy lane looks this often for early retries whose scheduled time has come, and for leases that end. */
const LOOK_EVERY_MS = SECOND_MS;

/** Replays and catch-ups let new events and due retries go first. From its scheduled time on, a retry is not early (C1). */
export function priorityOf(item: DeliverItem, now: number): Priority {
  if (isUrgent(item)) return "urgent";
  if (isLow(item)) return "low";
  if (item.replay || yieldsAfterRefusals(item, now)) return "background";
  return isEarly(item, now) && !item.backoff!.is_probe ? "background" : "normal";
}

/** A job is admitted on the terms of its lowest priority, but events of low priority hold back no others. */
export function priorityOfJob(items: readonly DeliverItem[], now: number): Priority {
  if (items.every(isLow)) return "low";
  return items.some((item) => priorityOf(item, now) === "background") ? "background" : "normal";
}

const tenantOf = ({ event }: Delivery): string => event === null ? "" : shareKeyOfEvent(event);

export class LaneQueues {
  size = 0;
  readonly #queues: Record<Priority, Turns<Delivery>> = {
    urgent: new Turns(),
    normal: new Turns(),
    background: new Turns(),
    low: new Turns(),
  };
  /** The starts since the last one of low priority. */
  #startsSinceLow = 0;
  /** When the background queue was last searched for retries that have become due, monotonic ms. */
  #promotedAt = -Infinity;
  /** When the leases were last looked at, monotonic ms. */
  #leasesSeenAt = -Infinity;
  /** Undefined: it has to be searched for. Most lanes never do. */
  #newest: Delivery | null | undefined;

  sizeOf(priority: Priority): number {
    return this.#queues[priority].size;
  }

  /** The newest event that has had no attempt. */
  get newest(): Delivery | null {
    if (this.#newest !== undefined) return this.#newest;
    return this.#newest = this.#all().reduce<Delivery | null>(newerOf, null);
  }

  /** The events that have had no attempt, oldest first. */
  untried(): Delivery[] {
    const untried = this.#all().filter(({ item }) => !isRetry(item)).toArray();
    return untried.sort((a, b) => a.item.event < b.item.event ? -1 : 1);
  }

  retries(): IteratorObject<Delivery> {
    return this.#all().filter(({ item }) => isRetry(item));
  }

  /** The first retry with the highest rank, among those that do not seem to be of a bad event. */
  bestRetry(rankOf: (item: DeliverItem) => number): Delivery | undefined {
    let best: Delivery | undefined, bestRank = -Infinity;
    for (const delivery of this.retries()) {
      const rank = seemsPoison(delivery.item) ? -Infinity : rankOf(delivery.item);
      if (rank > bestRank) [best, bestRank] = [delivery, rank];
    }
    return best;
  }

  /** Whether a lease ends before this time, Unix ms. It looks only now and then, and is false otherwise. @param at monotonic ms */
  findsLeaseEndingBefore(time: number, at: number): boolean {
    if (at - this.#leasesSeenAt < LOOK_EVERY_MS) return false;
    this.#leasesSeenAt = at;
    return this.#all().some(({ claim }) => claim.until < time);
  }

  /** @param now Unix ms */
  add(delivery: Delivery, now: number): void {
    this.#queues[priorityOf(delivery.item, now)].add(tenantOf(delivery), delivery);
    if (this.#newest !== undefined) this.#newest = newerOf(this.#newest, delivery);
    this.size++;
  }

  /** @returns whether the delivery was waiting here */
  remove(delivery: Delivery): boolean {
    const wasWaiting = PRIORITIES.some((priority) =>
      this.#queues[priority].remove(tenantOf(delivery), delivery)
    );
    if (wasWaiting) this.#removed(delivery);
    return wasWaiting;
  }

  /** Takes out the next delivery in line. There must be one. @param at monotonic ms @param now Unix ms */
  next(at: number, now: number): Delivery {
    this.#promote(at, now);
    const { urgent, normal, background, low } = this.#queues;
    if (urgent.size > 0) return this.#removed(urgent.next()!);
    const isLowsTurn = low.size > 0 && ++this.#startsSinceLow >= LOW_EVERY;
    const other = isLowsTurn ? undefined : normal.next() ?? background.next();
    if (other === undefined) this.#startsSinceLow = 0;
    return this.#removed(other ?? low.next()!);
  }

  /** Without this, a retry that was brought forward would wait for as long as new events keep the lane busy. */
  #promote(at: number, now: number): void {
    const { normal, background } = this.#queues;
    if (normal.size === 0 || background.size === 0 || at - this.#promotedAt < LOOK_EVERY_MS) return;
    this.#promotedAt = at;
    this.#queues.background = new Turns();
    for (let delivery; (delivery = background.next());) this.add(this.#removed(delivery), now);
  }

  #removed(delivery: Delivery): Delivery {
    if (this.#newest === delivery) this.#newest = undefined;
    this.size--;
    return delivery;
  }

  #all(): IteratorObject<Delivery> {
    return PRIORITIES.values().flatMap((priority) => this.#queues[priority].values());
  }
}

/** Of two deliveries, the newer one that has had no attempt. */
export const newerOf = (newest: Delivery | null, other: Delivery): Delivery | null =>
  isRetry(other.item) || newest !== null && newest.item.event > other.item.event ? newest : other;
