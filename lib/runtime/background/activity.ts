/**
 * An activity is one named kind of work, such as "retention". It tracks its operations in progress, and so can tell
 * whether it is busy, when it last made progress, and whether it is stuck (V1).
 */
import { MINUTE_MS } from "../../limits.ts";

const DEFAULT_STUCK_AFTER_MS = 2 * MINUTE_MS;

export interface ActivityOptions {
  /** The activity is stuck when an operation makes no progress for this long, or all operations fail for this long. */
  stuckAfterMs?: number;
  /** A stop does not wait for these operations, and a task's failures after the stop are not reported. */
  detached?: boolean;
  /** Whether work is about to begin. The activity then counts as busy, so a platform keeps the instance running. */
  expectsWork?(): boolean;
}

export interface ActivityDeps {
  /** Monotonic ms. */
  clock(): number;
  /** Called when an operation has ended or begins to wait. */
  changed(): void;
}

export interface ActivityStatus {
  name: string;
  /** `waiting`: every operation waits for a timer or for another system. */
  state: "idle" | "running" | "waiting";
  /** Null: the activity has made no progress since the start. */
  sinceProgressMs: number | null;
  /** How long the activity has been without progress. Null: it is not stuck. */
  stuckMs: number | null;
}

/** One piece of work in progress. Whoever begins it must end it. */
export interface Operation {
  /** Reports that a step is done. */
  progress(): void;
  /** Awaits a timer or another system. `idle()` does not wait for the operation meanwhile. Waiting is not progress. */
  waitFor<T>(promise: Promise<T>): Promise<T>;
  end(result?: "succeeded" | "failed"): void;
}

export class Activity {
  readonly #open = new Set<{ progressAt: number; waits: number }>();
  #progressAt: number | null = null;
  /** The first and the latest failure since an operation last succeeded. */
  #failures: { first: number; latest: number } | null = null;

  constructor(readonly name: string, readonly options: ActivityOptions, readonly d: ActivityDeps) {}

  begin(): Operation {
    const entry = { progressAt: this.d.clock(), waits: 0 };
    this.#open.add(entry);
    return {
      progress: () => void (this.#progressAt = entry.progressAt = this.d.clock()),
      waitFor: (promise) => {
        entry.waits++;
        this.d.changed();
        return promise.finally(() => entry.waits--);
      },
      end: (result = "succeeded") => {
        if (this.#open.delete(entry)) this.#ended(result);
      },
    };
  }

  /** Tracks `work` as one operation, and returns it unchanged. */
  track<T>(work: Promise<T>): Promise<T> {
    const operation = this.begin();
    work.then(() => operation.end(), () => operation.end("failed"));
    return work;
  }

  get state(): ActivityStatus["state"] {
    if (this.#open.size === 0) return "idle";
    return this.#open.values().some(({ waits }) => waits === 0) ? "running" : "waiting";
  }

  status(): ActivityStatus {
    const now = this.d.clock(), failures = this.#recentFailures(now);
    let stalledMs = failures === null ? 0 : failures.latest - failures.first;
    for (const { progressAt } of this.#open) stalledMs = Math.max(stalledMs, now - progressAt);
    return {
      name: this.name,
      state: this.state,
      sinceProgressMs: this.#progressAt === null ? null : Math.round(now - this.#progressAt),
      stuckMs: stalledMs >= this.#stuckAfterMs ? Math.round(stalledMs) : null,
    };
  }

  get #stuckAfterMs(): number {
    return this.options.stuckAfterMs ?? DEFAULT_STUCK_AFTER_MS;
  }

  /** Failures expire, because work that is not needed again has no success to clear them. */
  #recentFailures(now: number): { first: number; latest: number } | null {
    return this.#failures !== null && now - this.#failures.latest < this.#stuckAfterMs
      ? this.#failures
      : null;
  }

  #ended(result: "succeeded" | "failed"): void {
    const now = this.d.clock();
    if (result === "failed") this.#failures = { first: this.#recentFailures(now)?.first ?? now, latest: now };
    else {
      this.#failures = null;
      this.#progressAt = now;
    }
    this.d.changed();
  }
}
