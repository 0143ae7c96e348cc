/**
 * The adaptive concurrency limit of one endpoint. It grows while deliveries wait for it, and shrinks only for overload
 * (`overload_detector.ts`, `timeout_run.ts`, `worker_count.ts`), for a `Retry-After`, or while the receiver is down (`circuit_breaker.ts`). Keeps F2.
 *
 * Slow start triples the limit with each round trip. After an overload the limit grows by a small step a round, and the
 * step doubles with each normal round. Pure: the caller passes the time, as monotonic ms.
 */
import { CircuitBreaker } from "./circuit_breaker.ts";
import { Load } from "./load.ts";
import type { Outcome } from "./outcome.ts";
import { OverloadDetector, type Symptom } from "./overload_detector.ts";
import { type Permit, type Round, ROUND_SIZE, Rounds } from "./rounds.ts";
import { TimeoutRun } from "./timeout_run.ts";
import { WorkerCount } from "./worker_count.ts";

export const INITIAL_LIMIT = 16;
/** The growth in one round trip, and the same while requests already queue at the receiver. */
const SLOW_START_FACTOR = 3, QUEUEING_FACTOR = 1.25;
/**
 * This many attempts for each ms of latency give 15,000 responses a second, which is all that one process can handle. More
 * would only cost connections. The fastest receivers wait for this process, and may have the second number.
 */
const USEFUL_PER_MS = 15, USEFUL_AT_LEAST = 64;
/** Each overload by errors costs attempts, so each further one divides the first step by four, down to this. */
const MIN_STEP = 1 / 64;
/** A round's mean load includes its ramp, so a receiver with two workers may seem to have 1.97. */
const LOAD_SLACK = 0.2;
/** Where latency rises with the load, the limit keeps it within this part of the timeout. */
const TIMEOUT_PART = 0.45;
/** After a longer outage, the limit from before it is no longer trusted. */
const BRIEF_OUTAGE_MS = 2_000;
/** An outage with timeouts may have been a queue that `INITIAL_LIMIT` overflows, so slow start then begins here. */
const LIMIT_AFTER_TIMEOUTS = 2;

/** A response within this part of the usual time has not waited in a queue. It proves spare workers if it overtook this part of the limit. */
const QUICK_PART = 1 / 4, OVERTAKEN_PART = 0.55, TOGETHER_PART = 1 / 16;

export interface Completion {
  outcome: Outcome;
  ms: number;
  timeoutMs: number;
  /** Whether deliveries wait in the lane, or for it. */
  hasBacklog: boolean;
  /** Whether other instances run on the store. */
  isShared: boolean;
  /** Whether the request was refused. The adaptive rate pauses for a run of those, so the breaker does not. */
  isRefused?: boolean;
}

export class ConcurrencyLimit {
  readonly breaker = new CircuitBreaker();
  readonly #detector = new OverloadDetector();
  readonly #rounds = new Rounds();
  readonly #load = new Load();
  readonly #timeouts = new TimeoutRun(this.breaker);
  readonly #workers = new WorkerCount();
  #limit: number;
  #limitBeforeProbe = 0;
  /** The growth in one round. It is infinite in slow start. */
  #step = Infinity;
  /** After a `Retry-After`, the limit doubles with each round trip up to this value. */
  #resumeAt = 0;
  #overload: { symptom: Symptom; limit: number; firstStep: number; times: number } | null = null;
  /** The smoothed response time of successes, and its lowest value. */
  #latencyMs = 0;
  #lowestLatencyMs = Infinity;
  /** When a very slow or overdue attempt last succeeded, unless one has timed out since. */
  #slowSuccessAt = -Infinity;
  #together = { since: -Infinity, count: 0 };
  #attempts = 0;
  #successes = 0;

  constructor(readonly max: number) {
    this.#limit = Math.min(INITIAL_LIMIT, max);
  }

  get inFlight(): number {
    return this.#load.open + this.#load.stragglers;
  }

  /** How many attempts may be in flight. */
  get limit(): number {
    if (this.breaker.isOpen) return 1;
    return Math.min(this.max, this.#workers.limit, Math.floor(this.#limit) + this.#load.stragglers);
  }

  /** The sign of overload that keeps the limit down, if any. */
  get symptom(): Symptom | null {
    if (this.#workers.isKnown) return "errors";
    return this.#detector.probing ?? this.#overload?.symptom ?? (this.#detector.hasQueue ? "latency" : null);
  }

  /**
   * Whether the overload has returned. One probe can mistake the end of an outage, or of slow events, for its own effect.
   * The return of errors is not probed, and may be one more run of bad events, so it has to repeat.
   */
  get isSymptomConfirmed(): boolean {
    const times = this.#overload?.symptom === this.symptom ? this.#overload.times : 0;
    return this.#workers.isCertain || times > (this.symptom === "errors" ? 2 : 1);
  }

  get knowsWorkers(): boolean {
    return this.#workers.isKnown;
  }

  /** False at a limit that already gives more responses than this process can handle. */
  get canGrow(): boolean {
    return this.#limit < this.#usefulLimit;
  }

  get #usefulLimit(): number {
    return Math.max(USEFUL_AT_LEAST, USEFUL_PER_MS * this.#lowestLatencyMs, 2 * this.#latencyMs);
  }

  /** How long no attempt may start, although fewer than the limit are in flight. */
  waitMs(at: number): number {
    if (this.breaker.isOpen) return Math.max(0, this.breaker.pausedUntil - at);
    return this.#load.at(at) >= Math.floor(this.#limit) ? (this.#load.fallsAt ?? at) - at : 0;
  }

  acquire(at: number): Permit {
    const permit: Permit = {
      sequence: ++this.#attempts,
      startedAt: at,
      load: this.#load.at(at) + 1,
      open: this.#load.open + 1,
      inFlight: this.inFlight + 1,
      successes: this.#successes,
      round: null,
    };
    this.#load.started(permit);
    if (!this.breaker.isOpen) permit.round = this.#rounds.add(permit);
    return permit;
  }

  /** Whether a failure of this attempt is one of a large burst's scattered failures, and so no sign of an outage. */
  isScattered({ sequence }: Permit): boolean {
    return this.#limit > INITIAL_LIMIT && this.breaker.isScattered(sequence, this.inFlight);
  }

  /** Takes a refusal. @returns whether the receiver only lacks workers, so that this limit answers for it */
  refused(permit: Permit): boolean {
    this.#load.refused(permit);
    if (!this.#workers.refused(permit)) return false;
    // If the count turns out to be wrong, the limit grows from there instead of flooding the receiver.
    this.#limit = Math.min(this.#limit, this.#workers.limit + 1);
    return true;
  }

  /** @param completion null if the attempt says nothing about the receiver */
  release(at: number, permit: Permit, completion: Completion | null): void {
    const { round } = permit, load = this.#load.at(at);
    const wasOverdue = round !== null && !round.pending.has(permit);
    this.#load.ended(permit);
    round?.ended(permit, completion?.outcome ?? "unrelated", completion?.ms ?? 0);
    if (completion === null) return;
    const { outcome, ms, hasBacklog } = completion;
    if (outcome === "succeeded") this.#countWorkers(at, permit, completion);
    if (outcome === "timed_out") this.#slowSuccessAt = -Infinity;
    // The rounds have counted the overdue attempts as failed, and they were only slow.
    if (outcome === "succeeded" && wasOverdue && this.#mayHang(at, completion)) this.#abandonRounds();
    if (outcome === "succeeded" && (wasOverdue || ms > completion.timeoutMs / 4)) this.#slowSuccessAt = at;
    if (outcome === "succeeded") this.#succeeded(at, permit, ms);
    else if (outcome !== "unrelated" && !completion.isRefused) {
      this.breaker.failed(at, permit.sequence, this.inFlight);
    }
    if (outcome === "timed_out") this.#timedOut(at, permit, completion);
    if (round === null || this.breaker.isOpen) return;
    if (outcome === "failed" && ms < this.#latencyMs) this.#load.failed(permit, this.#latencyMs);
    round.saturated ||= hasBacklog && load >= Math.floor(this.#limit);
    this.#detector.observe(round);
    const mayHang = this.#mayHang(at, completion);
    for (let complete; (complete = this.#rounds.takeComplete(at, this.#latencyMs, mayHang));) {
      this.#judge(complete, completion);
    }
    if (outcome === "succeeded") this.#avoidTimeouts(permit, completion);
    // The limit stays ahead of the use, so that a burst does not wait for it.
    const isNeeded = hasBacklog || 2 * Math.max(load, permit.load) > this.#limit;
    const hadRoom = outcome !== "failed" && outcome !== "timed_out" && !completion.isRefused;
    if (isNeeded && hadRoom) this.#grow(round, permit, completion);
  }

  /** The receiver has asked for a pause. One attempt follows it, and then slow start up to half of the previous limit. */
  restart(): void {
    this.#abandonRounds();
    this.#resumeAt = Math.max(2, this.#limit < 2 ? Math.min(this.#resumeAt, INITIAL_LIMIT) : this.#limit / 2);
    this.#limit = 1;
    this.#step = 4;
    this.breaker.close();
  }

  #mayHang(at: number, { timeoutMs }: Completion): boolean {
    return at - this.#slowSuccessAt > 2 * timeoutMs;
  }

  #succeeded(at: number, permit: Permit, ms: number): void {
    if (this.breaker.isOpen) this.#abandonRounds(); // their failures were the outage's
    if (permit.startedAt - (this.breaker.openedAt ?? at) > BRIEF_OUTAGE_MS) {
      this.#limit = Math.min(this.#limit, this.#timeouts.length > 0 ? LIMIT_AFTER_TIMEOUTS : INITIAL_LIMIT);
      if (this.#timeouts.length > 0) this.#step = Infinity;
    }
    this.#timeouts.succeeded(ms);
    this.#workers.succeeded(permit);
    this.breaker.succeeded(permit.sequence);
    this.#latencyMs += (ms - this.#latencyMs) / Math.min(8, ++this.#successes);
    this.#lowestLatencyMs = Math.min(this.#lowestLatencyMs, this.#latencyMs);
    this.#load.succeeded(permit, this.#latencyMs);
  }

  /**
   * A queue serves in order. So a quick response shows that the receiver works on all older requests at once, unless it is slow enough
   * to have jumped an unfair queue. Slow responses show the same if they end at about the same time.
   */
  #countWorkers(at: number, permit: Permit, { ms, hasBacklog }: Completion): void {
    if (at - this.#together.since > TOGETHER_PART * this.#latencyMs) this.#together = { since: at, count: 0 };
    const overtaken = ms < QUICK_PART * this.#latencyMs ? this.#load.olderThan(permit) + 1 : 0;
    const together = QUICK_PART * ms > this.#lowestLatencyMs ? ++this.#together.count : 0;
    const served = overtaken > 0 && overtaken * ms <= this.#latencyMs ? overtaken : together;
    if (served < Math.max(2, OVERTAKEN_PART * this.#limit) || this.#overload?.symptom === "errors") return;
    if (permit.round !== null) permit.round.isParallel = true;
    if (this.#detector.ruleOutQueue()) this.#restoreLimit();
    this.#overload = null;
    if (!hasBacklog || this.#detector.probing !== null) return;
    this.#limit = Math.max(this.#limit, Math.min(this.max, served * (served < 8 ? 2 : SLOW_START_FACTOR)));
  }

  /** The successes during a timeout are what the receiver's queue can hold (Little's law). Without any, it may just hang. */
  #timedOut(at: number, permit: Permit, { timeoutMs }: Completion): void {
    const served = this.#successes - permit.successes;
    if (!this.#timeouts.timedOut(at, permit, timeoutMs, this.#detector.hasQueue) || served === 0) return;
    this.#abandonRounds();
    this.#overloaded("latency", TIMEOUT_PART * served);
  }

  /** A queue at the receiver can reach the timeout sooner than two rounds and a probe can show it. */
  #avoidTimeouts({ load }: Permit, { ms, timeoutMs }: Completion): void {
    const latencyMs = Math.min(ms, this.#latencyMs), detector = this.#detector;
    if (!detector.hasQueue || detector.probing !== null || !detector.isSlow(latencyMs, timeoutMs)) return;
    this.#limit = Math.min(this.#limit, Math.ceil(load * Math.max(1, TIMEOUT_PART * timeoutMs / latencyMs)));
  }

  #grow(round: Round, { load }: Permit, { ms, timeoutMs }: Completion): void {
    const isResuming = this.#limit < this.#resumeAt;
    if (this.#successes === 0) return;
    if (!isResuming && !this.#detector.allowsGrowth(round, this.#latencyMs, timeoutMs)) return;
    const factor = this.#safeFactor(load, Math.max(1, ms, this.#latencyMs), timeoutMs);
    const ceiling = Math.min(
      this.max,
      Math.ceil(load * Math.min(SLOW_START_FACTOR, factor)),
      this.#usefulLimit,
      this.#workers.limit + 1,
    );
    const step = isResuming ? 1 : Math.min(SLOW_START_FACTOR, this.#step / Math.max(ROUND_SIZE, this.#limit));
    const successShare = Math.max(0.05, 1 - this.#detector.steadyFailureShare);
    this.#limit = Math.max(this.#limit, Math.min(ceiling, this.#limit + step / successShare));
  }

  /** By how much a load may be multiplied. At worst the latency is multiplied too, and must then stay below the timeout. */
  #safeFactor(load: number, latencyMs: number, timeoutMs: number): number {
    if (this.#detector.hasQueue) {
      const isQueueing = latencyMs > 2 * this.#lowestLatencyMs;
      return Math.min(isQueueing ? QUEUEING_FACTOR : Infinity, TIMEOUT_PART * timeoutMs / latencyMs);
    }
    const hasManyWorkers = load > 1.5 * INITIAL_LIMIT && this.#detector.isUsual(latencyMs);
    return Math.max(hasManyWorkers ? 2 : 1, Math.sqrt(timeoutMs / latencyMs));
  }

  #judge(round: Round, { timeoutMs, isShared }: Completion): void {
    const verdict = this.#detector.judge(round, timeoutMs, isShared);
    switch (verdict.kind) {
      case "normal":
        this.#step *= 2;
        if (this.#overload !== null && round.load > 3 * this.#overload.limit) this.#overload = null;
        return;
      case "suspicious": {
        // The errors have returned above a limit that a probe has found safe. That needs no second probe.
        const known = this.#overload;
        if (verdict.symptom !== "errors" || known?.symptom !== "errors" || round.load <= known.limit) return;
        this.#abandonRounds();
        return this.#overloaded(
          "errors",
          Math.max(known.limit, Math.floor(round.load * (1 - round.failures.mean) + LOAD_SLACK)),
        );
      }
      case "probe":
        this.#limitBeforeProbe = this.#limit;
        this.#limit = Math.max(1, Math.min(this.#limit, verdict.load));
        return this.#rounds.discard();
      case "overloaded":
        this.#restoreLimit();
        return this.#overloaded(verdict.symptom, verdict.load);
      case "not_overloaded":
        this.#restoreLimit();
        this.#step = Infinity;
        this.#overload = null;
    }
  }

  #overloaded(symptom: Symptom, load: number): void {
    const limit = this.#limit = Math.max(1, Math.min(this.#limit, Math.round(load)));
    const repeated = symptom === "errors" && this.#overload?.symptom === symptom ? this.#overload : null;
    this.#step = repeated ? Math.max(MIN_STEP, repeated.firstStep / 4) : Math.max(1, limit / 8);
    const times = this.#overload?.symptom === symptom ? this.#overload.times + 1 : 1;
    this.#overload = { symptom, limit, firstStep: this.#step, times };
    this.#resumeAt = 0;
  }

  #restoreLimit(): void {
    this.#limit = Math.max(this.#limit, this.#limitBeforeProbe);
    this.#limitBeforeProbe = 0;
  }

  #abandonRounds(): void {
    this.#restoreLimit();
    this.#rounds.discard();
    this.#detector.reset();
  }
}
