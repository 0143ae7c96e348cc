/**
 * What follows from the refusals of one endpoint: its adaptive rate, which event goes next, and when a refused one returns
 * (F3, F4). Times are monotonic ms unless they say otherwise.
 */
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { type DeliverItem, isRetry } from "../../../../lib/store/rows/jobs.ts";
import { seemsPoison } from "../../attempts/early_retries.ts";
import type { Delivery, Failed, Return } from "../../model/delivery.ts";
import { isRefusal } from "../../model/failure_kind.ts";
import type { LaneQueues } from "../lane_queues.ts";
import { AdaptiveRate, type RequestFacts, RETURN_MS, type Standing } from "./adaptive_rate.ts";
import { atPosition, NEWEST, type Question, questionOf } from "./question.ts";
import { type AttemptKind, KINDS } from "./refusal_run.ts";

/** From so many refusals in a row on, the next event in line is suspect too. */
const SEVERAL_REFUSALS = 3;
/** After a question has succeeded, so many more events come from the same place. Then the oldest go first again. */
const FOLLOWERS = 16;
/** After a pause, so many refused events go ahead of the backlog until one succeeds. A limit may refuse the first ones again. */
const PROOF_TRIES = 3;
/** Each success of another event earns this part of one more such try, or first attempts could take all of a limit's room. */
const TRY_PER_SUCCESS = 1 / 4;
/** A receiver that refuses more types than this refuses them all. */
const MAX_SUSPECTED_TYPES = 4;
/** An event that was refused within this time is taken to wait still. Under a limit, any other refused event is. */
const STILL_WAITS_MS = 30 * SECOND_MS;
/** An ordered owner's refused event returns sooner than others, because that owner sends nothing else meanwhile. */
const ORDERED_RETURN_MS = 100;
/** Even a young event's scheduled attempt may be held for this long, which is the most common length of a block. */
const MIN_HELD_MS = MINUTE_MS;
/** An event that has waited for this long makes a higher rate worth trying. */
const LATE_MS = SECOND_MS;
/** The `Retry-After` of a 503 holds the endpoint once its refusals have lasted this long, so other events had their chance. */
const HOLD_AFTER_MS = 2 * SECOND_MS;
/** Where such a header has proven to be about single requests, it also takes so many refusals in a row. */
const DOUBTED_REFUSALS = 12;

export interface Clocks {
  /** Unix ms. */
  now(): number;
  /** Monotonic ms. */
  clock(): number;
}

/** The refusals since the last accepted request. */
interface Run {
  /** When the first of them was seen, Unix ms. */
  since: number;
  /** The newest event that was sent. */
  newest: EventKey;
  types: Set<string>;
  questions: number;
}

export class LaneRefusals {
  rate: AdaptiveRate;
  #run: Run | null = null;
  /** The position of the latest question, and how many more events come from there if it has succeeded. */
  #following = { position: NEWEST, left: 0 };
  #askedForProof = 0;
  #latest: { event: EventKey; at: number } | null = null;
  /** When an event other than the latest was refused. */
  #otherRefusedAt = -Infinity;
  #retryAfterEndsAt = -Infinity;
  #doubtsRetryAfter = false;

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
    const { rate } = this;
    if (rate.state === "paused") {
      return rate.refusalsInRow >= SEVERAL_REFUSALS ? questionOf(this.#currentRun?.questions ?? 0) : null;
    }
    if (rate.lacksProof && rate.refusalsInRow === 0 && this.#askedForProof + 1 <= PROOF_TRIES) return "retry";
    if (this.#following.left > 0) return this.#following.position;
    // Until a limit has been seen, the oldest events are likely to be the bad ones.
    return rate.state === "paced" && !rate.hasSeenLimit ? NEWEST : null;
  }

  get #currentRun(): Run | null {
    if (this.rate.refusalsInRow === 0) this.#run = null;
    return this.#run;
  }

  standingOf(item: DeliverItem): Standing {
    const run = this.#currentRun;
    if (run === null || this.rate.state !== "paused") return "backlog";
    const at = this.d.clock(), now = this.d.now(), createdAt = ulidTime(item.event);
    const isFresh = !isRetry(item) && item.event > run.newest && createdAt > run.since;
    const readyForMs = isRetry(item) ? now - this.#scheduledFrom(item) : now - createdAt;
    if (isRetry(item) ? readyForMs < 0 : !isFresh) return "backlog";
    if (this.rate.isBlocked(at) && readyForMs >= this.rate.sinceAskedMs(at)) return "overdue";
    return isFresh ? "fresh" : "scheduled";
  }

  /**
   * When a retry stops waiting with the backlog, Unix ms. One that was refused in this run may be a good event among bad ones, so
   * its scheduled attempt is held only until the event is twice as old as planned (F4).
   */
  #scheduledFrom(item: DeliverItem): number {
    const due = item.backoff?.due ?? 0;
    if (!this.rate.isOfRun(factsOf(item, this.d))) return due;
    return due + Math.max(MIN_HELD_MS, due - ulidTime(item.event));
  }

  /** A receiver may refuse just one type of event. So the first event of another type does not wait for a long pause. */
  isOfOtherType({ type }: DeliverItem): boolean {
    const types = this.#currentRun?.types;
    if (types === undefined || !this.rate.isBlocked(this.d.clock())) return false;
    return !types.has(type) && types.size < MAX_SUSPECTED_TYPES;
  }

  /** How long this event has to wait for the rate. */
  waitMsOf(item: DeliverItem): number {
    const { rate } = this, at = this.d.clock(), standing = this.standingOf(item);
    if (this.isOfOtherType(item)) return 0;
    if (standing !== "backlog" || !isRetry(item) || rate.state !== "paused") return rate.waitMs(at, standing);
    return Math.min(rate.waitMs(at), this.#scheduledFrom(item) - this.d.now());
  }

  #scheduledRetry(waiting: LaneQueues): Delivery | undefined {
    const first = (standing: Standing): Delivery | undefined =>
      waiting.retries().find(({ item }) => this.standingOf(item) === standing);
    return first("overdue") ?? first("scheduled");
  }

  /** How long none of the waiting events may be sent. */
  waitMs(waiting: LaneQueues): number {
    const waitMs = this.rate.waitMs(this.d.clock());
    if (this.rate.state !== "paused") return waitMs;
    if (waiting.sizeOf("urgent") > 0) return 0;
    const others = [waiting.newest, this.#scheduledRetry(waiting)].filter((delivery) => !!delivery);
    return Math.min(waitMs, ...others.map(({ item }) => this.waitMsOf(item)));
  }

  /** Chooses the next delivery among those that wait. Undefined: the next one in line goes. */
  choose(waiting: LaneQueues): Delivery | undefined {
    const { question, rate } = this, { newest } = waiting, run = this.#currentRun;
    if (waiting.sizeOf("urgent") > 0) return undefined;
    const isAheadOfPause = rate.state === "paused" && rate.waitMs(this.d.clock()) > 0;
    if (isAheadOfPause && newest !== null && this.waitMsOf(newest.item) === 0) {
      return this.#take(newest, NEWEST);
    }
    if (isAheadOfPause) return this.#scheduledRetry(waiting);
    if (question === null) return undefined;
    if (rate.state === "paused" && run !== null) run.questions++;
    const isPosition = typeof question === "number";
    // Without untried events, a question for one would take the next retry in line, which says the least.
    const wantsRetry = !isPosition || newest === null && rate.state === "paused";
    const retry = wantsRetry ? waiting.retryTried(question === "retry" ? "least" : "most") : undefined;
    if (retry !== undefined) {
      this.#askedForProof++;
      return retry;
    }
    const { left, position: followed } = this.#following;
    if (question === "retry" && rate.state !== "paused" && left === 0 && rate.hasSeenLimit) return undefined;
    const position = isPosition ? question : left > 0 ? followed : NEWEST;
    return this.#take(position === NEWEST ? newest : atPosition(waiting.untried(), position), position);
  }

  #take(delivery: Delivery | null | undefined, position: number): Delivery | undefined {
    const left = this.rate.state === "paused" ? FOLLOWERS : Math.max(0, this.#following.left - 1);
    this.#following = { position, left };
    return delivery ?? undefined;
  }

  /** Describes a delivery that is about to be sent, and notes it as asked. */
  sending({ item }: Delivery): RequestFacts {
    const facts = factsOf(item, this.d, this.standingOf(item)), run = this.#currentRun;
    if (run !== null) noteEvent(run, item);
    return facts;
  }

  /** Call it after the rate has got the result. */
  succeeded(startedAt: number): void {
    this.#askedForProof = Math.max(0, Math.min(PROOF_TRIES, this.#askedForProof) - TRY_PER_SUCCESS);
    this.#doubtsRetryAfter ||= startedAt > (this.#latest?.at ?? Infinity) &&
      startedAt < this.#retryAfterEndsAt;
  }

  /** Call it after the rate has got the result. */
  refused({ delivery: { item }, retryAfterMs = 0 }: Failed): void {
    const at = this.d.clock(), { event } = item;
    if (this.#latest !== null && this.#latest.event !== event) this.#otherRefusedAt = this.#latest.at;
    this.#latest = { event, at };
    this.#retryAfterEndsAt = at + retryAfterMs;
    this.#run = this.#currentRun ?? { since: this.d.now(), newest: event, types: new Set(), questions: 0 };
    noteEvent(this.#run, item);
    if (this.rate.state !== "paused") return;
    this.#following.left = 0;
    this.#askedForProof = 0;
  }

  /** Whether other requests fail too, so that one more 503 with `Retry-After` is about the whole endpoint. */
  refusesOthers({ event }: DeliverItem): boolean {
    const at = this.d.clock(), { rate } = this, refusingMs = rate.refusingMs(at);
    const hasOthers = this.#latest?.event !== event || at - this.#otherRefusedAt <= refusingMs;
    const needed = this.#doubtsRetryAfter ? DOUBTED_REFUSALS : SEVERAL_REFUSALS;
    return hasOthers && refusingMs >= HOLD_AFTER_MS && rate.refusalsInRow + 1 >= needed;
  }

  /** When the refused delivery may be tried again. Undefined: it keeps its schedule. */
  returnOf({ delivery: { item, line }, retryAfterMs, httpStatus }: Failed): Return | undefined {
    const at = this.d.clock(), { rate } = this;
    // Each such refusal stops the whole endpoint, which a bad event must not do again and again.
    if (retryAfterMs && httpStatus === 429 && isRefusal(item.backoff?.kind) && !item.line && !rate.isProven) {
      return undefined;
    }
    if (!item.line && rate.isHopeless(kindOf(item.attempt - item.first + 1))) return undefined;
    const blocksOwner = line !== undefined &&
      (line.members.size > 1 || (line.row?.last ?? 0) > item.line!.seq);
    const isAlone = at - this.#otherRefusedAt >= (rate.state === "open" ? STILL_WAITS_MS : Infinity);
    if (isAlone && !blocksOwner && item.forward === undefined) return undefined;
    const leastMs = blocksOwner ? ORDERED_RETURN_MS : RETURN_MS;
    return { afterMs: Math.max(leastMs, blocksOwner ? rate.waitMs(at) : 0), refusingMs: rate.refusingMs(at) };
  }
}

function noteEvent(run: Run, { event, type }: DeliverItem): void {
  if (event > run.newest) run.newest = event;
  run.types.add(type);
}

const kindOf = (failures: number): AttemptKind => KINDS[failures] ?? "later";

/** An ordered owner has no other event to ask with, so its retries count as first attempts do. */
export function factsOf(item: DeliverItem, d: Clocks, standing: Standing = "backlog"): RequestFacts {
  const isOrdered = item.line !== undefined, { backoff } = item, now = d.now();
  const wasTurnedAway = isRetry(item) && !backoff?.stale &&
    (isRefusal(backoff?.kind) || backoff?.kind === "unreachable");
  return {
    kind: isOrdered || !wasTurnedAway ? "first" : kindOf(item.attempt - item.first),
    seemsPoison: seemsPoison(item),
    refusedAt: wasTurnedAway ? d.clock() - (now - backoff!.failed_at) : -Infinity,
    standing,
    isLate: now - ulidTime(item.event) >= LATE_MS,
    blocksOthers: isOrdered && item.forward !== undefined,
  };
}
