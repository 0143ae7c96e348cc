/**
 * Starts the attempts of all lanes. An attempt needs a permit of its endpoint (`concurrency/`), its turn by the endpoint's
 * rate (`rate_limits/`, `adaptive_rate/`), and a slot of this instance (`slots/`).
 *
 * A lane may wait for a slot while all its deliveries are in the store. When its turn comes, the slot is reserved for it
 * while the pump fetches them. So endpoints that wait for long hold neither memory nor leases (J3).
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { TimerId, Timers } from "../../../lib/runtime/ports.ts";
import { isRetry } from "../../../lib/store/rows/jobs.ts";
import type { Delivery, Result } from "../model/delivery.ts";
import { isStale } from "../model/failure_kind.ts";
import { type Completion, INITIAL_LIMIT } from "./concurrency/concurrency_limit.ts";
import { outcomeOf } from "./concurrency/outcome.ts";
import { dequeue, type Lane, type LaneDeps, paceWaitMsOf, restEndOf, standingOf, waitingIn } from "./lane.ts";
import type { MemoryBudget } from "./memory_budget.ts";
import type { HostGate } from "./adaptive_rate/host_gate.ts";
import { explainRefusal, PacedAttempt } from "./adaptive_rate/paced_attempt.ts";
import { type Slot, SlotPools } from "./slots/slot_pools.ts";
import { SlotQueue } from "./slots/slot_queue.ts";

export interface DispatcherDeps extends LaneDeps {
  /** The most attempts in flight over all tenants. */
  maxAttempts: number;
  /**
   * Instances that live on the store: each keeps to its part of an endpoint's `max_per_second`. The parts adjust
   * within 10 seconds when an instance starts or stops.
   */
  instances(): number;
  timers: Timers;
  memory: MemoryBudget;
  hosts: HostGate;
  learnsRates: boolean;
  /** Makes one attempt. Never rejects. Null: nothing was to be done. */
  run(delivery: Delivery): Promise<Result | null>;
  /** Takes the result of an attempt, before its slot is released. */
  record(result: Result): void;
}

/** So many attempts start in one round of the event loop, which is a few milliseconds of work (L1). */
const STARTS_PER_TICK = 64;
/** A reserved slot is released after this time, because another instance may have taken the lane's jobs. */
const RESERVATION_MS = 2 * SECOND_MS;

export class Dispatcher {
  inFlight = 0;
  readonly #pools: SlotPools;
  readonly #queue: SlotQueue;
  #startsLeft = STARTS_PER_TICK;
  #wakeup: { at: number; timer: TimerId } | null = null;
  #stopped = false;

  /** @param progressed called when a lane has ended an attempt, or a slot was reserved for it */
  constructor(readonly d: DispatcherDeps, readonly progressed: (lane: Lane) => void) {
    this.#pools = new SlotPools(d.maxAttempts, d.maxInFlight);
    this.#queue = new SlotQueue(this.#pools);
  }

  /** The lane's deliveries or limits have changed. Starts whatever can start. */
  update(lane: Lane): void {
    if (lane.reservation !== null && waitingIn(lane) > 0 && this.#wantsSlot(lane)) {
      void this.#run(lane, this.#takeReservation(lane));
    }
    this.#requeue(lane);
    this.#dispatch();
  }

  /** Whether the lane may wait long for a slot, so that its deliveries have to wait in the store. */
  isStarved(lane: Lane): boolean {
    if (lane.usage === null) return false;
    if (lane.restsUntil > this.d.clock()) return true;
    const standing = standingOf(lane, this.d.clock());
    return (standing === "hanging" || standing !== "responsive" && this.d.memory.isScarce(lane.whose)) &&
      !this.hasSlot(lane);
  }

  /** Whether the lane would get a slot now. */
  hasSlot(lane: Lane): boolean {
    const at = this.d.clock(), standing = standingOf(lane, at);
    return lane.reservation !== null ||
      this.#pools.isOpen(standing, at) &&
        this.#pools.poolFor(standing, lane, at) !== null;
  }

  /** Cancels the timer that waits for the lane's rate. */
  cancelTimer(lane: Lane): void {
    if (lane.timer !== null) this.d.timers.cancel(lane.timer);
    lane.timer = null;
  }

  stop(lanes: Iterable<Lane>): void {
    this.#stopped = true;
    this.#wakeAt(Infinity);
    for (const lane of lanes) {
      if (lane.reservation !== null) this.#cancelReservation(lane);
      if (waitingIn(lane) === 0) this.cancelTimer(lane);
    }
  }

  /** If only the lane's rate or its rest is in the way, a timer asks again. */
  #wantsSlot(lane: Lane): boolean {
    if (lane.concurrency.inFlight >= lane.concurrency.limit) return false;
    const isEmpty = waitingIn(lane) === 0;
    if (isEmpty && (!lane.storedForSlot || this.#stopped)) return false;
    const waitMs = isEmpty ? Math.max(0, lane.restsUntil - this.d.clock()) : paceWaitMsOf(lane, this.d);
    if (waitMs > 0) {
      lane.timer ??= this.d.timers.after(Math.ceil(waitMs), () => {
        lane.timer = null;
        this.update(lane);
      });
    }
    return waitMs === 0;
  }

  #requeue(lane: Lane): void {
    if (lane.reservation === null && this.#wantsSlot(lane)) this.#queue.add(lane, this.d.clock());
    else this.#queue.delete(lane);
  }

  #dispatch(): void {
    while (this.#startsLeft > 0) {
      if (this.#queue.size === 0) return this.#wakeAt(Infinity);
      const at = this.d.clock(), turn = this.#queue.next(at);
      if (turn === null) return this.#wakeAt(this.#stopped ? Infinity : this.#pools.nextOpening(at));
      const { lane, pool } = turn;
      this.#queue.delete(lane);
      if (!this.#wantsSlot(lane)) continue; // it has changed since it was queued
      if (--this.#startsLeft === STARTS_PER_TICK / 2) this.#refillNextTick();
      const slot = this.#pools.take(pool, lane.usage!, at, lane.timeoutMs);
      if (waitingIn(lane) === 0) this.#reserve(lane, slot);
      else void this.#run(lane, slot);
      this.#requeue(lane);
    }
  }

  /** Most ticks start few attempts, so the timer is set only when half of the starts are used. */
  #refillNextTick(): void {
    this.d.timers.after(0, () => {
      this.#startsLeft = STARTS_PER_TICK;
      this.#dispatch();
    });
  }

  #wakeAt(at: number): void {
    if (at === (this.#wakeup?.at ?? Infinity)) return;
    if (this.#wakeup !== null) this.d.timers.cancel(this.#wakeup.timer);
    const wake = (): void => {
      this.#wakeup = null;
      this.#dispatch();
    };
    this.#wakeup = at === Infinity
      ? null
      : { at, timer: this.d.timers.after(Math.ceil(at - this.d.clock()), wake) };
  }

  #reserve(lane: Lane, slot: Slot): void {
    const timer = this.d.timers.after(RESERVATION_MS, () => {
      this.#cancelReservation(lane);
      this.update(lane);
    });
    lane.reservation = { slot, timer };
    lane.storedForSlot = false;
    this.progressed(lane);
  }

  #takeReservation(lane: Lane): Slot {
    const { slot, timer } = lane.reservation!;
    this.d.timers.cancel(timer);
    lane.reservation = null;
    return slot;
  }

  #cancelReservation(lane: Lane): void {
    this.#pools.release(this.#takeReservation(lane), this.d.clock());
  }

  async #run(lane: Lane, slot: Slot): Promise<void> {
    const { concurrency, spacing, timeoutMs } = lane, { memory, maxAttempts } = this.d;
    const delivery = dequeue(lane, this.d), startedAt = this.d.clock(), wasIdle = spacing.isIdle(startedAt);
    this.#pools.resize(slot, Math.max(1, Math.ceil(memory.partOf(delivery) * maxAttempts)));
    if (concurrency.inFlight === 0) lane.heardAt = startedAt;
    const permit = concurrency.acquire(startedAt);
    spacing.started(startedAt);
    const paced = this.d.learnsRates ? new PacedAttempt(lane, delivery, permit, this.d) : null;
    this.inFlight++;

    const result = await this.d.run(delivery);
    if (result?.kind === "failed" && !result.retryAfterMs && concurrency.isScattered(permit)) {
      result.scattered = true;
    }
    if (result !== null) this.d.record(result);

    const at = lane.heardAt = this.d.clock();
    paced?.ended(result, at);
    if (result?.kind === "failed" && lane.refusals !== null) explainRefusal(result, lane.refusals);
    if (result?.kind === "succeeded") lane.succeededAt = at;
    if (result?.kind === "failed" && at - lane.succeededAt < timeoutMs) result.followsSuccess = true;
    let completion: Completion | null = null;
    if (result?.kind === "succeeded" || result?.kind === "failed" && !isStale(result)) {
      const outcome = outcomeOf(result);
      const ms = result.durationMs, isShared = this.d.instances() > 1;
      completion = { outcome, ms, timeoutMs, hasBacklog: waitingIn(lane) > 0 || lane.stored, isShared };
      completion.isRefused = result.kind === "failed" && result.refusal !== undefined;
      lane.responsiveness.ended(at, ms, outcome === "timed_out");
      // Only its response shows that a request on a new connection has arrived.
      spacing.arrived(wasIdle ? at : at - ms);
    } else if (result?.kind !== "failed") spacing.refund();
    // The timer waits for a gap that no request has used, or for a pause that a success ends.
    if (completion === null || spacing.gapMs === 0 || lane.refusals !== null) this.cancelTimer(lane);
    // During a throttle the limit stays at one, for the first attempt after it.
    concurrency.release(at, permit, lane.rate?.isThrottled() ? null : completion);
    // An event that has hung before may be a bad one, and new events must not wait because of it (F4).
    if (completion !== null) lane.restsUntil = isRetry(delivery.item) ? -Infinity : restEndOf(lane, at);
    if (completion && lane.rate && concurrency.limit >= Math.min(INITIAL_LIMIT, concurrency.max)) {
      lane.rate.probing = false;
    }
    this.inFlight--;
    this.#pools.release(slot, at);
    memory.leave(delivery);
    this.update(lane);
    this.d.hosts.update(lane.host);
    this.progressed(lane);
  }
}
