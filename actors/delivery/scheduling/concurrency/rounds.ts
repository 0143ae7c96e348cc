/**
 * Groups an endpoint's attempts into rounds, in the order in which they start. In the order in which they end, quick
 * errors would come first and timeouts last, and a steady share of either would look like a change. Times are monotonic ms.
 */
import type { Outcome } from "./outcome.ts";
import { Sample } from "./sample.ts";

/** A round has at least so many attempts, unless it takes longer than `LONG_ROUND_MS` to collect them. */
export const ROUND_SIZE = 32;
const LONG_ROUND_MS = 4_000, LONG_ROUND_SIZE = 12;
/** A round waits this many usual response times for its last attempts, plus the slack. */
const WAIT_FACTOR = 3, WAIT_SLACK_MS = 250;

/** An attempt in flight. */
export interface Permit {
  /** Numbers the endpoint's attempts. */
  sequence: number;
  startedAt: number;
  /** The load (`load.ts`) and the open requests at its start, itself included. */
  load: number;
  open: number;
  /** The same with the stragglers, and without the requests that have turned out to be refused. Those have had no worker. */
  inFlight: number;
  /** The endpoint's successes before its start. */
  successes: number;
  /** Null while the circuit breaker is open. */
  round: Round | null;
}

export class Round {
  /** 1 for each attempt that has failed, and 0 for each other one. */
  readonly failures = new Sample();
  /** The response times of the successes. */
  readonly latency = new Sample();
  readonly pending = new Set<Permit>();
  /** The mean load at which its attempts started. */
  load = 0;
  /** Deliveries waited for the concurrency limit during this round. */
  saturated = false;
  /** A quick response has overtaken most attempts in flight, so no queue explains the slow ones. */
  isParallel = false;
  /** When its last attempt started. Null: the round still takes attempts. */
  closedAt: number | null = null;

  constructor(readonly startedAt: number) {}

  ended(permit: Permit, outcome: Outcome, ms: number): void {
    if (!this.pending.delete(permit)) return;
    if (outcome === "succeeded") this.latency.add(permit.open, ms);
    else if (outcome === "failed" || outcome === "timed_out") this.failures.raise(permit.open, 1);
  }
}

export class Rounds {
  #rounds: Round[] = [];

  /** Adds an attempt to the newest round. */
  add(permit: Permit): Round {
    const at = permit.startedAt;
    let round = this.#rounds.at(-1);
    if (round?.closedAt !== null) this.#rounds.push(round = new Round(at));
    round.pending.add(permit);
    round.failures.add(permit.open, 0);
    round.load += (permit.load - round.load) / round.failures.size;
    const least = at - round.startedAt >= LONG_ROUND_MS ? LONG_ROUND_SIZE : ROUND_SIZE;
    if (round.failures.size >= Math.max(least, round.load)) round.closedAt = at;
    return round;
  }

  /**
   * Removes the oldest round if its attempts have ended or are overdue.
   * @param mayHang the overdue attempts count as failed. Otherwise they are taken for slow events.
   */
  takeComplete(at: number, latencyMs: number, mayHang: boolean): Round | null {
    const [round] = this.#rounds;
    if (round === undefined || round.closedAt === null) return null;
    const waitMs = WAIT_FACTOR * Math.max(latencyMs, round.latency.mean) + WAIT_SLACK_MS;
    if (round.pending.size > 0 && (round.latency.size === 0 || at - round.closedAt < waitMs)) return null;
    for (const permit of round.pending) round.ended(permit, mayHang ? "timed_out" : "unrelated", waitMs);
    return this.#rounds.shift()!;
  }

  /** Forgets the incomplete rounds, which were started under another limit. */
  discard(): void {
    this.#rounds = [];
  }
}
