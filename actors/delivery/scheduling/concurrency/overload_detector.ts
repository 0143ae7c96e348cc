/**
 * Tells overload from a receiver that is simply slow or fails a share of its requests (F2). The difference is whether
 * our concurrency is the cause, so the detector runs an experiment. Pure.
 *
 *   normal ── a round is worse than the baseline ──▶ suspicious ── so is the next ──▶ probing, at half the load or less
 *
 * If the probe's round is better, the receiver was overloaded. Otherwise the receiver has changed by itself, and what
 * was measured becomes the baseline. A single bad round may be a pause of this process or a batch of bad events.
 */
import type { Round } from "./rounds.ts";
import { Sample } from "./sample.ts";

export type Symptom = "latency" | "errors";

export type Verdict =
  | { kind: "normal" | "not_overloaded" }
  | { kind: "suspicious"; symptom: Symptom }
  /** The next round must run at this load. */
  | { kind: "probe"; load: number }
  /** The receiver copes with this load. */
  | { kind: "overloaded"; load: number; symptom: Symptom };

/** Latency is high above this multiple of the baseline, plus what a busy process may add to it. */
const LATENCY_FACTOR = 2, LATENCY_SLACK_MS = 250;
const USUAL_LATENCY = 1.15;
/** At half the load, a queue at the receiver halves the latency. This is the midpoint between that and no effect. */
const IMPROVED_LATENCY = 0.75;
/** Standard deviations that raise a suspicion, and that confirm it. */
const SUSPECT_SIGMAS = 2.8, CONFIRM_SIGMAS = 2;
/** Standard deviations of evidence that has to stand without a confirmation. */
const CERTAIN_SIGMAS = 3.5;
/** A probe that fails a higher share than this is more likely a lucky round than the end of an overload. */
const HIGH_PROBE_SHARE = 1 / 3;
/** A higher share of failures needs a probe, because the receiver may have been overloaded from its first round on. */
const MAX_UNPROBED_SHARE = 0.5;
/** From this correlation on, the concurrency explains half of the variance of the latency. */
const QUEUE_CORRELATION = 0.7;
/** A queue at the receiver may use this part of the timeout. */
const MAX_QUEUE_PART = 1 / 3;

export class OverloadDetector {
  /** The receiver's latency has been seen to rise with our concurrency. */
  hasQueue = false;
  /** The baseline: how the receiver behaves without overload. */
  #latency = new Sample();
  #failures = new Sample();
  #isBaselineProbed = false;
  /** All rounds since the last probe. Beside other senders, one round is too short to show that failures rise with our load. */
  #recent = new Sample();
  /** A probe has shown that the receiver sheds load. */
  #sheds = false;
  /** Other instances may fill the room that a probe leaves. So it takes a second probe to rule out a known overload. */
  #isInDoubt = false;
  #suspect: Round | null = null;
  #probe: { before: Round; symptom: Symptom } | null = null;

  /** The share of failures that a probe has shown to be independent of our load. */
  get steadyFailureShare(): number {
    return this.#isBaselineProbed ? this.#failures.mean : 0;
  }

  /** What the running probe examines. */
  get probing(): Symptom | null {
    return this.#probe?.symptom ?? null;
  }

  /** Looks at a round that may be incomplete. A first burst shows a queue long before there is a baseline. */
  observe({ latency, failures: all, isParallel }: Round): void {
    if (isParallel) return;
    // While the concurrency falls, only the quick ones of the later attempts have ended, which also looks like a trend.
    if (latency.concurrency > all.concurrency + 1 / 2) return;
    this.hasQueue ||= latency.trend > SUSPECT_SIGMAS && latency.correlation > QUEUE_CORRELATION &&
      latency.elasticity > 1 / 2;
  }

  /**
   * The receiver has been seen to work on most open requests at once. Its slow responses then come from the events.
   * @returns whether that has ended a probe
   */
  ruleOutQueue(): boolean {
    const wasProbing = this.probing === "latency";
    this.hasQueue = false;
    if (wasProbing || this.#suspect?.failures.mean === 0) this.#suspect = this.#probe = null;
    return wasProbing;
  }

  /** Whether this latency is about that of the baseline. */
  isUsual(latencyMs: number): boolean {
    return latencyMs <= USUAL_LATENCY * this.#latency.mean;
  }

  /** @param round may be incomplete */
  allowsGrowth(round: Round, latencyMs: number, timeoutMs: number): boolean {
    return this.#probe === null && this.#suspect === null && !this.isSlow(latencyMs, timeoutMs) &&
      !this.#failsWithLoad(round);
  }

  isSlow(latencyMs: number, timeoutMs: number): boolean {
    return this.hasQueue && latencyMs > MAX_QUEUE_PART * timeoutMs ||
      this.#latency.size > 0 && latencyMs > LATENCY_FACTOR * this.#latency.mean + LATENCY_SLACK_MS;
  }

  /** @param isShared other instances may send to the receiver, too */
  judge(round: Round, timeoutMs: number, isShared: boolean): Verdict {
    this.#recent.merge(round.failures);
    if (this.#probe !== null) return this.#conclude(round, timeoutMs, isShared);
    const symptom = this.#symptomOf(round, timeoutMs), previous = this.#suspect;
    this.#suspect = null;
    if (symptom === null) {
      this.#learn(round);
      return { kind: "normal" };
    }
    if (previous === null) {
      this.#suspect = round;
      return { kind: "suspicious", symptom };
    }
    if (round.load === 1) return this.#accept(round); // no lower load can be tried
    round.failures.merge(previous.failures);
    this.#probe = { before: round, symptom };
    // A receiver that sheds load accepts as many requests as it has room for.
    const factor = symptom === "errors" ? Math.max(1 / 8, Math.min(1 / 2, 1 - round.failures.mean)) : 1 / 2;
    return { kind: "probe", load: round.load * factor };
  }

  /** Abandons the suspicion or the probe, and keeps the baseline. */
  reset(): void {
    this.#suspect = this.#probe = null;
    this.#recent = new Sample();
  }

  #symptomOf(round: Round, timeoutMs: number): Symptom | null {
    const { mean, standardError } = round.latency;
    // High latency does no harm while nothing waits, unless it grows with the load and nears the timeout.
    const nearsTimeout = this.hasQueue && mean > MAX_QUEUE_PART * timeoutMs;
    const matters = !round.isParallel && (round.saturated || nearsTimeout);
    if (matters && this.isSlow(mean - standardError, timeoutMs)) return "latency";
    if (round.failures.mean === 1) return null; // an outage, whose end a probe would take for its own success
    const failsMost = ({ mean, standardError }: Sample): boolean =>
      mean - SUSPECT_SIGMAS * standardError > MAX_UNPROBED_SHARE;
    const isUnexplained = this.steadyFailureShare < MAX_UNPROBED_SHARE / 2 &&
      [round.failures, this.#failures].some(failsMost);
    return isUnexplained || this.#recent.trend > CERTAIN_SIGMAS || this.#failsWithLoad(round)
      ? "errors"
      : null;
  }

  #failsWithLoad({ failures }: Round): boolean {
    return failures.trend > SUSPECT_SIGMAS || failures.excessOver(this.#failures) > SUSPECT_SIGMAS;
  }

  /** A worse round at a higher concurrency stays out of the baseline, which would otherwise drift along with an overload. */
  #learn({ latency, failures, saturated, isParallel }: Round): void {
    const usual = this.#latency;
    const isWorse = usual.size > 0 && latency.mean > usual.mean && latency.concurrency > usual.concurrency;
    if (isParallel || !isWorse) usual.merge(latency);
    if (!saturated || failures.excessOver(this.#failures) < 1) this.#failures.merge(failures);
  }

  #conclude(probe: Round, timeoutMs: number, isShared: boolean): Verdict {
    const { before, symptom } = this.#probe!;
    // The trend of `#recent` confirms nothing, because errors may have begun together with a burst of events.
    const hasTrend = probe.failures.mean < before.failures.mean &&
      [before.failures, probe.failures].some(({ trend }) => trend > CERTAIN_SIGMAS);
    const sigmas = probe.failures.mean > HIGH_PROBE_SHARE ? CERTAIN_SIGMAS : CONFIRM_SIGMAS;
    this.reset();
    const hasImproved = symptom === "latency"
      ? probe.latency.size > 0 && probe.latency.mean < IMPROVED_LATENCY * before.latency.mean &&
        !probe.isParallel
      : hasTrend || before.failures.excessOver(probe.failures) > sigmas;
    const isKnown = symptom === "latency" ? this.hasQueue : this.#sheds;
    this.#isInDoubt = !this.#isInDoubt && !hasImproved && isShared && isKnown;
    if (this.#isInDoubt) return { kind: "overloaded", load: probe.load, symptom };
    if (!hasImproved) {
      probe.failures.merge(before.failures);
      return this.#accept(probe);
    }
    this.#isBaselineProbed = false;
    if (symptom === "errors") {
      this.#sheds = true;
      if (probe.failures.mean < this.#failures.mean || this.#failures.size === 0) {
        this.#failures = probe.failures;
      }
      // The probe's failures are a steady share, unless they too came with the load.
      const steadyShare = hasTrend ? 0 : probe.failures.mean;
      return {
        kind: "overloaded",
        load: before.load * (1 - before.failures.mean) / (1 - steadyShare),
        symptom,
      };
    }
    this.hasQueue = true;
    if (this.isSlow(probe.latency.mean, timeoutMs)) this.#suspect = probe;
    return { kind: "overloaded", load: probe.load, symptom };
  }

  #accept({ latency, failures }: Round): Verdict {
    this.#latency = new Sample().merge(latency);
    this.#failures = failures;
    this.#isBaselineProbed = true;
    this.hasQueue = this.#sheds = false;
    return { kind: "not_overloaded" };
  }
}
