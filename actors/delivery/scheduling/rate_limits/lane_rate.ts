/**
 * What keeps one lane waiting for long: its receiver's `Retry-After`, or a `max_per_second` below 1. Only the
 * lanes of such endpoints have a `LaneRate`, and those whose rate changed while deliveries waited. It also says when
 * the deliveries are due that wait in the store.
 *
 *   throttled ── its time has passed, or it is lifted ──▶ probing ── the window has grown ──▶ as any other lane
 *
 * A wait ends by the wall clock, as job rows do, or by the monotonic one if that is sooner. So a clock that goes
 * back prolongs none.
 */
import type { EventKey } from "../../../../lib/ids.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { MAX_ITEMS_PER_JOB } from "../../../../lib/store/rows/jobs.ts";
import { sharesThrottle, throttleOf } from "../../endpoints/throttle.ts";
import type { Target } from "../../model/target.ts";

/** Deferred deliveries are due at least this far apart. A lane that is faster fetches them early. */
const MIN_STEP_MS = 100;
/** They are spread over this time at most. So a large backlog's rows are moved once in this time. */
const MAX_SPREAD_MS = 15 * MINUTE_MS;

/** Whether all instances take turns through the store (`request_slots.ts`) instead of dividing the rate. */
export const isSlow = ({ max_per_second }: EndpointRow): boolean => (max_per_second ?? 1) < 1;

export const needsLaneRate = (row: EndpointRow): boolean => row.throttle !== undefined || isSlow(row);

/** `changed`: the rate or the URL has, or a throttle was lifted. What was deferred may be due too late. */
export type RateNews = "none" | "throttled" | "changed";

interface Clocks {
  /** Unix ms. */
  now(): number;
  /** Monotonic ms. */
  clock(): number;
}

/** The end of a wait, on both clocks. */
interface Deadline {
  wall: number;
  monotonic: number;
}
const PASSED: Deadline = { wall: -Infinity, monotonic: -Infinity };

export class LaneRate {
  /** The lane starts with one attempt, and accepts little, until its window has grown. */
  probing = false;
  #target: Target;
  #throttleEnd = PASSED;
  /** `until` of the stored throttle that was read last. */
  #storedUntil = 0;
  #nextSlot = PASSED;
  /** When the deliveries that were deferred last are due, and the ones after them, both monotonic ms. */
  #group = -Infinity;
  #tail = -Infinity;
  /** Causes of throttles that went behind the backlog since the latest one began. */
  readonly #yielded = new Set<EventKey>();

  constructor(target: Target, readonly d: Clocks) {
    this.#target = target;
  }

  get row(): EndpointRow {
    return this.#target.row;
  }

  /** Whether this class says when the lane's deferred deliveries are due. */
  get defers(): boolean {
    return this.probing || isSlow(this.row);
  }

  /** Learns the endpoint's state. An older one than it knows is ignored. */
  see(target: Target): RateNews {
    const { row } = target, old = this.row;
    if (target.sequence < this.#target.sequence) return "none";
    this.#target = target;
    const lifted = !sharesThrottle(old, row), paced = old.max_per_second !== row.max_per_second;
    if (lifted) this.#throttleEnd = PASSED, this.#storedUntil = 0;
    if (paced) this.#nextSlot = PASSED;
    if (lifted || paced) this.#group = this.#tail = -Infinity;
    const throttle = throttleOf(row), isNew = throttle !== null && throttle.until !== this.#storedUntil;
    if (isNew) {
      this.#storedUntil = throttle.until;
      this.throttle(Math.min(throttle.until - this.d.now(), throttle.until - throttle.since));
    }
    return lifted || paced ? "changed" : isNew ? "throttled" : "none";
  }

  /** No request starts for `ms`. */
  throttle(ms: number): void {
    if (!this.isThrottled()) this.#yielded.clear();
    this.probing = true;
    if (ms > this.#leftMs(this.#throttleEnd)) this.#throttleEnd = this.#after(ms);
  }

  isThrottled(): boolean {
    return this.#leftMs(this.#throttleEnd) > 0;
  }

  /** The endpoint's next request slot is free in `ms`. */
  awaitSlot(ms: number): void {
    this.#nextSlot = this.#after(ms);
  }

  /** How long no request may start. */
  waitMs(): number {
    return Math.max(this.#leftMs(this.#throttleEnd), this.slotWaitMs());
  }

  slotWaitMs(): number {
    return this.#leftMs(this.#nextSlot);
  }

  /**
   * In how many ms `count` more deliveries are due, behind those that were deferred before.
   * @param waitMs how long the lane starts nothing
   * @param groupMs those within this time are due together, and so share a row
   */
  defer(count: number, waitMs: number, groupMs: number): number {
    const at = this.d.clock(), first = at + waitMs, last = first + MAX_SPREAD_MS;
    const stepMs = Math.max(MIN_STEP_MS, 1_000 / (this.row.max_per_second ?? Infinity));
    const start = Math.min(Math.max(this.#tail, first), last);
    this.#tail = start + stepMs * count;
    const fits = this.#tail - this.#group <= Math.min(groupMs, stepMs * MAX_ITEMS_PER_JOB);
    if (!fits) this.#group = start;
    return Math.max(this.#group, first) - at;
  }

  /**
   * Whether an event that caused a throttle has to go behind the backlog, which it does once. If it alone is
   * refused, the others are delivered before it can stop them again.
   */
  yields(event: EventKey): boolean {
    if (
      this.#tail <= this.d.clock() || this.#yielded.has(event) || !this.row.throttle?.causes.includes(event)
    ) {
      return false;
    }
    this.#yielded.add(event);
    return true;
  }

  #after(ms: number): Deadline {
    return { wall: this.d.now() + ms, monotonic: this.d.clock() + ms };
  }

  #leftMs({ wall, monotonic }: Deadline): number {
    return Math.max(0, Math.min(wall - this.d.now(), monotonic - this.d.clock()));
  }
}
