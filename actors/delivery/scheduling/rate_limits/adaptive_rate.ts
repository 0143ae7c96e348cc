/**
 * Client-side throttling: learns what a receiver takes that refuses the excess (F3). Pure. Times are monotonic ms.
 *
 *   unlimited ── `RefusalEvidence` shows a limit ──▶ limited
 *   limited ── slowing down does not help, or the receiver is away ──▶ unlimited
 *
 * A refusal at an unusually high concurrency lowers `workers`, and any other one lowers the rate. The rate is a little above
 * that of the accepted requests. That is measured in rounds, which begin and end where the receiver accepts again after a
 * refusal. So a round covers whole refills of a token bucket, or whole fixed windows. Both limits rise while nothing is refused.
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { RefusalEvidence, type Round, type SentRequest } from "./refusal_evidence.ts";

/** A receiver that has accepted nothing for this long is away, and does not just limit its rate. */
export const AWAY_AFTER_MS = 2 * MINUTE_MS;
/** What was learned is dropped after this time without a refusal. A shorter gap is no limit. */
const FORGET_AFTER_MS = 15 * MINUTE_MS, MIN_GAP_MS = 0.05;
/** The rate exceeds that of the accepted requests by this factor, so that it finds new capacity. */
const HEADROOM = 1.05;
/** A round lengthens the gap by at most these factors. A `Retry-After` has already made its refusal costly. */
const ROUND_SIZE = 8, MAX_SLOWDOWN = 4, MAX_ASKED_SLOWDOWN = 1.25;
/** People are told of a rate limit when so many rounds in a row have each measured a gap within this factor of the last one. */
const CONFIRMING_ROUNDS = 3, AGREEING_FACTOR = 1.5;
/** The first round may include the receiver's burst allowance, so its gap is only a guess. */
const MAX_FIRST_GAP_MS = 250;
/** While all requests are refused, each waits for as long as that has lasted, within these limits. */
const PAUSE_AFTER = 2, MIN_PAUSE_MS = 200, MAX_PAUSE_MS = 10 * SECOND_MS;
/** After so many accepted requests in a row, each further one raises its limit by a growing step. */
const CALM_RUN = 5, SPEEDUP_STEP = 0.015, MAX_SPEEDUP = 0.25, WORKERS_STEP = 0.05;
/** A concurrency that was refused repeatedly is tried again after at most so many more requests. */
const MAX_WORKERS_DELAY = 50;
/** The rate doubles at most once in this time, or it would run far into the end of each fixed window. */
const DOUBLING_MS = 3 * SECOND_MS;
/** Timers are late by up to this time. Requests that do not wait for the rate use up at most so many future turns. */
const TIMER_SLACK_MS = 5, MAX_BORROWED_TURNS = 2;

export interface PacedRequest extends SentRequest {
  rate: AdaptiveRate;
  /** The time that the rate has charged for it, and whether the rate has held it up. */
  costMs: number;
  hasWaited: boolean;
}

export class AdaptiveRate {
  /** The time between two starts. It is 0 without a rate. */
  gapMs = 0;
  /** The most requests that may be open, before rounding down. */
  workers = Infinity;
  /** The gap that the last round has measured. It is 0 during the first round. */
  #measuredMs = 0;
  /** Requests are judged in the order of their starts, because refusals end before the successes around them. */
  readonly #pending: PacedRequest[] = [];
  #round: Round = { startedAt: 0, ms: 0, accepted: 0, refused: 0 };
  /** The latest rounds that have agreed with the one before them. */
  #rounds = 0;
  /** The turn of the latest request. */
  #turnAt = -Infinity;
  acceptedAt = -Infinity;
  /** At a host: the lowest `Lane.acceptedAttempt` of its endpoints. */
  acceptedAttempt = Infinity;
  #refusedAt = -Infinity;
  /** The latest refusal, or else the first request, and how long refusals take. Until the first one, they may take any time. */
  readonly #refusal = { at: Infinity, retryAfterMs: 0, ms: MINUTE_MS };
  /** Since when all requests have been refused for their rate. Null: the latest one was accepted. */
  #refusingSince: number | null = null;
  #refusedInRow = 0;
  /** The requests that each limit has held up since it was last lowered. */
  readonly #calm = { rate: 0, workers: 0 };
  /** The latest crowded refusal, and how many in a row came at its concurrency. Each one delays the next try of it. */
  #crowded = { concurrency: 0, times: 0 };

  constructor(readonly evidence: RefusalEvidence = new RefusalEvidence()) {}

  get isLimited(): boolean {
    return this.gapMs > 0 || this.workers < Infinity;
  }

  /** Whether a limit is likely, although there may be too little evidence yet to delay any request. */
  get isSuspected(): boolean {
    return this.isLimited || this.evidence.showsLimit("workers", 1 / 3);
  }

  /** An outage also refuses and then accepts, but only a limit does so round after round at one rate. */
  get isRateConfirmed(): boolean {
    return this.#rounds >= CONFIRMING_ROUNDS;
  }

  /** Whether one concurrency has been refused repeatedly, with accepted requests in between. */
  get areWorkersConfirmed(): boolean {
    return this.#crowded.times > 0;
  }

  /** The time from the latest start to the next one. */
  get intervalMs(): number {
    const { maxGapMs, steadyShare } = this.evidence;
    if (this.#refusingSince === null || this.#refusal.retryAfterMs > 0) return Math.min(maxGapMs, this.gapMs);
    const leastMs = this.gapMs > 0 && this.#refusedInRow > PAUSE_AFTER ? MIN_PAUSE_MS : 0;
    const pauseMs = (1 - steadyShare) ** 2 * (this.#turnAt - this.#refusingSince);
    // One request follows a refusal after half a gap. Until its result is known, the next one keeps the whole gap.
    const gapMs = Math.max(this.#measuredMs, this.gapMs) / (this.#pending.length > 0 ? 1 : 2);
    return Math.min(maxGapMs, Math.max(gapMs, leastMs, Math.min(MAX_PAUSE_MS, pauseMs)));
  }

  /** How long no request may start. */
  waitMs(at: number): number {
    const verdictInMs = this.#judgeEnded(at);
    const excess = this.#pending.reduce((sum, { end }) => sum + (!end ? 0 : end.isRefused ? 1 : -2), 0);
    if (excess >= CALM_RUN) return verdictInMs; // many refusals, which wait for the verdict on an older request
    const isPaced = this.gapMs > 0 || this.#refusedInRow > PAUSE_AFTER && this.#pending.length === 0;
    return !isPaced ? 0 : Math.max(0, this.#turnAt + this.intervalMs - at);
  }

  /** Whether the receiver has refused nothing for so long that this object can be dropped. */
  isStale(at: number): boolean {
    return at - this.#refusal.at > FORGET_AFTER_MS;
  }

  started(at: number, open: number): PacedRequest {
    this.#judgeEnded(at);
    this.#refusal.at = Math.min(this.#refusal.at, at);
    const { gapMs, intervalMs } = this, last = this.#turnAt;
    const due = gapMs === 0 ? at : Math.max(at - TIMER_SLACK_MS, last + intervalMs);
    this.#turnAt = Math.min(due, at + MAX_BORROWED_TURNS * gapMs);
    const askedMs = this.#refusedInRow > 0 ? this.#refusal.retryAfterMs : 0;
    const costMs = Math.min(this.#turnAt - last, Math.max(intervalMs, askedMs));
    const hasWaited = at - last < 1.5 * intervalMs + 2 * TIMER_SLACK_MS;
    this.#pending.push({ rate: this, at, open, costMs, hasWaited });
    return this.#pending.at(-1)!;
  }

  ended(request: PacedRequest, end: NonNullable<PacedRequest["end"]>): void {
    request.end = end;
    if (end.isRefused) {
      const { ms } = this.#refusal;
      Object.assign(this.#refusal, end, { ms: ms + (end.at - request.at - ms) / (ms === MINUTE_MS ? 1 : 4) });
    }
    this.#judgeEnded(end.at);
  }

  /** The attempt has sent no request, and returns its turn. */
  refund(request: PacedRequest, at: number): void {
    this.#turnAt -= request.costMs;
    this.ended(request, { at, isRefused: false, retryAfterMs: 0, isIgnored: true });
  }

  /** Ends both limits. */
  stop(): void {
    this.gapMs = this.#measuredMs = this.#rounds = 0;
    this.workers = Infinity;
    this.#refusingSince = null;
    this.#refusedInRow = 0;
    this.evidence.reset();
  }

  /** A request that is open for much longer than a refusal takes counts as accepted for good. @returns the time until the next verdict */
  #judgeEnded(at: number): number {
    for (let request; (request = this.#pending[0]);) {
      const leftMs = request.at + 2 * this.#refusal.ms + 4 * TIMER_SLACK_MS - at;
      if (request.end === undefined && leftMs > 0) return leftMs;
      this.#judge(this.#pending.shift()!);
    }
    return 0;
  }

  #judge(request: PacedRequest): void {
    if (request.end?.isIgnored) return;
    const { concurrency, isCrowded } = this.evidence.add(request, request.at - this.acceptedAt);
    if (!isCrowded) this.#round.ms += request.costMs;
    if (!request.end?.isRefused) return this.#accepted(request);
    if (!isCrowded) return this.#refused(request);
    const isLimit = this.isLimited || this.evidence.showsLimit("workers");
    if (isLimit) this.workers = Math.min(this.workers, concurrency - 1);
    const times = concurrency === this.#crowded.concurrency ? this.#crowded.times : -1;
    if (this.#calm.workers > 0 || times < 0) this.#crowded = { concurrency, times: times + 1 };
    this.#calm.workers = -Math.min(MAX_WORKERS_DELAY, this.#crowded.times * concurrency);
  }

  #refused({ at }: PacedRequest): void {
    this.#refusingSince ??= Math.max(this.acceptedAt, at - Math.max(this.gapMs, this.#measuredMs));
    this.#refusedAt = at;
    this.#refusedInRow++;
    this.#round.refused++;
    this.#calm.rate = 0;
    if (this.gapMs === 0 && this.evidence.showsLimit("rate", this.isLimited ? 1 / 2 : 1)) this.gapMs = 1;
  }

  #accepted({ at, open, hasWaited }: PacedRequest): void {
    if (this.#refusingSince !== null && this.gapMs > 0) this.#endRound(at - this.#refusingSince);
    // After a `Retry-After`, the requests within half of its length count as one.
    const askedMs = this.#refusal.retryAfterMs, sinceMs = Math.max(0, at - this.acceptedAt);
    const weight = askedMs === 0 ? 1 : Math.min(1, 2 * sinceMs / askedMs), calm = this.#calm;
    const stepOf = (run: number, step: number): number => weight * step * Math.max(0, run - CALM_RUN);
    this.#refusingSince = null;
    this.#refusedInRow = 0;
    this.acceptedAt = at;
    this.#round.accepted++;
    if (open > this.workers - 1) this.workers += Math.min(1, stepOf(calm.workers += weight, WORKERS_STEP));
    if (!hasWaited || this.gapMs === 0) return;
    const factor = 1 - Math.min(MAX_SPEEDUP, stepOf(calm.rate += weight, SPEEDUP_STEP));
    const leastMs = this.#measuredMs / 2 ** (1 + (at - this.#refusal.at) / DOUBLING_MS);
    this.gapMs = Math.min(this.gapMs, Math.max(leastMs, this.gapMs * factor));
    if (this.gapMs < MIN_GAP_MS) this.gapMs = this.#measuredMs = 0;
  }

  /** @param closedMs for how long the receiver has refused */
  #endRound(closedMs: number): void {
    const round = this.#round, { ms, accepted, refused } = round, before = this.#measuredMs;
    const at = this.#refusedAt, wasAsked = this.#refusal.retryAfterMs > 0;
    if (before > 0 && !wasAsked && accepted + refused < ROUND_SIZE) return;
    const headroom = HEADROOM / (1 - this.evidence.steadyShare) ** 1.5;
    const slowdown = wasAsked ? MAX_ASKED_SLOWDOWN ** Math.max(1, 4 - accepted) : MAX_SLOWDOWN;
    const mostMs = before === 0 ? MAX_FIRST_GAP_MS : slowdown * (wasAsked ? this.gapMs : before);
    const gapMs = (before === 0 ? closedMs : ms / (accepted || 1)) / headroom;
    this.gapMs = this.#measuredMs = Math.max(MIN_GAP_MS, Math.min(gapMs, mostMs));
    const agrees = Math.max(gapMs / before, before / gapMs) <= AGREEING_FACTOR;
    this.#rounds = agrees ? this.#rounds + 1 : 0;
    this.#round = { startedAt: at, ms: 0, accepted: 0, refused: 0 };
    if (this.evidence.isByRate) this.workers = Infinity;
    if (before > 0 && this.evidence.isOutdated(round, at)) this.stop();
  }
}
