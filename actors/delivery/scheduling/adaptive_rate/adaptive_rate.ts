/**
 * Client-side throttling: decides when the next request may go to a receiver that has refused some (F3, F4). Pure. Times are
 * monotonic ms.
 *
 *   open ── a run of refusals ──▶ paused ── any accepted request ──▶ paced ── the gap has shrunk to nothing ──▶ open
 *                                   ▲                                  │
 *                                   └──────── a run of refusals ───────┘
 *
 * - `open`: requests do not wait. `refusal_run.ts` says which run of refusals ends that.
 * - `paused`: one request at a time asks whether the receiver accepts again, each after a longer pause (`pause.ts`).
 * - `paced`: requests keep a gap (`pace.ts`). A single refusal returns most of its gap, so bad events do not lower the rate.
 */
import { SECOND_MS } from "../../../../lib/limits.ts";
import { MARGIN, Pace } from "./pace.ts";
import { MAX_PAUSE_MS, nextPauseMs, SHORT_PAUSE_MS, SHORTEST_BLOCK_MS } from "./pause.ts";
import { Proof } from "./proof.ts";
import { type AttemptKind, MAX_SHARE, RefusalRun } from "./refusal_run.ts";
import { type Started, StartOrder, type Verdict } from "./start_order.ts";

/** The first pause is this part of the expected one, because a limiter that was only just exceeded has room again sooner. */
const FIRST_PAUSE_PART = 1 / 4;
/** A shorter pause would only repeat the same moment's refusal. */
const MIN_PAUSE_MS = 50;
/** What was learned is dropped after this time without a refusal. It outlasts any pause. */
const FORGET_AFTER_MS = 2 * MAX_PAUSE_MS;
/** A higher usual share of refusals causes pauses by chance, so people are not told of a limit beside it. */
const CONFIRMING_SHARE = 0.1;
/** The stored time of an attempt may differ so much from the time of its start here. */
const CLOCK_SLACK_MS = 20;
/** One refusal is enough for a pause where more are costly: after a block, and for an ordered owner with few early attempts. */
const COSTLY_WEIGHT = 5;
/** A refused event waits this long for its return. So in a run of refusals, as much time between two requests is no idle time. */
export const RETURN_MS = SECOND_MS;
/** Each time that a request has needed includes the one before it, so without this bound it would grow for ever. */
const MAX_NEEDED_GAPS = 4;
/** Timers are late by up to this time, and the next request makes up for it. */
const TIMER_SLACK_MS = 5;

export type RateState = "open" | "paused" | "paced";

/**
 * Which pause an event waits for. The refusals so far may have been about a run of bad events, and those must not hold up others.
 *
 * - `backlog`: it was there when the pause began, or has been refused since.
 * - `fresh`: it has come since. Only refusals of other fresh events lengthen its pause.
 * - `scheduled`: its retry is due, and its last failure was before the pause or long ago. Only such retries lengthen its pause.
 * - `overdue`: it was fresh or scheduled already when the backlog last asked. It follows that request closely, so no number
 *   of bad events can keep it waiting, and the rest of the pause is still a silence.
 */
export type Standing = "backlog" | "fresh" | "scheduled" | "overdue";

/** What the rate has to know of a request's event. */
export interface RequestFacts {
  kind: AttemptKind;
  standing: Standing;
  /** The event keeps being refused while others are accepted. */
  seemsPoison: boolean;
  /** When the receiver last turned the event away. It is -Infinity if the event has had no such failure. */
  refusedAt: number;
  /** The event has waited noticeably. */
  isLate: boolean;
  /** Later events wait for this one, so all the time since the last request was spent waiting for the receiver. */
  blocksOthers: boolean;
}

export interface PacedRequest extends Started, RequestFacts {
  /** The time since the request before it, as far as the rate has demanded that time. */
  waitedMs: number;
  /** Whether the rate has held it up. */
  wasHeld: boolean;
  /** The wait that the receiver has asked of all requests. */
  retryAfterMs?: number;
}

interface Paused {
  since: number;
  pauseMs: Record<Standing, number>;
  /** The backlog's pause counts from its own last request, so that others cannot take all turns. Theirs count from any request. */
  backlogAskedAt: number;
  retryAfterMs: number;
}

export class AdaptiveRate {
  /** When a pause last ended that was long, or that came with a proof. */
  limitedAt = -Infinity;
  readonly #requests = new StartOrder<PacedRequest>();
  readonly #run: RefusalRun;
  readonly #proof = new Proof();
  #pace: Pace;
  #paused: Paused | null = null;
  /** When the gap of the latest request began. */
  #turnAt = -Infinity;
  #startedAt = -Infinity;
  #acceptedAt = -Infinity;
  /** The time between the last two accepted requests. */
  #acceptedGapMs = 0;
  #refusedAt: number;
  /** When the current run of refusals began, and how long its requests have waited. */
  #runStartedAt = -Infinity;
  #runWaitedMs = 0;
  /** The time that the latest accepted request has needed with its follow-ups. It is 0 if it needed none. */
  #neededMs = 0;

  /** @param accepted about how many requests the receiver has just taken */
  constructor(at: number, accepted: number) {
    this.#pace = new Pace(at, accepted);
    this.#run = new RefusalRun(accepted > 0);
    this.#refusedAt = at;
  }

  get state(): RateState {
    return this.#paused !== null ? "paused" : this.#pace.gapMs > 0 ? "paced" : "open";
  }

  /** The time between two starts outside a pause. */
  get gapMs(): number {
    return this.#pace.gapMs;
  }

  /** Whether a refused event has lately been accepted, which shows that the receiver was busy and the event was not bad. */
  get isProven(): boolean {
    return this.#proof.isRecent;
  }

  /** Whether that has ever happened outside an outage. */
  get hasSeenLimit(): boolean {
    return this.#proof.hasSeenLimit;
  }

  /** Whether the current round has had no such proof yet. */
  get lacksProof(): boolean {
    return this.state !== "open" && !this.#proof.isOfThisRound;
  }

  get isConfirmed(): boolean {
    return this.#pace.isConfirmed && this.#run.usualShare("first") < CONFIRMING_SHARE;
  }

  /** The time between two such requests while all are refused. */
  pauseMsOf(standing: Standing): number {
    return this.#paused?.pauseMs[standing] ?? 0;
  }

  /** How long ago the backlog last asked in this pause. */
  sinceAskedMs(at: number): number {
    return at - (this.#paused?.backlogAskedAt ?? -Infinity);
  }

  /** Whether the event was last refused in the current run. */
  isOfRun({ refusedAt }: Pick<RequestFacts, "refusedAt">): boolean {
    return this.#run.length > 0 && refusedAt >= this.#runStartedAt - CLOCK_SLACK_MS;
  }

  /** Whether such attempts are refused at any pace, so that early ones would only use the receiver's capacity. */
  isHopeless(kind: AttemptKind): boolean {
    return this.#run.isHopeless(kind);
  }

  /** When the receiver last refused a request. */
  get refusedAt(): number {
    return this.#refusedAt;
  }

  get refusalsInRow(): number {
    return this.#run.length;
  }

  /** For how long every request has been refused. */
  refusingMs(at: number): number {
    return this.#run.length === 0 ? 0 : at - this.#runStartedAt;
  }

  /** Whether the receiver has refused everything for longer than an ordinary limiter's short pauses take. */
  isBlocked(at: number): boolean {
    return this.#paused !== null && at - this.#paused.since > SHORT_PAUSE_MS;
  }

  /** Whether the receiver has refused nothing for so long that this object can be dropped. */
  isStale(at: number): boolean {
    return at > Math.max(this.#refusedAt + FORGET_AFTER_MS, this.#pace.ceilingEndsAt);
  }

  /** How long no request may start. */
  waitMs(at: number, standing: Standing = "backlog"): number {
    this.#judgeEnded(at);
    const paused = this.#paused, open = this.#requests.newest;
    if (paused === null) return Math.max(0, this.#turnAt + this.gapMs - at, this.#requests.undecidedMs(at));
    const backlogAt = paused.backlogAskedAt + paused.pauseMs.backlog;
    const pauseEndsAt = standing === "backlog"
      ? backlogAt
      : Math.min(backlogAt, this.#startedAt + paused.pauseMs[standing]);
    if (open === undefined) return Math.max(0, pauseEndsAt - at);
    const verdictAt = this.#requests.presumesAccepted ? this.#requests.presumedAt(open) : at + SECOND_MS;
    return Math.max(1, verdictAt - at);
  }

  started(at: number, facts: RequestFacts): PacedRequest {
    this.#judgeEnded(at);
    const paused = this.#paused, { gapMs } = this, sinceMs = Math.max(0, at - this.#startedAt);
    const pacedMs = Math.max(0, this.#turnAt + gapMs - this.#startedAt) || 0;
    const pausedMs = paused === null ? 0 : Math.max(paused.pauseMs.backlog, paused.retryAfterMs);
    const demandedMs = Math.max(paused === null ? pacedMs : pausedMs, this.#run.length > 0 ? RETURN_MS : 0);
    const request: PacedRequest = {
      ...facts,
      at,
      waitedMs: facts.blocksOthers && sinceMs < Infinity ? sinceMs : Math.min(sinceMs, demandedMs),
      wasHeld: at <= this.#turnAt + 1.5 * gapMs + 2 * TIMER_SLACK_MS,
    };
    this.#turnAt = Math.max(at - TIMER_SLACK_MS, Math.min(at, this.#turnAt + gapMs));
    this.#startedAt = Math.max(this.#startedAt, at);
    this.#requests.add(request);
    return request;
  }

  /** @param retryAfterMs the wait that the receiver has asked of all requests */
  ended(request: PacedRequest, at: number, verdict: Verdict, retryAfterMs: number = 0): void {
    // A slow refusal has counted as accepted. Unless a limit is known, the pace may rest on nothing but such mistakes.
    if (verdict === "refused" && request.verdict === "accepted" && !this.hasSeenLimit) this.#forgetPace(at);
    request.verdict ??= verdict;
    request.retryAfterMs = retryAfterMs;
    this.#requests.presumesAccepted = true;
    if (verdict === "refused") {
      this.#refusedAt = at;
      this.#requests.sawRefusal(at - request.at);
    }
    this.#judgeEnded(at);
  }

  /** A firewall may ban a sender by dropping its packets. So a timeout counts as a refusal while nothing is accepted. */
  timedOut(request: PacedRequest, at: number): void {
    request.verdict ??= "refused";
    this.#requests.presumesAccepted = false;
    this.#judgeEnded(at);
  }

  /** A request from before the first refusal was accepted. It has not shown that the receiver accepts again. */
  acceptedEarlier(): void {
    this.#pace.count(0);
    this.#run.succeeded("first");
  }

  /** Call it before `ended`, for a request that has succeeded. */
  succeeded({ at, kind, refusedAt }: PacedRequest): void {
    const proof = this.#proof, hadSeenLimit = proof.hasSeenLimit;
    this.#run.succeeded(kind);
    if (refusedAt > -Infinity) proof.add(refusedAt, this.refusingMs(at));
    if (proof.hasSeenLimit && !hadSeenLimit) this.#run.assumeLimit();
  }

  #forgetPace(at: number): void {
    this.#pace = new Pace(at, 0);
  }

  #judgeEnded(at: number): void {
    for (let request; (request = this.#requests.next(at));) {
      if (request.verdict === "void") this.#turnAt -= this.gapMs;
      else if (request.verdict === "accepted") this.#accepted(request);
      else if (this.#paused !== null) this.#refusedInPause(request, this.#paused);
      else if (!request.seemsPoison) this.#refused(request);
    }
  }

  #accepted(request: PacedRequest): void {
    const { at, waitedMs, wasHeld, isLate } = request, paused = this.#paused;
    // Until a limit is seen, the usual share includes the refusals of one, so it cannot rule that out.
    const mayFollowLimit = this.#run.length > 0 && !(this.hasSeenLimit && this.#run.refusesMost);
    if (this.state === "open" && this.#run.length > 0) this.#run.endedByItself();
    this.#measureUsualShare(request);
    this.#pace.count(this.#runWaitedMs + waitedMs);
    if (paused !== null) {
      // Only time has changed for an event that has waited through a long pause, so its success proves as much as a retry's.
      if (at - paused.since >= SHORTEST_BLOCK_MS && request.standing === "backlog") this.#proof.addBlock();
      if (this.isProven || this.isBlocked(at)) this.limitedAt = at;
      this.#pace.beginRound(at, at - this.#runStartedAt, this.isProven);
      this.#proof.beginRound(at, at - this.#runStartedAt);
      this.#turnAt = this.#startedAt;
    } else if (wasHeld && this.gapMs > 0 && !mayFollowLimit && this.#neededMs === 0) {
      this.#pace.speedUp(at, isLate, this.#requests.refusalMs);
    }
    // The next request gets as much time. No limit refuses it then, so its result shows whether these refusals were a limit's.
    this.#neededMs = paused === null && mayFollowLimit && this.gapMs > 0
      ? Math.min(MAX_NEEDED_GAPS * this.gapMs, this.#runWaitedMs + waitedMs)
      : 0;
    this.#turnAt += Math.max(0, MARGIN * this.#neededMs - this.gapMs);
    if (paused !== null) this.#run.paused();
    this.#paused = null;
    this.#acceptedGapMs = paused === null && this.#run.length > 0 ? at - this.#acceptedAt : 0;
    this.#acceptedAt = at;
    const hasFoundOtherCause = this.#run.end(request.kind);
    if (hasFoundOtherCause) this.#forgetPace(at);
    this.#runWaitedMs = 0;
  }

  #refused(request: PacedRequest): void {
    const { at, kind, waitedMs, retryAfterMs = 0 } = request, { gapMs } = this;
    const isFirst = this.#run.length === 0;
    this.#measureUsualShare(request);
    if (isFirst) this.#runStartedAt = at;
    this.#run.add(
      kind,
      request.blocksOthers || this.#pace.lastPauseMs >= SHORTEST_BLOCK_MS ? COSTLY_WEIGHT : 1,
    );
    // The next request follows soon. A limit refuses that one too, and so the run grows, whereas a bad event's run ends.
    const followUpMs = FIRST_PAUSE_PART * gapMs * (1 - this.#run.usualShare(kind));
    this.#turnAt -= gapMs - followUpMs;
    this.#runWaitedMs += isFirst || request.blocksOthers || gapMs === 0
      ? waitedMs
      : Math.min(waitedMs, followUpMs);
    if (!this.#run.showsBusy && retryAfterMs === 0) return;
    const firstMs = Math.min(
      MAX_PAUSE_MS,
      Math.max(MIN_PAUSE_MS, FIRST_PAUSE_PART * this.#pace.expectedPauseMs),
    );
    const pauseMs = { backlog: firstMs, fresh: firstMs, scheduled: firstMs, overdue: MIN_PAUSE_MS };
    this.#paused = { since: at, pauseMs, backlogAskedAt: this.#startedAt, retryAfterMs };
  }

  #refusedInPause(request: PacedRequest, paused: Paused): void {
    const { at, kind, standing, waitedMs, retryAfterMs = 0 } = request;
    this.#run.add(kind);
    this.#runWaitedMs += waitedMs;
    paused.retryAfterMs = retryAfterMs;
    // An event that has failed before may be a bad one, so its refusal adds little. A repeat within the run adds in full.
    const { pauseMs } = paused, isRepeat = this.isOfRun(request);
    const usualShare = request.seemsPoison
      ? MAX_SHARE
      : isRepeat
      ? Math.min(this.#run.usualShare("first"), this.#run.usualShare(kind))
      : this.#run.usualShare(kind);
    if (standing === "fresh") pauseMs.fresh = nextPauseMs(pauseMs.fresh, usualShare);
    // An overdue repeat has lengthened the backlog's pause before, and is now sent in case it is good after all.
    if (standing === "scheduled") {
      pauseMs.scheduled = nextPauseMs(pauseMs.scheduled, isRepeat ? MAX_SHARE : usualShare);
    }
    // A request that was already in flight, or had a shorter pause, has not waited for the backlog's pause.
    if (at < paused.backlogAskedAt + paused.pauseMs.backlog) return;
    paused.pauseMs.backlog = nextPauseMs(paused.pauseMs.backlog, usualShare);
    paused.backlogAskedAt = at;
  }

  #measureUsualShare({ at, kind, verdict }: PacedRequest): void {
    if (this.#run.length > 0 || this.#acceptedAt === -Infinity) return;
    // While no limit is known, any request counts. First attempts wait for a pause, or they could keep the first one from coming.
    const isSafe = this.#proof.hasSeenLimit
      ? at - this.#acceptedAt >= Math.max(this.#acceptedGapMs, this.#neededMs || this.#pace.safeGapMs)
      : kind !== "first" || this.#pace.safeGapMs < Infinity;
    if (isSafe) this.#run.measure(kind, verdict === "refused");
  }
}
