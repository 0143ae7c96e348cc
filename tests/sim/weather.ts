/**
 * The faults of the store, drawn from a seed. Each seed has its own mix, so that rare faults meet (swarm
 * testing).
 */
import type { Rng } from "./rng.ts";
import type { Config } from "./script.ts";
import type { Tally } from "./tally.ts";

export type StoreFault =
  /** Answers `{ ok: false }` though every check holds. */
  | "conflict"
  /** Throws; nothing was written. */
  | "throw_before"
  /** Written, then throws. The caller cannot know. */
  | "throw_after"
  /** Throws, and is written a while later. */
  | "throw_late"
  /** A read that throws. */
  | "read_throws"
  | "slow"
  /** The isolate dies. Its commit is not written (before) or written (after). */
  | "crash_before"
  | "crash_after"
  | RemoteFault;

/** What only a store behind a network does. Its client sends a call again when the answer was lost. */
export type RemoteFault =
  /** Written, and then sent again. The second copy's answer is all that the caller sees. */
  | "sent_again"
  /** Sent again while the first copy is held up on its way. That one arrives later. */
  | "overtaken"
  /** No answer ever comes. A commit may have been written. */
  | "unanswered"
  | Unreachable;

/** A call does not reach the store. It gets no response, or its connection ends at once. */
export type Unreachable = "blackholed" | "disconnected";

export type BellFault = "bell_dropped" | "bell_repeated";

type RandomFault = Exclude<StoreFault, Unreachable>;

const RATES: Record<RandomFault, number> = {
  conflict: 0.08,
  throw_before: 0.05,
  throw_after: 0.05,
  throw_late: 0.03,
  read_throws: 0.02,
  slow: 0.04,
  crash_before: 0.004,
  crash_after: 0.004,
  sent_again: 0.06,
  overtaken: 0.03,
  unanswered: 0.01,
};
const REMOTE: readonly StoreFault[] = ["sent_again", "overtaken", "unanswered"];
/** PostgreSQL's driver never sends a commit twice. */
const RESENT: readonly StoreFault[] = ["sent_again", "overtaken"];

export class Weather {
  calm = false;
  /** Until when every operation throws, monotonic ms. */
  outageUntil = -1;
  /** Until when no call reaches the store, monotonic ms. */
  unreachable: { until: number; how: Unreachable } = { until: -1, how: "disconnected" };
  #rates: Record<RandomFault, number>;
  #bells: Record<BellFault, number>;

  constructor(readonly rng: Rng, readonly tally: Tally, { severity, remote, postgres }: Config) {
    const rates = { ...RATES };
    for (const kind of Object.keys(rates) as RandomFault[]) {
      const happens = rng.chance(0.5) && (remote || !REMOTE.includes(kind)) &&
        !(postgres && RESENT.includes(kind));
      rates[kind] = happens ? rates[kind] * severity : 0;
    }
    this.#rates = rates;
    this.#bells = { bell_dropped: rng.chance(0.5) ? 0.3 : 0, bell_repeated: rng.chance(0.5) ? 0.2 : 0 };
  }

  commit(hasChecks: boolean, mono: number): StoreFault | null {
    if (mono < this.unreachable.until) return this.#hit(this.unreachable.how);
    if (this.calm) return null;
    if (mono < this.outageUntil) return this.#hit(this.rng.chance(0.2) ? "throw_after" : "throw_before");
    let at = this.rng.unit();
    for (const kind of COMMIT_FAULTS) {
      if ((at -= this.#rates[kind]) >= 0) continue;
      return kind === "conflict" && !hasChecks ? null : this.#hit(kind);
    }
    return null;
  }

  read(mono: number): "read_throws" | "slow" | "unanswered" | Unreachable | null {
    if (mono < this.unreachable.until) return this.#hit(this.unreachable.how);
    if (this.calm) return null;
    if (mono < this.outageUntil || this.rng.chance(this.#rates.read_throws)) return this.#hit("read_throws");
    if (this.rng.chance(this.#rates.unanswered)) return this.#hit("unanswered");
    return this.rng.chance(this.#rates.slow) ? this.#hit("slow") : null;
  }

  bell(): BellFault | null {
    if (this.calm) return null;
    const at = this.rng.unit();
    if (at < this.#bells.bell_dropped) return this.#hit("bell_dropped");
    return at < this.#bells.bell_dropped + this.#bells.bell_repeated ? this.#hit("bell_repeated") : null;
  }

  #hit<K extends StoreFault | BellFault>(kind: K): K {
    this.tally.count(kind);
    return kind;
  }
}

const COMMIT_FAULTS = [
  "conflict",
  "throw_before",
  "throw_after",
  "throw_late",
  "slow",
  "crash_before",
  "crash_after",
  "sent_again",
  "overtaken",
  "unanswered",
] as const;
