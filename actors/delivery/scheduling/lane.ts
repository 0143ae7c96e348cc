/** The state of one endpoint's lane, how many deliveries it accepts (J3), and when the others are due. `dispatcher.ts` runs it. */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import { DEADLINE_MS, MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import type { TimerId } from "../../../lib/runtime/ports.ts";
import { hashOf } from "../../../lib/store/jobs/jobs.ts";
import { type DeliverItem, isRetry, MAX_ITEMS_PER_JOB } from "../../../lib/store/rows/jobs.ts";
import { seemsPoison } from "../attempts/early_retries.ts";
import type { Delivery } from "../model/delivery.ts";
import { type Clocks, LaneRefusals } from "./adaptive_rate/lane_refusals.ts";
import { NEWEST, retryRankOf } from "./adaptive_rate/questions.ts";
import { ConcurrencyLimit } from "./concurrency/concurrency_limit.ts";
import { Deferrals, MIN_LATER_MS } from "./deferrals.ts";
import { LaneQueues, LOW_EVERY, type Priority } from "./lane_queues.ts";
import type { LaneRate } from "./rate_limits/lane_rate.ts";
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
/** What would wait for longer than this goes back to the store. */
const OVERDUE_MS = 1.5 * MAX_WAIT_MS;
/** A lane may hold more than `maxInFlight` if it would be through with them within this time: the pace may change. */
const QUICK_MS = SECOND_MS;
/** After a throttle a lane holds a row's deliveries and so many windows of them: another throttle sends all of them back. */
const PROBING_WINDOWS = 4;
/** The pump looks this seldom at the jobs of a lane that waits for a slot, because there may be thousands of such lanes. */
const STARVED_POLL_MS = 2 * MINUTE_MS;
/** An endpoint whose requests all time out rests for this part of the time for which they have, because each costs several commits. */
const REST_PART = 1 / 4;
/** A lane leaves its backlog to the leader for this long after a sign of a limit. A busy endpoint may need all instances again. */
const YIELD_MS = 15 * MINUTE_MS;
/** A lane takes so many deliveries beyond its room, to ask a receiver that refuses with other events than the next ones. */
const MAX_QUESTIONS = 2 * MAX_ITEMS_PER_JOB;

export interface Lane {
  endpoint: EndpointId;
  concurrency: ConcurrencyLimit;
  responsiveness: Responsiveness;
  /** The URL and the timeout of its latest delivery. */
  url: string | null;
  host: string;
  timeoutMs: number;
  /** When its endpoint was last changed, Unix ms. */
  updatedAt: number;
  spacing: RequestSpacing;
  /** The `max_per_second` that `spacing` goes by. */
  perSecond: number | null;
  /** Its `Retry-After` or its very low `max_per_second`. Null for most endpoints. */
  rate: LaneRate | null;
  /** Null unless its receiver has refused a request lately. */
  refusals: LaneRefusals | null;
  /** When its last success ended, monotonic ms. */
  succeededAt: number;
  /** Fetches its rows when a throttle or a pause lets it take some again. */
  reopening: TimerId | null;
  /** Whose share its attempts count for. Null: not known yet. */
  whose: string | null;
  usage: TenantUsage | null;
  queues: LaneQueues;
  /** When the last attempt ended, or the first of those under way began, monotonic ms. */
  heardAt: number;
  /** Until when it sends nothing because its endpoint hangs, monotonic ms. */
  restsUntil: number;
  /** The set in which it waits for a slot, and since when, monotonic ms. Null: it waits for none. */
  queuedIn: Set<Lane> | null;
  queuedAt: number;
  /** When a delivery last came for it, monotonic ms. */
  offeredAt: number;
  /** A slot that is kept for it while the pump fetches its deliveries. */
  reservation: { slot: Slot; timer: TimerId } | null;
  /** Wakes it when its pace lets it go on. */
  timer: TimerId | null;
  deferrals: Deferrals;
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
    updatedAt: 0,
    spacing: new RequestSpacing(),
    perSecond: null,
    rate: null,
    refusals: null,
    succeededAt: -Infinity,
    reopening: null,
    whose: null,
    usage: null,
    queues: new LaneQueues(),
    heardAt: 0,
    restsUntil: -Infinity,
    queuedIn: null,
    queuedAt: 0,
    offeredAt: 0,
    reservation: null,
    timer: null,
    deferrals: new Deferrals(),
    stored: false,
    storedAboveLow: false,
    storedForSlot: false,
    promised: 0,
  };
}

export const waitingIn = ({ queues }: Lane): number => queues.size;

/** The deliveries that wait in the lane, are in flight, or have been promised room. */
export const sizeOf = (lane: Lane): number => waitingIn(lane) + lane.concurrency.inFlight + lane.promised;

export const standingOf = ({ responsiveness, concurrency }: Lane, at: number): Standing =>
  responsiveness.standing(at, concurrency.inFlight);

/** Begins to track the lane's refusals, unless it does already. */
export const refusalsOf = (lane: Lane, d: Clocks): LaneRefusals =>
  lane.refusals ??= new LaneRefusals(lane.responsiveness.activity(d.clock()), d);

/** Takes the next delivery out of a lane that is not empty. */
export function dequeue({ queues, refusals }: Lane, d: LaneDeps): Delivery {
  const chosen = refusals?.choose(queues);
  if (chosen === undefined) return queues.next(d.clock(), d.now());
  queues.remove(chosen);
  return chosen;
}

/** How long no attempt of the lane may begin. */
export const waitMsOf = (lane: Lane, d: LaneDeps): number =>
  Math.max(paceWaitMsOf(lane, d), lane.rate?.waitMs() ?? 0);

/** The same without a throttle. It holds for what is in the lane, because a throttled lane takes only urgent deliveries. */
export function paceWaitMsOf({ concurrency, spacing, rate, refusals, queues }: Lane, d: LaneDeps): number {
  const at = d.clock(), learnedMs = refusals?.waitMs(queues) ?? 0;
  return Math.max(concurrency.waitMs(at), spacing.waitMs(at), rate?.slotWaitMs() ?? 0, learnedMs);
}

/** The time from one attempt's start to the next one's, while deliveries wait. */
export function intervalMsOf(lane: Lane, d: LaneDeps): number {
  const { concurrency, responsiveness, spacing, heardAt } = lane;
  const silentMs = concurrency.inFlight === 0 ? 0 : d.clock() - heardAt;
  const durationMs = Math.max(1, responsiveness.durationMs, silentMs) + concurrency.breaker.pauseMs;
  return Math.max(spacing.gapMs, learnedGapMsOf(lane), durationMs / concurrency.limit);
}

/**
 * Whether the lane leaves its backlog to another instance. Several instances cannot each learn one receiver's limit, because
 * each would take the others' share for bad events, and no pause would be a silence.
 */
export function yieldsToLeader({ refusals, concurrency, host }: Lane, d: LaneDeps): boolean {
  if (refusals === null) return false;
  const { rate } = refusals, at = d.clock();
  const limitedAt = concurrency.knowsWorkers
    ? rate.refusedAt
    : rate.state === "open"
    ? -Infinity
    : rate.limitedAt;
  return (rate.isBlocked(at) && !rate.isStale(at) || at - limitedAt < YIELD_MS) && !d.leads(host);
}

/** A lane that yields its backlog still sends single events, unless one was lately refused. Those then need no other instance. */
const sendsAlone = (lane: Lane, d: LaneDeps): boolean =>
  waitingIn(lane) === 0 && waitMsOf(lane, d) < QUICK_MS &&
  d.clock() - lane.refusals!.rate.refusedAt > MINUTE_MS;

/** The time between two starts at the lane's adaptive rate. It is 0 without one. */
export const learnedGapMsOf = ({ refusals }: Lane): number => refusals?.rate.gapMs ?? 0;

/** Whether the lane has more than it can start within the leases, because its rate has fallen or its pause has grown (J3). */
export function isOverfull(lane: Lane, d: LaneDeps): boolean {
  const { refusals } = lane, waiting = waitingIn(lane);
  if (refusals === null || waiting === 0) return false;
  if (refusals.rate.isBlocked(d.clock()) || yieldsToLeader(lane, d) && waiting > 1) return true;
  if (refusals.rate.state === "open") return false;
  // Questions go ahead of the line, so an old delivery may be passed over until its job's claim expires. The job's others then go twice.
  if (lane.queues.findsLeaseEndingBefore(d.now() + VISIBILITY_MS - OVERDUE_MS, d.clock())) return true;
  return refusals.waitMs(lane.queues) + (waiting - 1) * intervalMsOf(lane, d) > OVERDUE_MS;
}

/** Whether the lane takes the delivery even when it is full, because its next request should carry such an event. */
export function isWantedAsQuestion(lane: Lane, item: DeliverItem, d: LaneDeps): boolean {
  const { refusals, queues } = lane;
  if (refusals === null || lane.rate?.isThrottled() || refusals.waitMsOf(item) > MAX_WAIT_MS / 2) {
    return false;
  }
  if (queues.size >= MAX_QUESTIONS + MAX_WAIT_MS / intervalMsOf(lane, d)) return false;
  const isNewest = !isRetry(item) && item.event > (queues.newest?.item.event ?? "");
  const standing = refusals.standingOf(item);
  if (!isRetry(item) && (standing !== "backlog" || refusals.isOfOtherType(item))) return isNewest;
  if (yieldsToLeader(lane, d)) return false;
  if (standing !== "backlog") {
    return queues.size * refusals.rate.pauseMsOf(standing) < MAX_WAIT_MS / 2;
  }
  const { question } = refusals;
  if (question !== "retry" && question !== "repeat") return question === NEWEST && isNewest;
  if (!isRetry(item) || seemsPoison(item)) return false;
  const rankOf = retryRankOf(question, refusals.rate), rank = rankOf(item);
  return rank > -Infinity &&
    !queues.retries().some(({ item: other }) => !seemsPoison(other) && rankOf(other) >= rank);
}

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
  if (yieldsToLeader(lane, d)) return opened && sendsAlone(lane, d);
  const intervalMs = intervalMsOf(lane, d);
  const untried = opened ? Infinity : Math.max(d.maxInFlight, QUICK_MS / intervalMs);
  const waiting = Math.min(untried, MAX_WAIT_MS / intervalMs);
  const room = Math.min(lane.concurrency.limit + Math.floor(waiting), roomByRate(lane, d));
  if (room === 0) return false;
  const most = queue === "normal" ? room : Math.ceil(room / 2), low = lane.queues.sizeOf("low");
  if (queue !== "low") return sizeOf(lane) - low + Math.min(count, most) <= most;
  // Beside a backlog of other events, it still takes enough for their share of the starts.
  const hasShare = opened ? low < room / LOW_EVERY : low + lane.promised === 0;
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
  const learned = roomByRefusals(lane, d);
  if (rate === null) return Math.min(learned, inFlight + spacing.startsWithin(MAX_WAIT_MS));
  if (rate.isThrottled()) return 0;
  const probing = rate.probing ? MAX_ITEMS_PER_JOB + PROBING_WINDOWS * concurrency.limit : Infinity;
  return Math.min(probing, learned, inFlight + spacing.startsWithin(MAX_WAIT_MS - waitMsOf(lane, d)));
}

/** How long a lane leaves its backlog in the store. It fetches that shortly before a pause or a slow rate lets it send. */
export function fetchInMs({ rate, refusals }: Lane, d: LaneDeps): number {
  const ownMs = (rate?.waitMs() ?? 0) - (rate?.isThrottled() ? 0 : MAX_WAIT_MS);
  const pauseMs = refusals?.rate.waitMs(d.clock()) ?? 0;
  return Math.max(0, ownMs, pauseMs - MAX_WAIT_MS / 2);
}

/** A long pause ends in one request. The lane is filled again only if that succeeds. */
function roomByRefusals({ refusals, concurrency: { inFlight } }: Lane, d: LaneDeps): number {
  if (refusals === null) return Infinity;
  const { rate } = refusals, at = d.clock(), waitMs = rate.waitMs(at);
  if (rate.isBlocked(at)) return waitMs > MAX_WAIT_MS / 2 ? 0 : 1;
  return waitMs > MAX_WAIT_MS ? 0 : inFlight + 1 + Math.floor(MAX_WAIT_MS / rate.gapMs);
}

/** When a row with these deliveries of a full lane is due, Unix ms. */
export function deferredUntil(lane: Lane, items: readonly DeliverItem[], d: LaneDeps): number {
  const now = d.now(), count = items.length;
  lane.stored = true;
  // The queue is then in the order of its events, so that a question can take the newest (`pump/queue_pump.ts`).
  if (lane.refusals !== null && lane.refusals.rate.state !== "open") {
    return Math.min(now, ulidTime(items[0]!.event));
  }
  if (!lane.rate?.defers) return lane.deferrals.next(count, intervalMsOf(lane, d), MAX_WAIT_MS, now);
  const ms = lane.rate.defer(count, waitMsOf(lane, d), MAX_WAIT_MS);
  return Math.ceil(now + (ms > 0 ? ms : MIN_LATER_MS));
}

/** Until when a lane rests after an attempt that has ended at this time, monotonic ms. */
export function restEndOf({ concurrency: { breaker }, responsiveness }: Lane, at: number): number {
  if (breaker.openedAt === null || responsiveness.timeouts === 0) return -Infinity;
  return at + Math.min(STARVED_POLL_MS, REST_PART * (at - breaker.openedAt));
}

/**
 * When the pump next looks at the jobs of a lane that hangs or waits for a slot, Unix ms. The lane itself asks as soon as it has room, so
 * only another instance or a restart waits this long. Each endpoint has its own phase, which spreads the visits evenly.
 */
export function nextPollOf({ endpoint }: Lane, now: number): number {
  const phase = hashOf(endpoint) % STARVED_POLL_MS;
  return Math.ceil((now + DEADLINE_MS - phase) / STARVED_POLL_MS) * STARVED_POLL_MS + phase;
}
