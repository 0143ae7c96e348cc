/**
 * The receiving end of the concurrency probe. It holds a request until its token's time, or until this instance's own
 * probe releases it. Behind a load balancer the probe may run on another instance, and then only the time ends it.
 */
import { ApiError, invalidRequest, invariant } from "../../../lib/errors.ts";
import { DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { MAX_PROBE_HOLD_MS, PROBE_HANGING_REQUESTS, type ProbeToken } from "./token.ts";

/** By one instance, which may also receive the probes of others. */
export const MAX_PROBES_HELD = 4 * PROBE_HANGING_REQUESTS;
export const RECEIVER_PATH = "/doctor/receiver";

/** When a request was open at the receiver, Unix ms. */
export interface Receipt {
  opened_at: number;
  closed_at: number;
}

/** A request that was queued on its way must still get its receipt, which shows that it came late. */
const TOKEN_GRACE_MS = 30 * SECOND_MS;
invariant(
  MAX_PROBE_HOLD_MS < DEADLINE_MS && DEADLINE_MS < TOKEN_GRACE_MS,
  "a probe request gets its receipt",
);

export class ProbeReceiver {
  readonly #held = new Set<{ run: string; release(): void }>();

  constructor(readonly d: Pick<Ports, "now" | "timers">) {}

  /** @param token one that was verified @throws ApiError 400 when it has expired, 429 when too many are held */
  async receive({ kind, until, run }: ProbeToken): Promise<Receipt> {
    const { now, timers } = this.d, opened_at = now();
    if (opened_at > until + TOKEN_GRACE_MS) {
      throw invalidRequest(
        [{ path: "token", message: "has expired" }],
        "Run pylota-webhooks doctor --api again.",
      );
    }
    if (kind === "quick" || opened_at >= until) return { opened_at, closed_at: opened_at };
    if (this.#held.size >= MAX_PROBES_HELD) {
      throw new ApiError(
        "rate_limited",
        "Cannot hold the request: too many concurrency probes are running.",
        "Run pylota-webhooks doctor --api again in a few seconds.",
        undefined,
        { "retry-after": String(MAX_PROBE_HOLD_MS / SECOND_MS) },
      );
    }
    const { promise: released, resolve: release } = Promise.withResolvers<void>(), held = { run, release };
    this.#held.add(held);
    await inTime(released, Math.min(until - opened_at, MAX_PROBE_HOLD_MS), undefined, timers);
    this.#held.delete(held);
    return { opened_at, closed_at: now() };
  }

  /** How many requests of a probe this instance holds. */
  countOf(run: string): number {
    return [...this.#held].filter((held) => held.run === run).length;
  }

  release(run: string): void {
    for (const held of this.#held) if (held.run === run) held.release();
  }
}
