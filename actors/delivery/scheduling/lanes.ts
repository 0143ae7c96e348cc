/**
 * The lanes of an instance. Each endpoint has a lane: its queue in memory, in which the tenants of its events take turns (F1).
 * This class decides what a lane accepts, and when it fetches more from the store. `dispatcher.ts` starts the attempts.
 *
 * New events and retries go before replays and catch-ups, and those before events of low priority. A lane accepts only what it can
 * start well before its claim expires (J3). A throttled lane holds only urgent deliveries: the others wait in the store (`rate_limits/`).
 */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type DeliverItem, type DeliverJob, isRetry } from "../../../lib/store/rows/jobs.ts";
import { timeoutMsOf } from "../attempts/attempt_rules.ts";
import type { Delivery, Result } from "../model/delivery.ts";
import { shareKeyOfEndpoint } from "../model/share_key.ts";
import type { Target } from "../model/target.ts";
import { NEWEST } from "./adaptive_rate/questions.ts";
import { type Bottleneck, bottleneckOf } from "./bottleneck.ts";
import { MIN_LATER_MS } from "./deferrals.ts";
import { Dispatcher, type DispatcherDeps } from "./dispatcher.ts";
import {
  deferredUntil,
  fetchInMs,
  type FullLane,
  intervalMsOf,
  isOverfull,
  isWantedAsQuestion,
  type Lane,
  laneTakes,
  MAX_WAIT_MS,
  needsMore,
  newLane,
  nextPollOf,
  paceWaitMsOf,
  refusalsOf,
  sizeOf,
  standingOf,
  waitingIn,
  waitMsOf,
  yieldsToLeader,
} from "./lane.ts";
import { newerOf, type Priority } from "./lane_queues.ts";
import { isSlow, LaneRate, needsLaneRate } from "./rate_limits/lane_rate.ts";
import { TenantUsage } from "./slots/tenant_usage.ts";

export interface LanesDeps extends DispatcherDeps {
  /** Attempts under way at one endpoint, whatever its pace. */
  maxPerEndpoint: number;
  /** Rows of its deliveries wait for room in the store, and its lane is about to run dry. */
  hasRoom(endpoint: EndpointId): void;
  /** A delivery has left its lane, which cannot start it in time. */
  evicted(delivery: Delivery): void;
  /** The endpoint's throttle was lifted, or its rate has changed. */
  rateChanged(endpoint: EndpointId): void;
}

/** A lane that leaves its backlog to another instance looks this often whether it still should, and seldom during a long pause. */
const LEADER_POLL_MS = 5 * SECOND_MS;
/** Lanes kept before those that rest are forgotten. */
const MAX_LANES = 50_000;

export class Lanes {
  readonly #lanes = new Map<EndpointId, Lane>();
  readonly #usage = new Map<string, TenantUsage>();
  readonly #dispatcher: Dispatcher;
  #stopped = false;

  constructor(readonly d: LanesDeps) {
    this.#dispatcher = new Dispatcher(d, (lane) => this.#progressed(lane));
  }

  get inFlight(): number {
    return this.#dispatcher.inFlight;
  }

  /** Deliveries that have not begun. */
  get waiting(): number {
    return this.#lanes.values().reduce((sum, lane) => sum + waitingIn(lane), 0);
  }

  push(delivery: Delivery): void {
    const { row } = delivery.target, lane = this.#laneOf(row);
    this.#limit(lane, row);
    lane.queues.add(delivery, this.d.now());
    this.d.memory.enter(delivery);
    // This event may have a shorter pause than the one that the timer waits for.
    if (lane.refusals?.rate.state === "paused") this.#dispatcher.cancelTimer(lane);
    this.#dispatcher.update(lane);
  }

  /** Learns an endpoint's rate and throttle. Call it before `takes`. @returns null for most endpoints */
  see(target: Target): LaneRate | null {
    const { row } = target, lane = this.#laneOf(row), first = lane.rate === null;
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
    const lane = this.#laneOf(target.row), rate = this.#rate(lane, target);
    rate.throttle(ms);
    this.#obey(lane, rate);
  }

  /** Whether a delivery that enters now would start at once, as far as the endpoint's rate goes. */
  isIdle(endpoint: EndpointId): boolean {
    const lane = this.#lane(endpoint);
    return waitingIn(lane) === 0 && waitMsOf(lane, this.d) === 0;
  }

  /** Cancels the timers that wait for the end of a throttle or for a slot, and returns the retries that wait for a host. */
  stop(): void {
    this.#stopped = true;
    this.d.hosts.stop();
    this.#dispatcher.stop(this.#lanes.values());
    for (const lane of this.#lanes.values()) this.#cancelReopening(lane);
  }

  #rate(lane: Lane, target: Target): LaneRate {
    if (lane.rate !== null) return lane.rate;
    lane.stored = true; // an earlier process may have deferred some
    return lane.rate = new LaneRate(target, this.d);
  }

  #limit(lane: Lane, row: Target["row"]): void {
    lane.perSecond = row.max_per_second ?? null;
    lane.spacing.setRate((row.max_per_second ?? Infinity) / (isSlow(row) ? 1 : this.d.instances()));
  }

  /** The lane's rate or throttle has changed. What waits in it was accepted on other terms (J3). */
  #obey(lane: Lane, rate: LaneRate): void {
    this.#limit(lane, rate.row);
    if (rate.isThrottled() && this.d.learnsRates && !lane.concurrency.knowsWorkers) {
      refusalsOf(lane, this.d).rate.throttled(this.d.clock(), rate.waitMs());
    }
    // A known limit has its pace. With one request at a time, each slow event would hold up all others.
    const learned = lane.refusals?.rate;
    if (rate.probing && !learned?.isProven && !learned?.hasSeenLimit) lane.concurrency.restart();
    this.#cancelReopening(lane);
    this.#evict(lane);
    this.#callStored(lane);
  }

  #progressed(lane: Lane): void {
    const hangs = lane.responsiveness.timeouts > 0 && this.#dispatcher.isStarved(lane);
    if (hangs) this.#evict(lane);
    else if (isOverfull(lane, this.d)) {
      this.#evict(lane, (item) => isWantedAsQuestion(lane, item, this.d));
      this.#dispatcher.update(lane);
    }
    if (lane.refusals !== null) this.#cancelReopening(lane);
    this.#callStored(lane);
  }

  /** Sends the deliveries that wait in the lane back to the store. @param keeps whether one stays */
  #evict(lane: Lane, keeps: (item: DeliverItem) => boolean = () => false): void {
    const { queues } = lane, at = this.d.clock(), now = this.d.now();
    this.#dispatcher.cancelTimer(lane);
    const waiting = Array.from({ length: queues.size }, () => queues.next(at, now));
    const newest = waiting.reduce<Delivery | null>(newerOf, null);
    for (const delivery of waiting) {
      const isCandidate = delivery === newest || isRetry(delivery.item);
      if (isCandidate && keeps(delivery.item) && hasLeaseFor(delivery, now)) {
        queues.add(delivery, now);
      } else {
        this.d.evicted(delivery);
        this.d.memory.leave(delivery);
      }
    }
  }

  /** A person has changed or tested the endpoint, or asked for its events, so the receiver may be well again. */
  endPause(endpoint: EndpointId): void {
    const lane = this.#lanes.get(endpoint);
    const holdsEvents = lane?.refusals?.rate.state === "paused" || lane?.refusals?.rate.isRefuted;
    if (lane === undefined || !holdsEvents && lane.restsUntil <= this.d.clock()) return;
    if (holdsEvents) lane.refusals = null;
    lane.restsUntil = -Infinity;
    lane.stored = true;
    this.#cancelReopening(lane);
    this.#dispatcher.cancelTimer(lane);
    this.#dispatcher.update(lane);
    this.#callStored(lane);
  }

  /** Learns of a change to an endpoint. */
  changed({ id, updated_at, enabled }: EndpointRow): void {
    const lane = this.#lanes.get(id);
    if (lane === undefined || updated_at <= lane.updatedAt && enabled) return;
    lane.updatedAt = updated_at;
    this.endPause(id);
  }

  /** Whether the endpoint's other requests are refused too (`LaneRefusals.refusesOthers`). */
  refusesOthers({ target, item }: Delivery): boolean {
    return this.#lanes.get(target.row.id)?.refusals?.refusesOthers(item) ?? false;
  }

  /** Whether the delivery's early attempt should be left out (`LaneRefusals.isHopeless`). */
  isHopeless({ target, item }: Delivery): boolean {
    return this.#lanes.get(target.row.id)?.refusals?.isHopeless(item) ?? false;
  }

  #cancelReopening(lane: Lane): void {
    if (lane.reopening !== null) this.d.timers.cancel(lane.reopening);
    lane.reopening = null;
  }

  /** Takes out what has not started. The caller says what becomes of it. */
  remove(delivery: Delivery): boolean {
    const lane = this.#lanes.get(delivery.target.row.id);
    if (lane === undefined || !lane.queues.remove(delivery)) return false;
    if (waitingIn(lane) === 0) this.#dispatcher.cancelTimer(lane);
    this.d.memory.leave(delivery);
    return true;
  }

  /** Whether the endpoint's lane takes so many more now (`laneTakes`). */
  takes(endpoint: EndpointId, count: number, priority: Priority, opened = false): boolean {
    const lane = this.#lane(endpoint);
    if (this.#dispatcher.isStarved(lane)) return false;
    // A reserved slot starts one attempt, and one job is enough for that.
    if (lane.reservation !== null && !opened && lane.promised > 0) return false;
    if (this.d.memory.isScarce(lane.whose) && !needsMore(lane, opened, this.d)) return false;
    const takes = laneTakes(lane, count, priority, opened, this.d);
    lane.storedAboveLow ||= !takes && priority !== "low";
    return takes;
  }

  /** The store shows that some instance had a success at the endpoint this long ago. */
  sawSuccess(endpoint: EndpointId, agoMs: number): void {
    const lane = this.#lane(endpoint);
    lane.succeededAt = Math.max(lane.succeededAt, this.d.clock() - Math.max(0, agoMs));
  }

  /** Whether the delivery is a retry that now waits for its host's rate. */
  waitsForHost(delivery: Delivery): boolean {
    return !this.#stopped && this.d.hosts.holds(this.#laneOf(delivery.target.row).host, delivery);
  }

  /** Null: the endpoint's host has room for more of its retries. */
  awaitHost(endpoint: EndpointId): FullLane | null {
    const { host, whose } = this.#lane(endpoint), waitMs = this.d.hosts.overflowMs(host, whose ?? "");
    return waitMs === 0 ? null : { waitMs, isBusy: false };
  }

  /** Whether the delivery enters its lane even if that is full (`isWantedAsQuestion`). */
  wantsAsQuestion(endpoint: EndpointId, item: DeliverItem): boolean {
    const lane = this.#lanes.get(endpoint);
    return lane !== undefined && isWantedAsQuestion(lane, item, this.d);
  }

  /** The position in its backlog of the event that the lane may ask with next. Null: it takes its jobs in their order. */
  questionPosition(endpoint: EndpointId): number | null {
    const lane = this.#lanes.get(endpoint), refusals = lane?.refusals;
    if (!refusals || lane.rate?.isThrottled()) return null;
    const { question, rate } = refusals, at = this.d.clock();
    if (rate.state !== "paused") return question === NEWEST ? NEWEST : null;
    const isNear = rate.isBlocked(at) && rate.waitMs(at) <= MAX_WAIT_MS / 2 && sizeOf(lane) === 0;
    return isNear && typeof question === "number" && !yieldsToLeader(lane, this.d) ? question : NEWEST;
  }

  /** Whether due deliveries of the endpoint are known to wait for its lane. */
  hasBacklog(endpoint: EndpointId): boolean {
    const lane = this.#lanes.get(endpoint);
    return lane !== undefined && lane.whose !== null &&
      (lane.stored || lane.storedForSlot || waitingIn(lane) > 0);
  }

  /** Whether the endpoint has responded recently. */
  isResponsive(endpoint: EndpointId): boolean {
    const lane = this.#lanes.get(endpoint);
    return lane !== undefined && standingOf(lane, this.d.clock()) === "responsive";
  }

  /** How long until the lane has room for an urgent delivery, which obeys its rate and concurrency but no throttle (J3). */
  urgentOverflowMs(endpoint: EndpointId): number {
    const lane = this.#lane(endpoint);
    const waitMs = lane.refusals?.rate.state === "paused" ? 0 : paceWaitMsOf(lane, this.d);
    const startsInMs = waitMs + lane.queues.sizeOf("urgent") * intervalMsOf(lane, this.d);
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

  /** What keeps the endpoint's due deliveries from starting in this instance. Null: none of them waits here. */
  bottleneck(endpoint: EndpointId): Bottleneck | null {
    const lane = this.#lanes.get(endpoint);
    if (lane === undefined || lane.whose === null) return null;
    return bottleneckOf(lane, {
      hasSlot: this.#dispatcher.hasSlot(lane),
      hasMemory: this.d.memory.has(lane.whose),
      isHostLimiting: this.d.hosts.isLimiting(lane.host),
      hasHostLimit: this.d.hosts.rateOf(lane.host)?.isConfirmed ?? false,
    }, this.d);
  }

  /** The result of a delivery that has found no room, or has to leave its lane. It uses no attempt. */
  deferred(delivery: Delivery): Result {
    const { target: { row }, item } = delivery, { refusals } = this.#lane(row.id);
    // Behind the first attempts of a long backlog, no question would find a retry.
    if (isRetry(item) && refusals !== null && refusals.rate.state !== "open") {
      this.#lane(row.id).stored = true;
      return { kind: "later", delivery, due: this.d.now() + MIN_LATER_MS };
    }
    return { kind: "later", delivery, due: this.later(row.id, [item]), early: true };
  }

  /** When deliveries that found no room are due, Unix ms (`deferredUntil`). */
  later(endpoint: EndpointId, items: readonly DeliverItem[]): number {
    const lane = this.#lane(endpoint), due = deferredUntil(lane, items, this.d);
    return !lane.rate?.defers && this.#dispatcher.isStarved(lane) ? nextPollOf(lane, this.d.now()) : due;
  }

  /** A queued job has found the lane full, which now reports when it has room. */
  awaitRoom({ endpoint, items }: DeliverJob): FullLane {
    const lane = this.#lane(endpoint);
    lane.stored = true;
    if (yieldsToLeader(lane, this.d)) {
      const { rate } = lane.refusals!;
      // This lane gets no refusals meanwhile. It would forget the limit, and send at full speed beside the leader.
      if (this.d.now() - ulidTime(items[0]!.event) > MINUTE_MS) rate.limitedElsewhere(this.d.clock());
      // Wake-ups for the same time become one row.
      const isLong = rate.pauseMsOf("backlog") >= MINUTE_MS;
      const stepMs = isLong ? MINUTE_MS : LEADER_POLL_MS;
      return { waitMs: stepMs - this.d.now() % stepMs, isBusy: false };
    }
    const waitMs = Math.max(
      lane.rate?.waitMs() ?? 0,
      lane.refusals?.waitMsOf(items[0]!) ?? waitMsOf(lane, this.d),
    );
    const isBusy = waitingIn(lane) + lane.concurrency.inFlight > 0;
    const now = this.d.now(), hangs = isBusy && lane.responsiveness.timeouts > 0;
    const stalledMs = this.#awaitSlot(lane) || hangs ? nextPollOf(lane, now) - now : 0;
    return { waitMs: Math.max(waitMs, stalledMs), isBusy };
  }

  /** @returns whether the lane's stored deliveries have to wait for a slot. The lane then queues for one. */
  #awaitSlot(lane: Lane): boolean {
    if (!(lane.storedForSlot = this.#dispatcher.isStarved(lane))) return false;
    this.#dispatcher.update(lane);
    return true;
  }

  /** The lane for which a delivery has come. */
  #laneOf(row: Target["row"]): Lane {
    const lane = this.#lane(row.id);
    lane.offeredAt = this.d.clock();
    lane.timeoutMs = timeoutMsOf(row);
    if (lane.url !== row.url) {
      lane.responsiveness.timeouts = 0; // a corrected URL does not wait among the hanging ones
      lane.refusals = null;
      lane.host = URL.parse(lane.url = row.url)?.host ?? row.url;
    }
    if (row.updated_at > lane.updatedAt) this.changed(row);
    if (lane.whose === null) {
      lane.whose = shareKeyOfEndpoint(row);
      this.#usage.set(lane.whose, lane.usage = this.#usage.get(lane.whose) ?? new TenantUsage());
    }
    return lane;
  }

  #lane(endpoint: EndpointId): Lane {
    let lane = this.#lanes.get(endpoint);
    if (lane === undefined) {
      if (this.#lanes.size > MAX_LANES) this.#forgetIdle();
      lane = newLane(endpoint, Math.max(1, Math.min(this.d.maxPerEndpoint, this.d.maxInFlight)));
      this.#lanes.set(endpoint, lane);
    }
    return lane;
  }

  #forgetIdle(): void {
    this.#usage.clear();
    for (const [endpoint, lane] of this.#lanes) {
      const idle = sizeOf(lane) === 0 && (lane.reopening ?? lane.queuedIn ?? lane.reservation) === null;
      if (idle && lane.deferrals.lastDue < this.d.now()) this.#lanes.delete(endpoint);
      else if (lane.whose !== null) this.#usage.set(lane.whose, lane.usage!);
    }
  }

  /** Deliveries of the endpoint that found no room are in the store now. */
  stored(endpoint: EndpointId): void {
    const lane = this.#lane(endpoint);
    lane.stored = true;
    this.#callStored(lane);
  }

  /** Not for a lane that has sent nothing yet: it is not known whose memory its deliveries found full. */
  #callStored(lane: Lane): void {
    const waiting = waitingIn(lane) - (lane.storedAboveLow ? lane.queues.sizeOf("low") : 0);
    if (!lane.stored || lane.whose === null || waiting >= lane.concurrency.limit) return;
    if (yieldsToLeader(lane, this.d)) return;
    if ((lane.rate ?? lane.refusals) !== null && this.#awaitReopening(lane)) return;
    if (this.#awaitSlot(lane)) return;
    const isBusy = waitingIn(lane) + lane.concurrency.inFlight > 0;
    if (isBusy && this.d.memory.isScarce(lane.whose) && !needsMore(lane, false, this.d)) return;
    lane.stored = lane.storedAboveLow = false;
    this.d.hasRoom(lane.endpoint);
  }

  /** @returns whether the lane takes nothing for now. It then calls for its rows when it does. */
  #awaitReopening(lane: Lane): boolean {
    const ms = fetchInMs(lane, this.d);
    if (ms <= 0) return false;
    if (this.#stopped) return true;
    lane.reopening ??= this.d.timers.after(Math.ceil(ms), () => {
      lane.reopening = null;
      this.#callStored(lane);
    });
    return true;
  }
}

const hasLeaseFor = ({ claim }: Delivery, now: number): boolean => claim.until - now > 2 * MAX_WAIT_MS;

const waitsAtOtherRate = (lane: Lane, row: Target["row"]): boolean =>
  lane.perSecond !== (row.max_per_second ?? null) && waitingIn(lane) > 0;
