/**
 * The gap between two requests to a receiver that has been busy (F3). Pure. Times are monotonic ms.
 *
 * A round lasts from the end of one pause to the end of the next, so it covers whole refills of a token bucket, whole windows
 * or a whole block. Each round begins just below the rate that the last one achieved, and speeds up until it is refused.
 * Where a pause is long, it stops at a ceiling for a while, because the next pause would cost more than the speed gains.
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { SHORTEST_BLOCK_MS } from "./pause.ts";

/** No gap is longer than this until a limit is proven. The way back to full speed then costs about six seconds (F4). */
const UNPROVEN_GAP_MS = 250;
/** After a block the gap may be this part of its length. If it was an outage, the way back adds 6 % to its length. */
const RESUME_PART = 1 / 400;
/** A round begins with a gap this much longer than the measured one, so its first requests show what is refused at any pace. */
const MARGIN = 1.1;
/** The n-th accepted request of a round raises the rate by n times this part: by 15 % after 10, and 200-fold after 60. */
const SPEEDUP_STEP = 0.003;
/** No process sends this quickly, so a shorter gap is no limit. */
const MIN_GAP_MS = 0.05;
/** A slower limit is left to the pause, which any success ends. A wrong gap of that length would take hours to shrink. */
export const MAX_GAP_MS = MINUTE_MS;
/** After a block the ceiling is half of the rate that caused it. */
const CEILING_FACTOR = 2;
/**
 * A ceiling lasts for so many times the pause. It is a block's if even its rate is faster than the round was with its pause.
 * Blocks then take 3 % of the time. Any other pause has cost little but its refusals.
 */
const CEILING_PAUSES = { block: 30, other: 5 };
/** A longer pause is not expected to repeat, because the next one may come from bad events, and should then end soon. */
const MAX_EXPECTED_PAUSE_MS = 16 * SECOND_MS;
/** No step towards a ceiling is larger than a quarter. */
const MIN_ALLOWANCE = 3;
/**
 * A limit accepts as much at any pace near it. Where so many rounds in a row have each achieved less than the one before, the
 * pace itself has lowered the throughput, as at a receiver that keeps going down. One such round may be a lowered limit.
 */
const FALLING_ROUNDS = 2;
/** People are told of a rate limit when so many rounds in a row have each measured a gap within this factor of the last one. */
const CONFIRMING_ROUNDS = 3, AGREEING_FACTOR = 1.5;

export interface Round {
  startedAt: number;
  accepted: number;
  /** The round's time, without that in which no event waited. */
  busyMs: number;
}

interface Ceiling {
  gapMs: number;
  until: number;
  /** By how much each request raises the rate up to it. */
  speedup?: number;
  isOfBlock?: boolean;
}

const NO_CEILING: Ceiling = { gapMs: 0, until: -Infinity };
const NO_ROUND = { gapMs: UNPROVEN_GAP_MS, accepted: Infinity };

export class Pace {
  /** It is 0 before the first pause, and again when the receiver has taken any speed. */
  gapMs = 0;
  /** Whether the last pause was a block, which costs much more than keeping below its cause would have. */
  followsBlock = false;
  /** The length of the last pause. It is 0 if that came without a proof. */
  #lastPauseMs = 0;
  #round: Round;
  /** The gap that the last round has measured, and how many requests it had. */
  #previous = NO_ROUND;
  /** The mean time between the accepted requests of the last round, idle time included. */
  #acceptedGapMs = Infinity;
  #longestPauseMs = 0;
  #ceiling = NO_CEILING;
  /** The requests that have raised the rate since it was last lowered or held. */
  #speedups = 0;
  #rounds = 0;
  #agreeingRounds = 0;
  #fallingRounds = 0;

  /** @param accepted the requests that the receiver took just before its first refusal */
  constructor(at: number, accepted: number) {
    this.#round = { startedAt: at, accepted, busyMs: 0 };
  }

  /** An outage also refuses and then accepts, but only a limit does so round after round at one rate. */
  get isConfirmed(): boolean {
    return this.#agreeingRounds >= CONFIRMING_ROUNDS;
  }

  /** How long the next pause may take: one gap, or as long as the last one. */
  get expectedPauseMs(): number {
    return Math.max(this.gapMs, Math.min(MAX_EXPECTED_PAUSE_MS, this.#lastPauseMs));
  }

  /** No limit refuses a request that keeps this distance. The last round may have had a burst's allowance, so this one counts too. */
  get safeGapMs(): number {
    return Math.max(this.#acceptedGapMs, this.#round.busyMs / Math.max(1, this.#round.accepted));
  }

  get ceilingEndsAt(): number {
    return this.#ceiling.until;
  }

  /** Counts an accepted request. @param busyMs the part of the time since the last one in which events waited */
  count(busyMs: number): void {
    this.#round.accepted++;
    this.#round.busyMs += busyMs;
  }

  /**
   * A request that had to wait for the gap was accepted.
   * @param ageMs of its event. Unless that has waited noticeably, a higher rate is not worth another pause.
   * @param refusalMs how long a refusal takes. The rate at most doubles in that time, or a flood would be sent before it shows.
   */
  speedUp(at: number, ageMs: number, refusalMs: number): void {
    if (this.gapMs === 0) return;
    const ceiling = at < this.#ceiling.until || ageMs < SECOND_MS ? this.#ceiling : NO_CEILING;
    // A long gap has few requests to shorten it. Unless two rounds agree on it, it also shrinks with the time that it costs.
    const byTime = this.#agreeingRounds === 0 ? this.gapMs / MAX_GAP_MS : 0;
    const speedup = Math.min(
      ceiling.speedup ?? Math.max(byTime, SPEEDUP_STEP * ++this.#speedups),
      Math.LN2 * this.gapMs / Math.min(Math.max(refusalMs, MIN_GAP_MS), UNPROVEN_GAP_MS),
    );
    this.#divideGap(1 + speedup, ceiling.gapMs);
    if (this.gapMs <= ceiling.gapMs) this.#speedups = 0;
  }

  /** A refusal has shown that slowing down does not help. Only the ceiling of a block still holds. */
  doubleRate(at: number): void {
    const { isOfBlock, until, gapMs } = this.#ceiling;
    this.#divideGap(2, isOfBlock && at < until ? gapMs : 0);
  }

  /** The pauses were no limit's after all. @param mayBeLimit the pace goes on as one without a proof */
  drop(mayBeLimit: boolean = false): void {
    this.gapMs = mayBeLimit ? Math.min(this.gapMs, UNPROVEN_GAP_MS) : 0;
    this.#previous = NO_ROUND;
    this.#agreeingRounds = this.#longestPauseMs = 0;
    this.#ceiling = NO_CEILING;
    this.#lastPauseMs = 0;
    this.followsBlock = false;
  }

  #divideGap(divisor: number, leastMs: number): void {
    this.gapMs = Math.max(this.gapMs / divisor, Math.min(this.gapMs, leastMs));
    if (this.gapMs < MIN_GAP_MS) this.gapMs = 0;
  }

  /**
   * A pause has ended. Count the request that ended it first.
   * @param hasProof an event that was refused has been accepted since, so the events themselves were not the cause
   */
  beginRound(at: number, pausedMs: number, hasProof: boolean): void {
    const { startedAt, accepted, busyMs } = this.#round, previous = this.#previous;
    const measuredMs = Math.max(MIN_GAP_MS, busyMs / accepted);
    const isFutile = this.#countFalling(measuredMs) >= FALLING_ROUNDS, isProven = hasProof && !isFutile;
    if (isFutile) this.drop();
    const causedGapMs = this.gapMs;
    // One long pause may be an outage, so a much longer gap needs two rounds in a row. Without a proof the gap soon shrinks.
    const believedMs = isProven
      ? Math.max(previous.gapMs, CEILING_FACTOR * causedGapMs, pausedMs * RESUME_PART)
      : Math.max(UNPROVEN_GAP_MS, causedGapMs / 2);
    // The round's mean includes its slow beginning. One gap and the pause are all that the last request has needed.
    const neededMs = Math.min(measuredMs, causedGapMs + pausedMs);
    // The backlog of a futile pace may go at once, unless that could bring the next block.
    const opens = isFutile && pausedMs < SHORTEST_BLOCK_MS;
    this.gapMs = opens ? 0 : Math.min(MAX_GAP_MS, MARGIN * Math.min(neededMs, believedMs));
    // The first round has had a bucket's whole allowance, so only its pause says how long a refill takes.
    this.#acceptedGapMs = Math.max((at - startedAt) / accepted, this.#rounds === 0 ? pausedMs : 0);
    this.#round = { startedAt: at, accepted: 0, busyMs: 0 };
    this.#speedups = 0;
    this.#lastPauseMs = isProven ? pausedMs : 0;
    this.followsBlock = false;
    if (isProven) this.#lowerCeiling(at, measuredMs, causedGapMs, Math.min(accepted, previous.accepted));
    this.#remember(measuredMs, accepted, pausedMs);
  }

  /** Only a round with a proven pace counts. The second one falls in any case, because the first has had a burst's allowance. */
  #countFalling(measuredMs: number): number {
    const isFalling = this.#rounds >= 2 && this.#lastPauseMs > 0 &&
      measuredMs > MARGIN * this.#previous.gapMs;
    return this.#fallingRounds = isFalling ? this.#fallingRounds + 1 : 0;
  }

  #lowerCeiling(at: number, measuredMs: number, causedGapMs: number, allowance: number): void {
    // A rise without a ceiling is so quick that it has far exceeded the limit by the time that a window shows it.
    const wasFree = at - this.#lastPauseMs >= this.#ceiling.until || this.#ceiling.gapMs === 0;
    const safeMs = (wasFree ? CEILING_FACTOR ** 2 : CEILING_FACTOR) * causedGapMs;
    const isBlock = this.followsBlock = safeMs < measuredMs && this.#lastPauseMs >= SHORTEST_BLOCK_MS;
    // A pause counts only as far as an earlier one was as long, because one outage is no reason for a ceiling.
    const repeatedMs = Math.min(this.#lastPauseMs, this.#longestPauseMs);
    const until = at + CEILING_PAUSES[isBlock ? "block" : "other"] * repeatedMs;
    const current = at < this.#ceiling.until ? this.#ceiling : NO_CEILING;
    this.#ceiling = {
      gapMs: Math.max(current.gapMs, Math.min(this.gapMs, safeMs)),
      until: Math.max(current.until, until),
      // A window may show an excess only when its whole allowance is used, so the rate doubles once for each allowance.
      speedup: Math.LN2 / Math.max(MIN_ALLOWANCE, allowance),
      isOfBlock: isBlock || current.isOfBlock === true,
    };
  }

  #remember(gapMs: number, accepted: number, pausedMs: number): void {
    const ratio = gapMs / this.#previous.gapMs;
    this.#agreeingRounds = Math.max(ratio, 1 / ratio) <= AGREEING_FACTOR ? this.#agreeingRounds + 1 : 0;
    this.#previous = { gapMs, accepted };
    this.#rounds++;
    this.#longestPauseMs = Math.max(this.#longestPauseMs, pausedMs);
  }
}
