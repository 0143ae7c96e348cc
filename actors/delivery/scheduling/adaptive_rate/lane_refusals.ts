/**
 * Applies an endpoint's adaptive rate to its deliveries: how long each one waits, which goes next, and when a refused one
 * returns (F3, F4). Times are monotonic ms unless they say otherwise.
 */
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import { type DeliverItem, isRetry } from "../../../../lib/store/rows/jobs.ts";
import { seemsPoison } from "../../attempts/early_retries.ts";
import type { Delivery, Failed, Return } from "../../model/delivery.ts";
import { isRefusal } from "../../model/failure_kind.ts";
import type { LaneQueues } from "../lane_queues.ts";
import { AdaptiveRate, type RequestFacts } from "./adaptive_rate.ts";
import { RETURN_MS } from "./follow_ups.ts";
import type { Standing } from "./pause.ts";
import { NEWEST, type Question, Questions } from "./questions.ts";
import { type AttemptKind, KINDS } from "./refusal_run.ts";
import { RefusedEvents } from "./refused_events.ts";

/** A receiver that refuses more types than this refuses them all. */
const MAX_SUSPECTED_TYPES = 4;
/** An ordered owner's refused event returns sooner than others, because that owner sends nothing else meanwhile. */
const ORDERED_RETURN_MS = 100;

export interface Clocks {
  /** Unix ms. */
  now(): number;
  /** Monotonic ms. */
  clock(): number;
}

/** The events that were sent since the last accepted request. */
interface Run {
  /** When the first refusal was seen, Unix ms. */
  since: number;
  newest: EventKey;
  types: Set<string>;
}

export class LaneRefusals {
  rate: AdaptiveRate;
  readonly #questions = new Questions();
  readonly #events = new RefusedEvents();
  #run: Run | null = null;

  /** @param accepted about how many requests the receiver has just taken */
  constructor(accepted: number, readonly d: Clocks) {
    this.rate = new AdaptiveRate(d.clock(), accepted);
  }

  /** The refusals so far have had another cause than a rate. */
  forgetRate(): void {
    this.rate = new AdaptiveRate(this.d.clock(), 0);
  }

  /** The event that the next request should carry. Null: the next one in line. */
  get question(): Question | null {
    return this.#questions.next(this.rate);
  }

  get #currentRun(): Run | null {
    if (this.rate.refusalsInRow === 0) this.#run = null;
    return this.#run;
  }

  standingOf(item: DeliverItem): Standing {
    const { rate } = this, run = this.#currentRun;
    if (run === null || rate.state !== "paused") return "backlog";
    const at = this.d.clock(), createdAt = ulidTime(item.event);
    const readyForMs = this.d.now() - (isRetry(item) ? scheduledAt(item) : createdAt);
    const isFresh = !isRetry(item) && item.event > run.newest && createdAt > run.since;
    if (isRetry(item) ? readyForMs < 0 : !isFresh) return "backlog";
    if (rate.isBlocked(at) && !rate.followsBlock && readyForMs >= rate.sinceAskedMs(at)) return "overdue";
    if (isFresh) return "fresh";
    return rate.isOfRun({ refusedAt: refusedAtOf(item, this.d) }) ? "backlog" : "scheduled";
  }

  /** A receiver may refuse just one type of event. So the first event of another type does not wait for a long pause. */
  isOfOtherType({ type }: DeliverItem): boolean {
    const types = this.#currentRun?.types;
    if (types === undefined || !this.rate.isBlocked(this.d.clock())) return false;
    return !types.has(type) && types.size < MAX_SUSPECTED_TYPES;
  }

  /** How long this event has to wait for the rate. An early retry is looked at again at its scheduled time. */
  waitMsOf(item: DeliverItem): number {
    if (this.isOfOtherType(item)) return 0;
    const waitMs = this.rate.waitMs(this.d.clock(), this.standingOf(item));
    const scheduledInMs = isRetry(item) && this.rate.state === "paused"
      ? scheduledAt(item) - this.d.now()
      : 0;
    return scheduledInMs > 0 ? Math.min(waitMs, scheduledInMs) : waitMs;
  }

  /** The retry that has the shortest pause, unless all wait with the backlog. */
  #dueRetry(waiting: LaneQueues): Delivery | undefined {
    let scheduled: Delivery | undefined;
    for (const delivery of waiting.retries()) {
      const standing = this.standingOf(delivery.item);
      if (standing === "overdue") return delivery;
      if (standing === "scheduled") scheduled ??= delivery;
    }
    return scheduled;
  }

  /** How long none of the waiting events may be sent. */
  waitMs(waiting: LaneQueues): number {
    const waitMs = this.rate.waitMs(this.d.clock());
    if (this.rate.state !== "paused") return waitMs;
    if (waiting.sizeOf("urgent") > 0) return 0;
    const others = [waiting.newest, this.#dueRetry(waiting)].filter((delivery) => !!delivery);
    return Math.min(waitMs, ...others.map(({ item }) => this.waitMsOf(item)));
  }

  /** Chooses the next delivery among those that wait. Undefined: the next one in line goes. */
  choose(waiting: LaneQueues): Delivery | undefined {
    const { rate } = this;
    if (waiting.sizeOf("urgent") > 0) return undefined;
    if (rate.state !== "paused" || rate.waitMs(this.d.clock()) === 0) {
      return this.#questions.choose(waiting, rate);
    }
    // The backlog's pause lasts, so this turn is that of an event with a shorter one.
    const { newest } = waiting;
    if (newest === null || this.waitMsOf(newest.item) > 0) return this.#dueRetry(waiting);
    return this.#questions.takeAt(NEWEST, waiting, rate);
  }

  /** Describes a delivery that is about to be sent, and notes it as asked. */
  sending({ item }: Delivery): RequestFacts {
    const facts = factsOf(item, this.d, this.standingOf(item)), run = this.#currentRun;
    if (run !== null) noteEvent(run, item);
    return facts;
  }

  /** Call it after the rate has got the result. */
  succeeded(startedAt: number): void {
    this.#questions.succeeded();
    this.#events.succeeded(startedAt);
  }

  /** Call it after the rate has got the result. */
  refused({ delivery: { item }, retryAfterMs = 0 }: Failed): void {
    this.#events.refused(item.event, this.d.clock(), retryAfterMs);
    if (this.#currentRun === null) this.#questions.restart();
    this.#run ??= { since: this.d.now(), newest: item.event, types: new Set() };
    noteEvent(this.#run, item);
    if (this.rate.state === "paused") this.#questions.refusedInPause();
  }

  /** Whether other requests fail too (`RefusedEvents.refusesOthers`). */
  refusesOthers({ event }: DeliverItem): boolean {
    return this.#events.refusesOthers(event, this.d.clock(), this.rate);
  }

  /** Whether an automatic early attempt would only use the receiver's allowance. A long pause needs them as questions. */
  isHopeless({ backoff }: DeliverItem): boolean {
    const isReturn = isRefusal(backoff?.kind) && !backoff!.stale && !backoff!.is_manual;
    return isReturn && this.rate.isRefuted && !this.rate.isBlocked(this.d.clock());
  }

  /** When the refused delivery may be tried again. Undefined: it keeps its schedule. */
  returnOf({ delivery: { item, line }, retryAfterMs, httpStatus }: Failed): Return | undefined {
    const at = this.d.clock(), { rate } = this;
    // Each such refusal stops the whole endpoint, which a bad event must not do again and again.
    const throttlesAgain = !!retryAfterMs && httpStatus === 429 && isRefusal(item.backoff?.kind);
    if (rate.isRefuted || throttlesAgain && !rate.isProven && !item.line) return undefined;
    const blocksOwner = line !== undefined &&
      (line.members.size > 1 || (line.row?.last ?? 0) > item.line!.seq);
    if (this.#events.isAlone(at, rate) && !blocksOwner && item.forward === undefined) return undefined;
    const afterMs = blocksOwner ? Math.max(ORDERED_RETURN_MS, rate.waitMs(at)) : RETURN_MS;
    return { afterMs, refusingMs: rate.refusingMs(at) };
  }
}

function noteEvent(run: Run, { event, type }: DeliverItem): void {
  if (event > run.newest) run.newest = event;
  run.types.add(type);
}

/** Unix ms. */
const scheduledAt = ({ backoff }: DeliverItem): number => backoff?.due ?? 0;

function refusedAtOf(item: DeliverItem, d: Clocks): number {
  const { backoff } = item;
  if (!isRetry(item) || backoff === undefined || backoff.stale) return -Infinity;
  const wasTurnedAway = isRefusal(backoff.kind) || backoff.kind === "unreachable" ||
    backoff.kind === "unavailable";
  return wasTurnedAway ? d.clock() - (d.now() - backoff.failed_at) : -Infinity;
}

const kindOf = (failures: number): AttemptKind => KINDS[failures] ?? "later";

/** An ordered owner has no other event to ask with, so its retries count as first attempts do. */
export function factsOf(item: DeliverItem, d: Clocks, standing: Standing = "backlog"): RequestFacts {
  const isOrdered = item.line !== undefined, refusedAt = refusedAtOf(item, d);
  return {
    kind: isOrdered || refusedAt === -Infinity ? "first" : kindOf(item.attempt - item.first),
    seemsPoison: seemsPoison(item),
    refusedAt,
    standing,
    ageMs: d.now() - ulidTime(item.event),
    blocksOthers: isOrdered && item.forward !== undefined,
  };
}
