/** One capacity of a generated receiver, with its penalty: workers, a token bucket or a window. Times are virtual ms. */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Behaviour, Failure } from "./behaviour.ts";
import type { Model } from "./model.ts";

export class Limiter {
  /** Requests that wait for capacity, oldest first. */
  readonly queue: (() => void)[] = [];
  /** The blocks and bans that have begun. */
  blocks = 0;
  #blockedUntil = -Infinity;
  /** When the busy workers will be free, or when the requests in a sliding window leave it. */
  #busyUntil: number[] = [];
  #tokens = Infinity;
  #filledAt = 0;
  #refusedAt: number[] = [];

  /** @param phaseMs shifts the windows against the start of the traffic */
  constructor(
    readonly behaviour: Pick<Behaviour, "capacity" | "penalty">,
    readonly change: Model["change"],
    readonly phaseMs: number,
  ) {}

  /** What every request gets during a ban. Null: there is none. */
  banFailure(at: number): Failure | null {
    const { penalty } = this.behaviour;
    return penalty?.kind === "ban" && at < this.#blockedUntil ? penalty.failure : null;
  }

  /** How long until a request is accepted, unless the capacity changes first. */
  waitMs(at: number): number {
    return Math.max(this.#capacityWaitMs(at), this.#blockedUntil - at);
  }

  /** Call it after `waitMs` has returned 0. @param until when the handler will be done */
  take(at: number, until: number): void {
    const { capacity } = this.behaviour;
    this.#tokens--;
    if (capacity.kind === "workers") this.#busyUntil.push(until);
    if (capacity.kind === "sliding") this.#busyUntil.push(at + capacity.windowMs);
  }

  /** Applies the penalty for a request that `waitMs` has turned away. */
  refuse(at: number): void {
    const { capacity, penalty } = this.behaviour, isBlocked = at < this.#blockedUntil;
    if (penalty === null) return;
    if (penalty.kind === "counts") {
      this.take(at, at);
      if (capacity.kind === "bucket") this.#tokens = Math.max(-capacity.burst, this.#tokens);
      return;
    }
    if (penalty.kind === "ban") {
      this.#refusedAt = [...this.#refusedAt.filter((then) => then > at - penalty.ms), at];
      if (this.#refusedAt.length < penalty.after) return;
    }
    if (!isBlocked) this.blocks++;
    if (!isBlocked || penalty.kind === "renewing_block") this.#blockedUntil = at + penalty.ms;
  }

  #capacityWaitMs(at: number): number {
    const { behaviour: { capacity }, change } = this;
    const factor = change !== null && at >= change.at ? change.factor : 1, sinceMs = at - this.#filledAt;
    this.#filledAt = at;
    switch (capacity.kind) {
      case "none":
        return 0;
      case "workers":
      case "sliding": {
        const room = Math.ceil(factor * (capacity.kind === "workers" ? capacity.workers : capacity.limit));
        const busy = this.#busyUntil = this.#busyUntil.filter((until) => until > at).sort((a, b) => a - b);
        return (busy[busy.length - room] ?? at) - at;
      }
      case "bucket": {
        const perMs = capacity.perSecond * factor / SECOND_MS;
        this.#tokens = Math.min(capacity.burst, this.#tokens + sinceMs * perMs);
        return Math.max(0, Math.ceil((1 - this.#tokens) / perMs - 1e-6));
      }
      case "window": {
        const intoMs = (at + this.phaseMs) % capacity.windowMs, limit = Math.ceil(capacity.limit * factor);
        this.#tokens = sinceMs > intoMs ? limit : Math.min(limit, this.#tokens);
        return this.#tokens >= 1 ? 0 : capacity.windowMs - intoMs;
      }
    }
  }
}
