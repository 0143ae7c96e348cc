/** What follows from the refusals of one endpoint: its adaptive rate, and when a refused delivery returns (F3). Times are monotonic ms. */
import type { EventKey } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { Delivery, Failed } from "../../model/delivery.ts";
import { AdaptiveRate, AWAY_AFTER_MS } from "./adaptive_rate.ts";

const MAX_SUSPECTED_TYPES = 4;
/** An event that was refused within this time is taken to wait still. Under a limit, any other refused event is. */
const STILL_WAITS_MS = 30 * SECOND_MS;
/** The least delay of a return. An ordered owner gets the shorter one, because it sends nothing else meanwhile. */
const MIN_RETURN_MS = SECOND_MS, MIN_ORDERED_RETURN_MS = 20;

export class LaneRefusals {
  readonly rate = new AdaptiveRate();
  /** The deliveries that this instance has left to another one. */
  yielded = 0;
  /** The waiting delivery that skips the pause between refusals. */
  scout: Delivery | null = null;
  /** The types that were refused, or sent as scouts, since the last success. Null: a 429 has ruled out that a type is the cause. */
  #types: Set<string> | null = null;
  #latest: { event: EventKey; at: number } | null = null;
  /** When an event other than the latest was refused, and when the refusals since the last success began. */
  #otherAt = -Infinity;
  #since = -Infinity;

  /** Whether one of the latest refusals in a row was a 429. */
  get sawTooManyRequests(): boolean {
    return this.#types === null;
  }

  /**
   * Whether the refusal may come from a limit. Otherwise the receiver is away, and `catch_up/outage_probe.ts` asks for its return. A
   * 429 needs no recent success. Beside other instances it needs none at all, because they may have used the whole allowance.
   */
  mayBeLimit({ httpStatus, delivery }: Failed, at: number, succeededAt: number, instances: number): boolean {
    if (this.#since <= succeededAt) this.#since = at, this.#types = new Set();
    if (httpStatus === 429) this.#types = null;
    this.#types?.add(delivery.item.type);
    const isCredible = httpStatus === 429 && (instances > 1 || succeededAt > -Infinity);
    return at - (isCredible ? this.#since : succeededAt) < AWAY_AFTER_MS;
  }

  /** A receiver may refuse just one type of event. So while it refuses all, the first event of another type is tried at once. */
  takesAsScout(delivery: Delivery, succeededAt: number): boolean {
    const types = this.#types, { type } = delivery.item;
    if (!this.rate.isLimited || this.#since <= succeededAt || types === null) return false;
    if (types.has(type) || types.size >= MAX_SUSPECTED_TYPES) return false;
    types.add(type);
    this.scout = delivery;
    return true;
  }

  /** @returns in how many ms the refused delivery is tried again. Undefined: it waits alone, and so keeps its schedule. */
  returnInMs({ delivery: { item, line } }: Failed, at: number): number | undefined {
    const { event, forward } = item;
    if (this.#latest !== null && this.#latest.event !== event) this.#otherAt = this.#latest.at;
    this.#latest = { event, at };
    const blocksOwner = line !== undefined &&
      (line.members.size > 1 || (line.row?.last ?? 0) > item.line!.seq);
    const stillWaitsMs = this.rate.isLimited ? Infinity : STILL_WAITS_MS;
    if (!blocksOwner && forward === undefined && at - this.#otherAt >= stillWaitsMs) return undefined;
    return Math.max(blocksOwner ? MIN_ORDERED_RETURN_MS : MIN_RETURN_MS, this.rate.intervalMs);
  }
}
