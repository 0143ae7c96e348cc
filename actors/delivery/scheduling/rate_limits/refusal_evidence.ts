/** Tells the refusals of a limit from a steady share of them, which no slowing down reduces (F2). Pure. */
import { Sample } from "../concurrency/sample.ts";

/**
 * The log-likelihood ratio that shows a limit. From a clean start, twelve refusals in a row reach it. It grows with the number of
 * refusals, so that chance does not reach it in a long stream either.
 */
const EVIDENCE = 7, EVIDENCE_GROWTH = 1.5, REFUSALS_PER_STEP = 30;
/** A trend needs less of that growth, because it is tested over many requests at once. */
const MAX_TREND_EVIDENCE = 10;
/** A `Retry-After` states a limit, so two such refusals are enough. An ordered owner sends one request at a time, and needs four. */
const RETRY_AFTER_EVIDENCE = 4.5, ORDERED_EVIDENCE = 2;
/** The CUSUM test assumes a steady share of at least this, and a limit that accepts a fifth of the rest. */
const ASSUMED_SHARE = 0.5, ACCEPTED_PART = 0.2;
/** The requests that the tests of trends cover, that show the usual share of refusals, and that show which concurrency is taken. */
const TREND_REQUESTS = 300, USUAL_REQUESTS = 300, RECENT_REQUESTS = 16;
/** No limit refuses a request that comes this many of the best round's gaps after the last accepted one. */
const SPACED_FACTOR = 1.4;
/** A limit accepts the same rate however slowly we send. So many rounds that are this much slower than the best one are no limit's. */
const SLOW_ROUNDS = 3, SLOW_FACTOR = 2.5;
const SMOOTHING = 1 / 8, STEADY_DECAY = 0.9, MAX_SHARE = 0.9;
/** Most of the recent requests are this share of them. A steady share above it is assumed to be higher by this part of the rest. */
const MOST = 0.65, SHARE_MARGIN = 1 / 3;

export interface SentRequest {
  at: number;
  /** The open requests at its start, itself included. */
  open: number;
  /** `isIgnored`: its result says nothing about the receiver's limit. `blocksOwner`: an ordered delivery was refused again. */
  end?: { at: number; isRefused: boolean; retryAfterMs: number; isIgnored?: boolean; blocksOwner?: boolean };
}

/** The requests from the last refusal of one run to that of a later one. `ms` leaves out the time in which none waited. */
export interface Round {
  startedAt: number;
  ms: number;
  accepted: number;
  refused: number;
}

export class RefusalEvidence {
  /** The share of refusals beside a limit that the limit does not explain. */
  steadyShare = 0;
  /** The longest time between two requests that a limit can require. It is known only while most requests are refused. */
  maxGapMs = Infinity;
  /** The shortest mean time between accepted requests since most were refused. A limit takes at least that rate. */
  #floodedGapMs = Infinity;
  /** The long-term share of refusals, which the CUSUM test takes for chance. */
  #usualShare = 0;
  #refusals = 0;
  /** The CUSUM statistics of all refusals, and of those that were not crowded. */
  #cusum = { workers: 0, rate: 0 };
  /** The refusals by the time since the last accepted request, and by concurrency. */
  #trends = [new Sample(), new Sample()] as const;
  readonly #recent: { at: number; concurrency: number; isRefused: boolean }[] = [];
  /** When the latest refusals ended. */
  #refusalEnds: number[] = [];
  /** The current run of refusals went on while the concurrency fell, so no lack of workers explains it. */
  #hasOutlasted = false;
  /** The smoothed time between accepted requests. */
  #acceptedGapMs = 0;
  /** The shortest mean time between the accepted requests of a round, and the refused share of the latest slow rounds. */
  #bestGapMs = Infinity;
  #slowRounds: number[] = [];

  constructor(readonly maxSteadyShare: number = MAX_SHARE) {}

  /**
   * Takes the requests in the order of their starts.
   * @returns the request's concurrency without the refused requests, and whether it was refused at one that is seldom accepted
   */
  add({ at, open, end }: SentRequest, sinceAcceptedMs: number): { concurrency: number; isCrowded: boolean } {
    this.#refusalEnds = this.#refusalEnds.filter((endedAt) => endedAt >= at);
    const concurrency = Math.max(1, open - this.#refusalEnds.length), isRefused = end?.isRefused === true;
    const refused = Number(isRefused), last = this.#recent.at(-1), wasRefused = last?.isRefused === true;
    const share = Math.min(this.maxSteadyShare, Math.max(ASSUMED_SHARE, this.#usualShare));
    if (isRefused) this.#refusalEnds.push(end.at);
    this.#hasOutlasted = isRefused && wasRefused && (this.#hasOutlasted || concurrency < last.concurrency);
    if (this.#recent.push({ at, concurrency, isRefused }) > 2 * RECENT_REQUESTS) this.#recent.shift();
    this.#measureFlood(at, wasRefused && !isRefused);
    this.#refusals += refused;
    this.#usualShare += (refused - this.#usualShare) / USUAL_REQUESTS;
    if (this.#trends[1].size === TREND_REQUESTS) this.#trends = [new Sample(), new Sample()];
    const usualGapMs = this.#acceptedGapMs, excessMs = Math.max(0, sinceAcceptedMs) - usualGapMs;
    if (usualGapMs > 0) this.#trends[0].add(-Math.min(1, sinceAcceptedMs / usualGapMs), refused);
    if (!isRefused && excessMs < Infinity) this.#acceptedGapMs += SMOOTHING * excessMs;
    this.#trends[1].add(concurrency, refused);
    const isTooSoon = this.isByRate || sinceAcceptedMs < this.#bestGapMs && this.#bestGapMs < Infinity;
    const isCrowded = isRefused && !this.#hasOutlasted && this.#isTooMany(concurrency, isTooSoon);
    const ratio = isRefused ? (1 - ACCEPTED_PART * (1 - share)) / share : ACCEPTED_PART;
    const usualStep = end?.blocksOwner ? ORDERED_EVIDENCE : Math.log(ratio);
    const step = end?.retryAfterMs ? RETRY_AFTER_EVIDENCE : usualStep, { steadyShare } = this;
    this.#cusum.workers = Math.max(0, this.#cusum.workers + step);
    if (!isCrowded) this.#cusum.rate = Math.max(0, this.#cusum.rate + step);
    const isSpaced = !wasRefused && !isCrowded && sinceAcceptedMs > SPACED_FACTOR * this.#bestGapMs;
    if (isSpaced && !end?.retryAfterMs) this.steadyShare += SMOOTHING * (MAX_SHARE * refused - steadyShare);
    return { concurrency, isCrowded };
  }

  /** Without this bound, a high steady share would slow each round down further, and take minutes to be told from a limit. */
  #measureFlood(at: number, hasReopened: boolean): void {
    const recent = this.#recent, accepted = recent.filter(({ isRefused }) => !isRefused).length;
    // The measurement runs from one reopening to the latest, so it covers whole refills or windows.
    const from = recent.findIndex(({ isRefused }, i) => isRefused && recent[i + 1]?.isRefused === false);
    const isFlooded = from >= 0 && accepted <= (1 - MOST) * recent.length;
    const between = recent.slice(from, -1).filter(({ isRefused }) => !isRefused).length;
    const gapMs = isFlooded && hasReopened && between > 0 ? (at - recent[from]!.at) / between : Infinity;
    this.#floodedGapMs = accepted > MOST * recent.length ? Infinity : Math.min(this.#floodedGapMs, gapMs);
    this.maxGapMs = isFlooded ? SPACED_FACTOR * this.#floodedGapMs : Infinity;
  }

  /** Whether nearly all recent requests at this concurrency or above were refused, and fewer below it. Beside another cause, all and none. */
  #isTooMany(concurrency: number, hasOtherCause: boolean): boolean {
    const [above, below] = [true, false].map((isAbove) => {
      const some = this.#recent.filter((one) => one.concurrency >= concurrency === isAbove);
      return { size: some.length, share: some.filter((one) => one.isRefused).length / (some.length || 1) };
    });
    if (!hasOtherCause) return concurrency > 1 && above!.share >= 2 / 3 && below!.share < 2 / 3;
    return above!.size > 1 && above!.share === 1 && below!.size >= RECENT_REQUESTS && below!.share === 0;
  }

  /**
   * Whether far more requests are refused than chance explains, or mostly those that are close to others.
   * @param part of the usual evidence that is enough
   */
  showsLimit(of: "workers" | "rate", part = 1): boolean {
    const steps = Math.floor(this.#refusals / REFUSALS_PER_STEP);
    const needed = part * (EVIDENCE + EVIDENCE_GROWTH * Math.log(1 + steps));
    const trend = of === "workers" ? this.#trends[1].trend : this.isByRate ? this.#trends[0].trend : 0;
    return this.#cusum[of] >= needed || trend > Math.sqrt(2 * Math.min(needed, MAX_TREND_EVIDENCE));
  }

  /** Whether the time between requests explains the refusals better than their concurrency does. */
  get isByRate(): boolean {
    const [timing, concurrency] = this.#trends;
    return timing.size >= RECENT_REQUESTS && timing.correlation > concurrency.correlation;
  }

  /** Takes a round. @returns whether slowing down does not help, or the receiver's capacity has fallen and must be learned anew */
  isOutdated({ ms, accepted, refused, startedAt }: Round, endedAt: number): boolean {
    const gapMs = ms / (accepted || 1), slow = this.#slowRounds;
    this.steadyShare *= STEADY_DECAY;
    this.#bestGapMs = Math.min(this.#bestGapMs, (endedAt - startedAt) / (accepted || 1));
    const share = refused / (accepted + refused), floodedMs = share > MOST ? this.#floodedGapMs : Infinity;
    if (gapMs < SLOW_FACTOR * Math.min(this.#bestGapMs, floodedMs)) slow.length = 0;
    else slow.push(share);
    return slow.length === SLOW_ROUNDS;
  }

  /** Keeps only the share that the slow rounds have shown. The refusals of an outage would hide the next limit. */
  reset(): void {
    const slow = this.#slowRounds;
    const share = slow.length < SLOW_ROUNDS ? 0 : slow.reduce((a, b) => a + b) / SLOW_ROUNDS;
    this.#usualShare = share > MOST ? share + SHARE_MARGIN * (1 - share) : share;
    this.#cusum = { workers: 0, rate: 0 };
    this.steadyShare = this.#refusals = 0;
    this.#trends = [new Sample(), new Sample()];
    this.#bestGapMs = this.#floodedGapMs = this.maxGapMs = Infinity;
    this.#slowRounds = [];
  }
}
