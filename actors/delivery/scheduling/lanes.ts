/**
 * The fair scheduler of attempts. Each endpoint has a lane: a queue with its own `ConcurrencyLimit`. Keeps F1 by
 * round-robin on three levels:
 *
 *   tenants, each within its share ─▶ a tenant's lanes ─▶ within a lane, the tenants of its events
 *
 * New events and retries go before replays and early retries. A lane accepts only what it can start well before its claim expires (J3).
 * A throttled lane holds only urgent deliveries: the others wait in the store (`rate_limits/`).
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { Shares } from "../../../lib/runtime/fair/shares.ts";
import { Turns } from "../../../lib/runtime/fair/turns.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import type { Delivery, Result } from "../model/delivery.ts";
import { shareKeyOfEndpoint, shareKeyOfEvent } from "../model/share_key.ts";
import type { Target } from "../model/target.ts";
import type { MemoryBudget } from "./memory_budget.ts";
import { FIRST_WINDOW } from "./concurrency_limit.ts";
import {
  deferredUntil,
  type FullLane,
  intervalMsOf,
  isBackground,
  type Lane,
  laneTakes,
  MAX_WAIT_MS,
  newLane,
  paceWaitMsOf,
  waitingIn,
  waitMsOf,
} from "./lane.ts";
import { isSlow, LaneRate, needsLaneRate } from "./rate_limits/lane_rate.ts";

export interface LanesDeps {
  /** Attempts under way of a tenant that is alone. All tenants together never have twice as many. */
  maxInFlight: number;
  /** Attempts under way at one endpoint, whatever its pace. */
  maxPerEndpoint: number;
  now(): number;
  /** Monotonic ms. */
  clock(): number;
  timers: Timers;
  memory: MemoryBudget;
  /** Instances that live on the store: each keeps to its part of an endpoint's `max_per_second`. */
  instances(): number;
  /** Makes one attempt. Never rejects. Null: nothing was to be done. */
  run(delivery: Delivery): Promise<Result | null>;
  /** Rows of its deliveries wait for room in the store, and its lane is about to run dry. */
  hasRoom(endpoint: EndpointId): void;
  /** A delivery has left its lane, which cannot start it in time. */
  evicted(delivery: Delivery): void;
  /** The endpoint's throttle was lifted, or its rate has changed. */
  rateChanged(endpoint: EndpointId): void;
}

/** Attempts that begin in one round of the event loop: as many as a quick endpoint may have, and a few milliseconds' work (L1). */
const BEGIN_IN_A_ROUND = 64;
/** Lanes kept before those that rest are forgotten. */
const MAX_LANES = 50_000;
/** A busy lane looks this often for early retries whose scheduled time has come. */
const PROMOTE_EVERY_MS = 1_000;

export class Lanes {
  readonly #attempts: Shares;
  #lanes = new Map<EndpointId, Lane>();
  /** Lanes that may start something, by whose they are. */
  #ready = new Turns<Lane>();
  /** So many more may begin in this round of the event loop. */
  #room = BEGIN_IN_A_ROUND;
  #stopped = false;
  readonly #hasShare = (owner: string) => this.#attempts.has(owner);

  constructor(readonly d: LanesDeps) {
    this.#attempts = new Shares(d.maxInFlight);
  }

  get inFlight(): number {
    return this.#attempts.used;
  }

  /** Deliveries that have not begun. */
  get waiting(): number {
    return this.#lanes.values().reduce((sum, lane) => sum + waitingIn(lane), 0);
  }

  push(delivery: Delivery): void {
    const { row } = delivery.target, lane = this.#lane(row.id);
    lane.whose ??= shareKeyOfEndpoint(row);
    this.#limit(lane, row);
    this.#enqueue(lane, delivery);
    this.d.memory.enter(delivery);
    this.#look(lane);
    this.#start();
  }

  /** Learns an endpoint's rate and throttle. Call it before `takes`. @returns null for most endpoints */
  see(target: Target): LaneRate | null {
    const { row } = target, lane = this.#lane(row.id), first = lane.rate === null;
    if (first && !needsLaneRate(row) && !waitsAtOtherRate(lane, row)) return null;
    const rate = this.#rate(lane, target), news = rate.see(target);
    if (first || news !== "none") this.#obey(lane, rate);
    if (news === "changed") this.d.rateChanged(row.id);
    return rate;
  }

  rateOf(endpoint: EndpointId): LaneRate | null {
    return this.#lanes.get(endpoint)?.rate ?? null;
  }

  /** No request to the endpoint starts for `ms`. */
  throttle(target: Target, ms: number): void {
    const lane = this.#lane(target.row.id), rate = this.#rate(lane, target);
    rate.throttle(ms);
    this.#obey(lane, rate);
  }

  /** Whether a delivery that enters now would start at once, as far as the endpoint's rate goes. */
  isIdle(endpoint: EndpointId): boolean {
    const lane = this.#lane(endpoint);
    return waitingIn(lane) === 0 && waitMsOf(lane, this.d) === 0;
  }

  /** Cancels the timers that wait for the end of a throttle. */
  stop(): void {
    this.#stopped = true;
    for (const lane of this.#lanes.values()) this.#cancelReopening(lane);
  }

  #rate(lane: Lane, target: Target): LaneRate {
    if (lane.rate !== null) return lane.rate;
    lane.whose ??= shareKeyOfEndpoint(target.row);
    lane.stored = true; // an earlier process may have deferred some
    return lane.rate = new LaneRate(target, this.d);
  }

  #limit(lane: Lane, row: Target["row"]): void {
    lane.perSecond = row.max_per_second ?? null;
    lane.concurrency.limit((row.max_per_second ?? Infinity) / (isSlow(row) ? 1 : this.d.instances()));
  }

  /** The lane's rate or throttle has changed. What waits in it was accepted on other terms (J3). */
  #obey(lane: Lane, rate: LaneRate): void {
    this.#limit(lane, rate.row);
    if (rate.probing) lane.concurrency.restart();
    if (lane.timer !== null) this.#disarm(lane);
    this.#cancelReopening(lane);
    for (let delivery; (delivery = lane.waiting.next() ?? lane.replays.next());) {
      this.d.evicted(delivery);
      this.d.memory.leave(delivery);
    }
    this.#callStored(rate.row.id, lane);
  }

  #cancelReopening(lane: Lane): void {
    if (lane.reopening !== null) this.d.timers.cancel(lane.reopening);
    lane.reopening = null;
  }

  /** Takes out what has not started. The caller says what becomes of it. */
  remove(delivery: Delivery): boolean {
    const lane = this.#lanes.get(delivery.target.row.id);
    const tenant = tenantOf(delivery);
    if (!lane?.waiting.remove(tenant, delivery) && !lane?.replays.remove(tenant, delivery)) return false;
    if (lane!.timer !== null && waitingIn(lane!) === 0) this.#disarm(lane!);
    this.d.memory.leave(delivery);
    return true;
  }

  /** Whether the endpoint's lane takes so many more now (`laneTakes`). */
  takes(endpoint: EndpointId, count: number, replay: boolean, opened = false): boolean {
    return laneTakes(this.#lane(endpoint), count, replay, opened, this.d);
  }

  /** How long until the lane has room for an urgent delivery, which obeys its rate and concurrency but no throttle (J3). */
  urgentOverflowMs(endpoint: EndpointId): number {
    const lane = this.#lane(endpoint);
    const startsInMs = paceWaitMsOf(lane, this.d) + lane.waiting.size * intervalMsOf(lane, this.d);
    return Math.max(0, Math.ceil(startsInMs - MAX_WAIT_MS));
  }

  /** Promises room in a lane. @returns what gives it back. */
  promise(endpoint: EndpointId, count: number): () => void {
    const lane = this.#lane(endpoint);
    lane.promised += count;
    return () => void (lane.promised -= count);
  }

  /** Whose share the endpoint's attempts count for, if anything was sent there lately. */
  whose(endpoint: EndpointId): string | null {
    return this.#lanes.get(endpoint)?.whose ?? null;
  }

  /** How long `count` deliveries take at the endpoint's pace, over all instances. Null: nothing was sent there lately. */
  catchUpMs(endpoint: EndpointId, count: number): number | null {
    const lane = this.#lanes.get(endpoint);
    if (lane === undefined || lane.whose === null) return null;
    const instances = lane.rate !== null && isSlow(lane.rate.row) ? 1 : this.d.instances();
    return count * intervalMsOf(lane, this.d) / instances;
  }

  /** When deliveries that found no room are due, Unix ms (`deferredUntil`). */
  later(endpoint: EndpointId, count: number): number {
    return deferredUntil(this.#lane(endpoint), count, this.d);
  }

  /** A queued job has found the lane full, which now reports when it has room. */
  awaitRoom(endpoint: EndpointId): FullLane {
    const lane = this.#lane(endpoint);
    lane.stored = true;
    return { waitMs: waitMsOf(lane, this.d), isBusy: waitingIn(lane) + lane.inFlight > 0 };
  }

  #lane(endpoint: EndpointId): Lane {
    let lane = this.#lanes.get(endpoint);
    if (lane === undefined) {
      if (this.#lanes.size > MAX_LANES) this.#forgetIdle();
      lane = newLane(Math.max(1, Math.min(this.d.maxPerEndpoint, this.d.maxInFlight)));
      this.#lanes.set(endpoint, lane);
    }
    return lane;
  }

  #forgetIdle(): void {
    for (const [endpoint, lane] of this.#lanes) {
      const idle = waitingIn(lane) + lane.inFlight + lane.promised === 0 && lane.reopening === null;
      if (idle && Math.max(lane.near, lane.far) < this.d.now()) this.#lanes.delete(endpoint);
    }
  }

  /** Whether the lane may start something now. If only its pace is in the way, it is looked at again when that has passed. */
  #mayStart(lane: Lane): boolean {
    if (lane.inFlight >= lane.concurrency.window || waitingIn(lane) === 0) return false;
    const waitMs = paceWaitMsOf(lane, this.d);
    if (waitMs > 0) {
      lane.timer ??= this.d.timers.after(Math.ceil(waitMs), () => {
        lane.timer = null;
        this.#look(lane);
        this.#start();
      });
    }
    return waitMs === 0;
  }

  #disarm(lane: Lane): void {
    this.d.timers.cancel(lane.timer!);
    lane.timer = null;
  }

  #look(lane: Lane): void {
    if (lane.ready || !this.#mayStart(lane)) return;
    lane.ready = true;
    this.#ready.add(lane.whose!, lane);
  }

  #start(): void {
    while (this.#room > 0) {
      const lane = this.#ready.next(this.#hasShare);
      if (lane === undefined) return;
      lane.ready = false;
      if (!this.#mayStart(lane)) continue; // it has changed since it joined the row
      if (--this.#room === BEGIN_IN_A_ROUND / 2) this.#endRound();
      if (lane.waiting.size > 0 && lane.replays.size > 0) this.#promoteDueRetries(lane);
      void this.#run(lane, (lane.waiting.next() ?? lane.replays.next())!);
      this.#look(lane);
    }
  }

  #enqueue(lane: Lane, delivery: Delivery): void {
    const queue = isBackground(delivery.item, this.d.now()) ? lane.replays : lane.waiting;
    queue.add(tenantOf(delivery), delivery);
  }

  /** Without this, a retry that was brought forward would wait for as long as new events keep the lane busy. */
  #promoteDueRetries(lane: Lane): void {
    if (this.d.clock() - lane.promotedAt < PROMOTE_EVERY_MS) return;
    lane.promotedAt = this.d.clock();
    const background = lane.replays;
    lane.replays = new Turns();
    for (let delivery; (delivery = background.next());) this.#enqueue(lane, delivery);
  }

  /** Asked for only when half of the room is used, as most rounds begin few. */
  #endRound(): void {
    this.d.timers.after(0, () => {
      this.#room = BEGIN_IN_A_ROUND;
      this.#start();
    });
  }

  async #run(lane: Lane, delivery: Delivery): Promise<void> {
    const { concurrency } = lane, whose = lane.whose!, at = this.d.clock();
    if (lane.inFlight++ === 0) lane.heardAt = at;
    this.#attempts.take(whose, 1);
    const rested = concurrency.isRested(at), began = concurrency.started(at);
    const result = await this.d.run(delivery);
    lane.heardAt = this.d.clock();
    if (result?.kind === "succeeded" || result?.kind === "failed") {
      const failed = result.kind === "failed" && !result.undeliverable;
      const answer = { failed, neutral: failed && result.partial === true, ms: result.durationMs };
      // Only its response shows that a request on a new connection has arrived.
      concurrency.arrived(rested ? lane.heardAt : lane.heardAt - result.durationMs);
      // A lane in the row has fewer under way because it waits for its turn, not for want of work.
      const pressed = lane.ready || lane.inFlight >= concurrency.window;
      // During a throttle the window stays at one, for the probe.
      if (!lane.rate?.isThrottled()) concurrency.ended(lane.heardAt, answer, began, pressed);
      if (lane.rate && concurrency.window >= Math.min(FIRST_WINDOW, concurrency.max)) {
        lane.rate.probing = false;
      }
    } else {
      concurrency.notAsked();
      if (lane.timer !== null) this.#disarm(lane); // it was set for a gap that no request has used
    }
    lane.inFlight--;
    this.#attempts.take(whose, -1);
    this.d.memory.leave(delivery);
    this.#look(lane);
    this.#start();
    this.#callStored(delivery.target.row.id, lane);
  }

  /** Deliveries of the endpoint that found no room are in the store now. */
  stored(endpoint: EndpointId): void {
    const lane = this.#lane(endpoint);
    lane.stored = true;
    this.#callStored(endpoint, lane);
  }

  /** Not for a lane that has sent nothing yet: it is not known whose memory its deliveries found full. */
  #callStored(endpoint: EndpointId, lane: Lane): void {
    if (!lane.stored || lane.whose === null || waitingIn(lane) >= lane.concurrency.window) return;
    if (lane.rate !== null && this.#awaitReopening(endpoint, lane, lane.rate)) return;
    lane.stored = false;
    this.d.hasRoom(endpoint);
  }

  /** @returns whether the lane takes nothing for now. It then calls for its rows when it does. */
  #awaitReopening(endpoint: EndpointId, lane: Lane, rate: LaneRate): boolean {
    const ms = waitMsOf(lane, this.d) - (rate.isThrottled() ? 0 : MAX_WAIT_MS);
    if (ms <= 0) return false;
    if (this.#stopped) return true;
    lane.reopening ??= this.d.timers.after(Math.ceil(ms), () => {
      lane.reopening = null;
      this.#callStored(endpoint, lane);
    });
    return true;
  }
}

const waitsAtOtherRate = (lane: Lane, row: Target["row"]): boolean =>
  lane.perSecond !== (row.max_per_second ?? null) && waitingIn(lane) > 0;

const tenantOf = ({ event }: Delivery): string => event === null ? "" : shareKeyOfEvent(event);
