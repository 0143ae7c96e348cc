/**
 * Client-side throttling: decides when the next request may go to a receiver that has refused some (F3, F4). Pure. Times are
 * monotonic ms.
 *
 *   open ── a run of refusals ──▶ paused ── any accepted request ──▶ paced ── the gap has shrunk to nothing, ──▶ open
 *                                   ▲                                  │      or the limit is refuted
 *                                   └──────── a run of refusals ───────┘
 *
 * - `open`: requests do not wait. `refusal_run.ts` says which run of refusals ends that.
 * - `paused`: one request at a time asks whether the receiver accepts again, each after a longer pause (`pause.ts`).
 * - `paced`: requests keep a gap (`pace.ts`), which is long only with a proof of a limit (`proof.ts`).
 */
import { SECOND_MS } from "../../../../lib/limits.ts";
import { FollowUps, RETURN_MS } from "./follow_ups.ts";
import { Pace } from "./pace.ts";
import { MAX_PAUSE_MS, Pause, SHORT_PAUSE_MS, SHORTEST_BLOCK_MS, type Standing } from "./pause.ts";
import { Proof } from "./proof.ts";
import { type AttemptKind, BUSY_RUN, MAX_SHARE, RefusalRun } from "./refusal_run.ts";
import { type Started, StartOrder, type Verdict } from "./start_order.ts";

/** What was learned is dropped after this time without a refusal. It outlasts any pause. */
const FORGET_AFTER_MS = 2 * MAX_PAUSE_MS;
/** A limit of one request a second has room after this time, and good events hardly notice it. */
const MAX_FAIR_WAIT_MS = 1.5 * SECOND_MS;
/** The first pause is this part of the expected one, because a limiter that was only just exceeded has room again sooner. */
const FIRST_PAUSE_PART = 1 / 4;
/** A pause waits this part of its length for a response. One late refusal would otherwise end it, and split an outage into blocks. */
const PATIENCE_PART = 1 / 4;
/** The stored time of an attempt may differ so much from the time of its start here. */
const CLOCK_SLACK_MS = 20;
/** Timers are late by up to this time, and the next request makes up for it. */
const TIMER_SLACK_MS = 5;

export type RateState = "open" | "paused" | "paced";

/** What the rate has to know of a request's event. */
export interface RequestFacts {
  kind: AttemptKind;
  standing: Standing;
  /** The event keeps being refused while others are accepted. */
  seemsPoison: boolean;
  /** When the receiver last turned the event away. It is -Infinity if the event has had no such failure. */
  refusedAt: number;
  /** The time since the event was created. */
  ageMs: number;
  /** Later events wait for this one, so all the time since its refusal was spent waiting for the receiver. */
  blocksOthers: boolean;
}

export interface PacedRequest extends Started, RequestFacts {
  /** The time since the request before it, as far as the rate has demanded that time. */
  waitedMs: number;
  /** Whether the rate has held it up. */
  wasHeld: boolean;
}

export class AdaptiveRate {
  /** When the receiver last refused a request. */
  refusedAt: number;
  /** When the receiver last asked for a pause, or one ended that was long or came with a proof. */
  limitedAt = -Infinity;
  readonly #requests = new StartOrder<PacedRequest>();
  readonly #run: RefusalRun;
  readonly #followUps = new FollowUps();
  readonly #proof = new Proof();
  readonly #pace: Pace;
  #pause: Pause | null = null;
  /** When the gap of the latest request began. */
  #turnAt = -Infinity;
  /** The latest start of any request, of a refused one, and of one that has succeeded. */
  readonly #latest = { any: -Infinity, refused: -Infinity, succeeded: -Infinity };
  #runStartedAt = -Infinity;
  #throttledUntil = -Infinity;

  /** @param accepted about how many requests the receiver has just taken */
  constructor(at: number, accepted: number) {
    this.#pace = new Pace(at, accepted);
    this.#run = new RefusalRun(accepted > 0);
    this.refusedAt = at;
  }

  get state(): RateState {
    return this.#pause !== null ? "paused" : this.#pace.gapMs > 0 ? "paced" : "open";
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

  /** Whether the last pause has had no such proof yet. */
  get lacksProof(): boolean {
    return this.state !== "open" && !this.#proof.coversLastPause;
  }

  /** Whether the refused events are bad ones, so that neither a pace nor their early return can help. A slow retry may yet succeed. */
  get isRefuted(): boolean {
    return this.#proof.isRefuted && !this.#requests.awaitsResult(({ refusedAt }) => refusedAt > -Infinity);
  }

  /** Whether people may be told of a rate limit. */
  get isConfirmed(): boolean {
    return this.#pace.isConfirmed && this.#run.refusesFew;
  }

  /** Whether a timeout or a closed port may be a firewall's ban, which follows refusals and looks like an outage. */
  get mayBeBanned(): boolean {
    return this.state !== "open" || this.#latest.refused >= this.#latest.succeeded;
  }

  /** Whether the receiver has blocked this sender repeatedly. A burst of requests would then bring the next block. */
  get followsBlock(): boolean {
    return this.#pace.followsBlock && this.refusedAt < this.#pace.ceilingEndsAt;
  }

  get refusalsInRow(): number {
    return this.#run.length;
  }

  /** The time between two such requests while all are refused. */
  pauseMsOf(standing: Standing): number {
    return this.#pause?.lengthMs(standing) ?? 0;
  }

  /** How long ago the backlog last asked in this pause. */
  sinceAskedMs(at: number): number {
    return at - (this.#pause?.askedAt ?? -Infinity);
  }

  /** Whether the event was last refused in the current run. */
  isOfRun({ refusedAt }: Pick<RequestFacts, "refusedAt">): boolean {
    return this.#run.length > 0 && refusedAt >= this.#runStartedAt - CLOCK_SLACK_MS;
  }

  /** For how long every request has been refused. */
  refusingMs(at: number): number {
    return this.#run.length === 0 ? 0 : at - this.#runStartedAt;
  }

  /** Whether the receiver has refused everything for longer than an ordinary limiter's short pauses take. */
  isBlocked(at: number): boolean {
    return this.#pause !== null && at - this.#pause.since > SHORT_PAUSE_MS;
  }

  /** Whether the receiver has refused nothing for so long that this object can be dropped. */
  isStale(at: number): boolean {
    return at >
      Math.max(Math.max(this.refusedAt, this.#throttledUntil) + FORGET_AFTER_MS, this.#pace.ceilingEndsAt);
  }

  /** How long no request may start. */
  waitMs(at: number, standing: Standing = "backlog"): number {
    this.#judgeEnded(at);
    const requests = this.#requests, open = requests.newest;
    if (this.#pause === null) return Math.max(0, this.#turnAt + this.gapMs - at, requests.undecidedMs(at));
    // A bad event may take seconds to fail, and those that must not be held up do not wait for that.
    if (open === undefined || standing === "fresh" || standing === "overdue") {
      return Math.max(0, this.#pause.endsAt(standing, this.#latest.any) - at);
    }
    return requests.presumesAccepted ? Math.max(1, requests.presumedAt(open) - at) : SECOND_MS;
  }

  started(at: number, facts: RequestFacts): PacedRequest {
    this.#judgeEnded(at);
    const { gapMs } = this, sinceMs = Math.max(0, at - this.#latest.any);
    const blockedMs = facts.blocksOthers ? at - facts.refusedAt : 0;
    const request: PacedRequest = {
      ...facts,
      at,
      waitedMs: sinceMs === Infinity ? 0 : Math.min(sinceMs, Math.max(blockedMs, this.#demandedMs)),
      wasHeld: at <= this.#turnAt + 1.5 * gapMs + 2 * TIMER_SLACK_MS,
    };
    this.#turnAt = Math.max(at - TIMER_SLACK_MS, Math.min(at, this.#turnAt + gapMs));
    this.#latest.any = Math.max(this.#latest.any, at);
    this.#requests.add(request);
    return request;
  }

  /** The time that the next request had to keep from the latest one. */
  get #demandedMs(): number {
    const heldMs = this.#pause === null
      ? this.#turnAt + this.gapMs - this.#latest.any
      : Math.max(this.#pause.lengthMs("backlog"), this.#throttledUntil - this.#latest.any);
    return Math.max(heldMs, this.#run.length > 0 ? RETURN_MS : 0);
  }

  ended(request: PacedRequest, at: number, verdict: Verdict): void {
    // A slow refusal has counted as accepted. Unless a limit is known, the pace may rest on nothing but such mistakes.
    const isLimitKnown = this.hasSeenLimit || at < this.#pace.ceilingEndsAt;
    if (verdict === "refused" && request.verdict === "accepted" && !isLimitKnown) this.#pace.drop();
    this.#requests.ended(request, verdict);
    this.#requests.presumesAccepted = true;
    if (verdict === "refused") {
      this.refusedAt = at;
      this.#latest.refused = Math.max(this.#latest.refused, request.at);
      this.#requests.sawRefusal(at - request.at);
    }
    this.#judgeEnded(at);
  }

  /** A firewall may ban a sender by dropping its packets. So a timeout counts as a refusal while nothing has succeeded since. */
  timedOut(request: PacedRequest, at: number): void {
    const wasMisjudged = request.verdict === "accepted" && request.at >= this.#latest.succeeded;
    if (wasMisjudged) this.#requests.add({ ...request, verdict: "refused" });
    this.#requests.ended(request, "refused");
    this.#requests.presumesAccepted = false;
    this.#judgeEnded(at);
  }

  /** The receiver has asked for a pause with `Retry-After`, in a response to this instance or to another one. */
  throttled(at: number, ms: number): void {
    this.#throttledUntil = at + ms;
    this.refusedAt = this.limitedAt = at;
    if (this.#pause !== null) return;
    if (this.#run.length === 0) this.#runStartedAt = at;
    if (this.#latest.any === -Infinity) this.#latest.any = at;
    this.#run.add("later");
    this.#beginPause(at);
  }

  /** The limit still holds up the instance that has taken over the backlog. */
  limitedElsewhere(at: number): void {
    this.refusedAt = this.limitedAt = at;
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
    this.#latest.succeeded = Math.max(this.#latest.succeeded, at);
    if (refusedAt > -Infinity) proof.add(refusedAt, this.refusingMs(at));
    if (proof.hasSeenLimit && !hadSeenLimit) this.#run.assumeLimit();
  }

  #addDoubt(): void {
    const wasProven = this.isProven;
    this.#proof.addDoubt();
    if (wasProven && !this.isProven) this.#pace.drop(true);
  }

  #judgeEnded(at: number): void {
    for (let request; (request = this.#requests.next(at));) {
      const pause = this.#pause;
      if (request.verdict === "void") this.#turnAt -= this.gapMs;
      else if (request.verdict === "refused" && pause !== null) this.#refusedInPause(request, pause);
      else if (request.verdict === "refused") this.#refused(request);
      else if (pause === null) this.#accepted(request);
      else if (request.at >= pause.since) this.#endPause(request, pause);
      else this.#pace.count(0); // it was in flight when a throttle began
    }
  }

  #accepted(request: PacedRequest): void {
    const { at, waitedMs, wasHeld, ageMs } = request, run = this.#run, followUps = this.#followUps;
    const endsRun = run.length > 0, mayFollowLimit = endsRun && this.hasSeenLimit && !run.refusesMost;
    if (endsRun && this.state === "open") run.endedByItself();
    this.#measureUsualShare(request);
    this.#pace.count(followUps.waitedMs + waitedMs);
    const isUnexplained = run.refusesMost || followUps.hasControl && run.refusesAtRandom;
    if (endsRun && isUnexplained) this.#pace.doubleRate(at);
    else if (wasHeld && !mayFollowLimit) {
      this.#pace.speedUp(at, ageMs, this.#requests.refusalMs);
    }
    // A request that has already started has not kept the distance of a control request.
    const wantsControl = mayFollowLimit && this.#requests.newest === undefined;
    this.#turnAt += followUps.accepted(request, endsRun, wantsControl ? this.gapMs : 0);
    this.#endRun(request);
  }

  /** Notes what the request that ends a pause shows about the pause's cause. */
  #explainPause({ at, ageMs, standing, refusedAt }: PacedRequest, { since }: Pause): void {
    const hasWaited = standing === "backlog" || refusedAt > -Infinity;
    if (hasWaited && Math.min(ageMs, at - since) >= SHORTEST_BLOCK_MS) this.#proof.addBlock(at);
    const isOfBadEvents = this.#proof.isDoubtful || this.#proof.isUntested && standing !== "backlog";
    if (isOfBadEvents && refusedAt === -Infinity) this.#run.wasOfBadEvents();
    this.#proof.pauseEnded(this.#runStartedAt - CLOCK_SLACK_MS, at);
    if (this.isProven || this.isBlocked(at)) this.limitedAt = at;
  }

  #endPause(request: PacedRequest, pause: Pause): void {
    const { at, waitedMs } = request, refusingMs = this.refusingMs(at);
    this.#explainPause(request, pause);
    this.#pace.count(this.#followUps.waitedMs + waitedMs);
    this.#pace.beginRound(at, refusingMs, this.isProven);
    this.#followUps.accepted(request, false, 0);
    // The next request is a retry. If it waits as long as this one had to, a limit accepts it and is proven at once.
    const fairMs = this.#proof.isUntested ? Math.min(refusingMs, MAX_FAIR_WAIT_MS) : 0;
    this.#turnAt = this.#latest.any + Math.max(0, fairMs - this.gapMs);
    this.#pause = null;
    this.#requests.patienceMs = 0;
    this.#run.paused();
    this.#endRun(request);
  }

  #endRun({ kind }: PacedRequest): void {
    const hasFoundOtherCause = this.#run.end(kind);
    if (hasFoundOtherCause || this.isRefuted) this.#pace.drop();
    this.#proof.accepted();
  }

  #refused(request: PacedRequest): void {
    if (request.seemsPoison) return this.#refusedAsUsual(request);
    const { at, kind, refusedAt, blocksOthers } = request, run = this.#run, isFirst = run.length === 0;
    this.#measureUsualShare(request);
    if (isFirst) this.#runStartedAt = at;
    // Within a run a limit refuses retries too, unless nothing has ever pointed to one.
    const isFairTry = isFirst || this.state === "open" && !this.hasSeenLimit;
    if (isFairTry && refusedAt > -Infinity && refusedAt < this.#latest.succeeded) this.#addDoubt();
    // One refusal is enough where more are costly: after a block, and for an ordered owner with few early attempts.
    run.add(kind, blocksOthers || this.#pace.followsBlock ? BUSY_RUN : 1);
    this.#turnAt -= this.#followUps.refused(request, isFirst, this.gapMs, run.usualShare(kind));
    if (run.showsBusy) this.#beginPause(at);
  }

  /** A bad event is refused behind the limiter, so it counts towards the pace like an accepted one. It ends no run. */
  #refusedAsUsual({ at, waitedMs, wasHeld, ageMs }: PacedRequest): void {
    if (this.#run.length > 0) return;
    this.#addDoubt();
    this.#pace.count(waitedMs);
    if (this.isRefuted) this.#pace.drop();
    else if (wasHeld) this.#pace.speedUp(at, ageMs, this.#requests.refusalMs);
  }

  #beginPause(at: number): void {
    this.#pause = new Pause(at, this.#latest.any, FIRST_PAUSE_PART * this.#pace.expectedPauseMs);
  }

  #refusedInPause(request: PacedRequest, pause: Pause): void {
    const { at, kind, standing, seemsPoison, waitedMs } = request, run = this.#run;
    run.add(kind);
    this.#followUps.waitedMs += waitedMs;
    // An event that has failed before may be a bad one, so its refusal adds little. A repeat within the run adds in full.
    const share = Math.min(run.usualShare(kind), this.isOfRun(request) ? run.usualShare("first") : 1);
    const isSuspect = seemsPoison || kind === "first" && this.#proof.suspectsEvents;
    const searches = request.refusedAt === -Infinity && !this.followsBlock;
    pause.refused(standing, at, isSuspect ? MAX_SHARE : share, searches);
    this.#requests.patienceMs = PATIENCE_PART * pause.lengthMs("backlog");
  }

  #measureUsualShare({ at, kind, verdict }: PacedRequest): void {
    if (this.#run.length > 0 || !this.#followUps.hasAccepted) return;
    // While no limit is known, any request counts. First attempts wait for a pause, or they could keep the first one from coming.
    const { safeGapMs } = this.#pace;
    const isSafe = this.hasSeenLimit
      ? this.#followUps.isSafe(at, safeGapMs)
      : kind !== "first" || safeGapMs < Infinity;
    if (isSafe) this.#run.measure(kind, verdict === "refused");
  }
}
