/** The state of one endpoint's lane, how many deliveries it accepts (J3), and when the others are due. `dispatcher.ts` runs it. */
import type { EndpointId } from "../../../lib/ids.ts";
import { DEADLINE_MS, MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import { Turns } from "../../../lib/runtime/fair/turns.ts";
import type { TimerId } from "../../../lib/runtime/ports.ts";
import { hashOf } from "../../../lib/store/jobs/jobs.ts";
import { type DeliverItem, isLow, isUrgent, MAX_ITEMS_PER_JOB } from "../../../lib/store/rows/jobs.ts";
import { isEarly, yieldsAfterRefusals } from "../attempts/early_retries.ts";
import type { Delivery } from "../model/delivery.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";
import { ConcurrencyLimit } from "./concurrency/concurrency_limit.ts";
import type { LaneRate } from "./rate_limits/lane_rate.ts";
import type { LaneRefusals } from "./rate_limits/lane_refusals.ts";
import { RequestSpacing } from "./rate_limits/request_spacing.ts";
import { Responsiveness, type Standing } from "./slots/responsiveness.ts";
import type { Slot } from "./slots/slot_pools.ts";
import type { TenantUsage } from "./slots/tenant_usage.ts";

export interface LaneDeps {
  /** The most attempts in flight of one tenant. */
  maxInFlight: number;
  /** Unix ms. */
  now(): number;
  /** Monotonic ms. */
  clock(): number;
  /** Whether this instance is the one that sends to the host's limited receivers (`Heartbeat.leads`). */
  leads(host: string): boolean;
}

/** A lane accepts what it can start within this time. */
export const MAX_WAIT_MS = VISIBILITY_MS / 3;
/** A lane may hold more than `maxInFlight` if it would be through with them within this time: the pace may change. */
const QUICK_MS = SECOND_MS;
/** A delivery that found no room is due again this much later at the least. */
const MIN_LATER_MS = 500;
/** Deliveries that found no room are spread at their lane's pace, but no further ahead than this: the pace may change. */
const NEAR_MS = MINUTE_MS;
/** Beyond that they come one row after the other: a lane that stands still costs the store 500 moves a second at the most. */
const FAR_STEP_MS = 2;
/** After a throttle a lane holds a row's deliveries and so many windows of them: another throttle sends all of them back. */
const PROBING_WINDOWS = 4;
/** The pump looks this seldom at the jobs of a lane that waits for a slot, because there may be thousands of such lanes. */
const STARVED_POLL_MS = 2 * MINUTE_MS;
/** A busy lane looks this often for early retries whose scheduled time has come. */
const PROMOTE_EVERY_MS = SECOND_MS;
/** After leaving so many deliveries to another instance, a lane sends again. A busy endpoint may need more than one instance. */
const MAX_YIELDED = 500;
/** Events of low priority that are in the lane get one start in so many, so that they never starve. */
const LOW_EVERY = 10;

/** A lane's queues, in the order in which it serves them. */
const PRIORITIES = ["urgent", "normal", "background", "low"] as const;
export type Priority = typeof PRIORITIES[number];

export interface Lane {
  endpoint: EndpointId;
  concurrency: ConcurrencyLimit;
  responsiveness: Responsiveness;
  /** The URL and the timeout of its latest delivery. */
  url: string | null;
  host: string;
  timeoutMs: number;
  spacing: RequestSpacing;
  /** The `max_per_second` that `spacing` goes by. */
  perSecond: number | null;
  /** Null for most endpoints. */
  rate: LaneRate | null;
  /** Null unless its receiver has refused a request lately. */
  refusals: LaneRefusals | null;
  /** When its last success ended, monotonic ms. */
  succeededAt: number;
  /** The earliest attempt of a run that has succeeded, counted from 0. Infinity: none has. */
  acceptedAttempt: number;
  /** Fetches its rows when `rate` lets it take some again. */
  reopening: TimerId | null;
  /** Whose share its attempts count for. Null: not known yet. */
  whose: string | null;
  usage: TenantUsage | null;
  /** In each, the tenants of the events take turns. */
  queues: Record<Priority, Turns<Delivery>>;
  /** The starts since the last one of low priority. */
  startsSinceLow: number;
  /** When the background queue was last searched for retries that have become due, monotonic ms. */
  promotedAt: number;
  /** When the last attempt ended, or the first of those under way began, monotonic ms. */
  heardAt: number;
  /** The set in which it waits for a slot, and since when, monotonic ms. Null: it waits for none. */
  queuedIn: Set<Lane> | null;
  queuedAt: number;
  /** When a delivery last came for it, monotonic ms. */
  offeredAt: number;
  /** A slot that is kept for it while the pump fetches its deliveries. */
  reservation: { slot: Slot; timer: TimerId } | null;
  /** Wakes it when its pace lets it go on. */
  timer: TimerId | null;
  /** Until when deferred deliveries are spread already at the lane's pace, and beyond it, Unix ms. */
  near: number;
  far: number;
  /** When those are due that were deferred last, at the lane's pace. */
  due: number;
  /** When it was last asked to defer, Unix ms. */
  asked: number;
  /** Rows of it may wait for room in the store. */
  stored: boolean;
  /** Some of those are not of low priority, and are fetched before the lane's low queue has drained. */
  storedAboveLow: boolean;
  /** Those rows are fetched only when a slot is reserved for it. */
  storedForSlot: boolean;
  /** Room promised to jobs that are being claimed or opened. */
  promised: number;
}

/** A lane that has no room for a job. */
export interface FullLane {
  /** How long it starts no attempt. */
  waitMs: number;
  /** It holds deliveries. Otherwise its room is only promised, or it is throttled. */
  isBusy: boolean;
}

export function newLane(endpoint: EndpointId, maxConcurrency: number): Lane {
  return {
    endpoint,
    concurrency: new ConcurrencyLimit(maxConcurrency),
    responsiveness: new Responsiveness(),
    url: null,
    host: "",
    timeoutMs: DEADLINE_MS,
    spacing: new RequestSpacing(),
    perSecond: null,
    rate: null,
    refusals: null,
    succeededAt: -Infinity,
    acceptedAttempt: Infinity,
    reopening: null,
    whose: null,
    usage: null,
    queues: { urgent: new Turns(), normal: new Turns(), background: new Turns(), low: new Turns() },
    startsSinceLow: 0,
    promotedAt: -Infinity,
    heardAt: 0,
    queuedIn: null,
    queuedAt: 0,
    offeredAt: 0,
    reservation: null,
    timer: null,
    near: 0,
    due: 0,
    far: 0,
    asked: 0,
    stored: false,
    storedAboveLow: false,
    storedForSlot: false,
    promised: 0,
  };
}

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

export const waitingIn = ({ queues: { urgent, normal, background, low } }: Lane): number =>
  urgent.size + normal.size + background.size + low.size;

/** The deliveries that wait in the lane, are in flight, or have been promised room. */
export const sizeOf = (lane: Lane): number => waitingIn(lane) + lane.concurrency.inFlight + lane.promised;

export const standingOf = ({ responsiveness, concurrency }: Lane, at: number): Standing =>
  responsiveness.standing(at, concurrency.inFlight);

const tenantOf = ({ event }: Delivery): string => event === null ? "" : shareKeyOfEvent(event);

export function enqueue(lane: Lane, delivery: Delivery, d: LaneDeps): void {
  const priority = lane.refusals?.scout === delivery ? "urgent" : priorityOf(delivery.item, d.now());
  lane.queues[priority].add(tenantOf(delivery), delivery);
}

/** Takes the next delivery out of a lane that is not empty. */
export function dequeue(lane: Lane, d: LaneDeps): Delivery {
  const { queues } = lane, { urgent, normal, background, low } = queues;
  // Without this, a retry that was brought forward would wait for as long as new events keep the lane busy.
  if (normal.size > 0 && background.size > 0 && d.clock() - lane.promotedAt >= PROMOTE_EVERY_MS) {
    lane.promotedAt = d.clock();
    queues.background = new Turns();
    for (let delivery; (delivery = background.next());) enqueue(lane, delivery, d);
  }
  if (urgent.size > 0) return urgent.next()!;
  const isLowsTurn = low.size > 0 && ++lane.startsSinceLow >= LOW_EVERY;
  const other = isLowsTurn ? undefined : normal.next() ?? queues.background.next();
  if (other === undefined) lane.startsSinceLow = 0;
  return other ?? low.next()!;
}

/** @returns whether the delivery was waiting in the lane */
export const withdraw = ({ queues }: Lane, delivery: Delivery): boolean =>
  PRIORITIES.some((priority) => queues[priority].remove(tenantOf(delivery), delivery));

/** How long no attempt of the lane may begin. */
export const waitMsOf = (lane: Lane, d: LaneDeps): number =>
  Math.max(paceWaitMsOf(lane, d), lane.rate?.waitMs() ?? 0);

/** The same without a throttle. It holds for what is in the lane, because a throttled lane takes only urgent deliveries. */
export function paceWaitMsOf({ concurrency, spacing, rate, refusals, queues }: Lane, d: LaneDeps): number {
  const at = d.clock(), hasScout = refusals?.scout && queues.urgent.size > 0;
  const learnedMs = hasScout ? 0 : refusals?.rate.waitMs(at) ?? 0;
  return Math.max(concurrency.waitMs(at), spacing.waitMs(at), rate?.slotWaitMs() ?? 0, learnedMs);
}

/** The time from one attempt's start to the next one's, while deliveries wait. */
export function intervalMsOf(lane: Lane, d: LaneDeps): number {
  const { concurrency, responsiveness, spacing, heardAt } = lane;
  const silentMs = concurrency.inFlight === 0 ? 0 : d.clock() - heardAt;
  const durationMs = Math.max(1, responsiveness.durationMs, silentMs) + concurrency.breaker.pauseMs;
  return Math.max(spacing.gapMs, learnedGapMsOf(lane), durationMs / limitOf(lane));
}

/** How many attempts may be in flight. */
export const limitOf = ({ concurrency, refusals }: Lane): number =>
  Math.min(concurrency.limit, Math.floor(refusals?.rate.workers ?? Infinity));

/**
 * Whether the lane leaves its deliveries to another instance. Several instances cannot each learn one receiver's limit, because
 * each would take the others' share for a steady share of refusals.
 * @param opened the deliveries are in memory. A suspicion is enough to leave the others in the store.
 */
export function yieldsToLeader({ refusals, host }: Lane, opened: boolean, d: LaneDeps): boolean {
  if (refusals === null || refusals.rate.isStale(d.clock()) || d.leads(host)) return false;
  return opened ? refusals.rate.isLimited : refusals.rate.isSuspected;
}

/** The time between two starts at the lane's adaptive rate. It is 0 without one. */
export const learnedGapMsOf = ({ refusals }: Lane): number =>
  refusals?.rate.gapMs ? refusals.rate.intervalMs : 0;

/**
 * Whether the lane takes so many more now: what it is likely to start well before their claim runs out. More than it ever takes go in
 * when it is empty. Lower priorities leave half of it to new events.
 * @param opened it is in memory already: to send it back costs more than to let it wait.
 */
export function laneTakes(
  lane: Lane,
  count: number,
  queue: Priority,
  opened: boolean,
  d: LaneDeps,
): boolean {
  if (yieldsToLeader(lane, opened, d)) return false;
  const intervalMs = intervalMsOf(lane, d);
  const untried = opened ? Infinity : Math.max(d.maxInFlight, QUICK_MS / intervalMs);
  const waiting = Math.min(untried, MAX_WAIT_MS / intervalMs);
  const room = Math.min(limitOf(lane) + Math.floor(waiting), roomByRate(lane, d));
  if (room === 0) return false;
  const most = queue === "normal" ? room : Math.ceil(room / 2), { low } = lane.queues;
  if (queue !== "low") return sizeOf(lane) - low.size + Math.min(count, most) <= most;
  // Beside a backlog of other events, it still takes enough for their share of the starts.
  const hasShare = opened ? low.size < room / LOW_EVERY : low.size + lane.promised === 0;
  return hasShare || sizeOf(lane) + Math.min(count, most) <= most;
}

/**
 * Whether the lane takes more while memory is scarce. It then queues only what it will start within a second, and nothing
 * unless its endpoint is responding. So the backlogs of slow endpoints leave the memory to those that can use it (F2).
 */
export function needsMore(lane: Lane, opened: boolean, d: LaneDeps): boolean {
  const queued = lane.responsiveness.staleness(d.clock()) <= 1 ? QUICK_MS / intervalMsOf(lane, d) : 0;
  // A job is opened only when there is room for several of its deliveries, because the rest is written back.
  return sizeOf(lane) < lane.concurrency.limit + Math.floor(opened ? queued : queued / 2);
}

/** How many deliveries its rate limits let the lane hold, those in flight included. */
function roomByRate(lane: Lane, d: LaneDeps): number {
  const { concurrency, spacing, rate } = lane, { inFlight } = concurrency;
  const learned = inFlight + 1 + Math.floor(MAX_WAIT_MS / learnedGapMsOf(lane));
  if (rate === null) return Math.min(learned, inFlight + spacing.startsWithin(MAX_WAIT_MS));
  if (rate.isThrottled()) return 0;
  const probing = rate.probing ? MAX_ITEMS_PER_JOB + PROBING_WINDOWS * concurrency.limit : Infinity;
  return Math.min(probing, learned, inFlight + spacing.startsWithin(MAX_WAIT_MS - waitMsOf(lane, d)));
}

/**
 * When a row with `count` deliveries of a full lane is likely to find room: spread at the lane's own pace for a minute, and beyond it
 * as thinly as many rows need, so that a backlog is looked at again the later the larger it is.
 */
export function deferredUntil(lane: Lane, count: number, d: LaneDeps): number {
  const now = d.now();
  if (now < lane.asked) lane.near = lane.due = lane.far = 0; // the clock went back: those times are no guide any more
  lane.asked = now;
  lane.stored = true;
  if (yieldsToLeader(lane, true, d)) {
    if ((lane.refusals!.yielded += count) >= MAX_YIELDED) lane.refusals = null;
    return now + MIN_LATER_MS;
  }
  if (lane.rate?.defers) {
    const ms = lane.rate.defer(count, waitMsOf(lane, d), MAX_WAIT_MS);
    return Math.ceil(now + (ms > 0 ? ms : MIN_LATER_MS));
  }
  const intervalMs = intervalMsOf(lane, d);
  const near = Math.max(lane.near, now + MIN_LATER_MS) + intervalMs * count;
  if (near <= now + NEAR_MS) {
    lane.near = near;
    // As many as a row holds and the lane takes at once are due together: a row for each would cost the store much more.
    const more = Math.min(MAX_ITEMS_PER_JOB * intervalMs, MAX_WAIT_MS) - intervalMs * count;
    if (near > lane.due) lane.due = Math.ceil(near + Math.max(0, more));
    return lane.due;
  }
  return lane.far = Math.ceil(Math.max(lane.far, now + NEAR_MS)) + FAR_STEP_MS;
}

/**
 * When the pump next looks at the jobs of a lane that waits for a slot, Unix ms. The lane itself asks as soon as it has one, so
 * only another instance or a restart waits this long. Each endpoint has its own phase, which spreads the visits evenly.
 */
export function nextPollOf({ endpoint }: Lane, now: number): number {
  const phase = hashOf(endpoint) % STARVED_POLL_MS;
  return Math.ceil((now + DEADLINE_MS - phase) / STARVED_POLL_MS) * STARVED_POLL_MS + phase;
}
