/**
 * Keeps long searches from delaying other work (L1, F1). A search runs in short steps. One step runs at a time in an
 * instance, scopes take turns, and after each step the event loop and the store are left to others.
 */
import { ApiError } from "../../lib/errors.ts";
import { Turns } from "../../lib/runtime/fair/turns.ts";
import type { Timers } from "../../lib/runtime/ports.ts";

export interface Scan {
  /** Ends the running step, if any, and resolves when the next may begin. */
  nextStep(): Promise<void>;
  /** Must follow, whatever happens. */
  end(): void;
}

/** Text scans that one instance runs at once: for one tenant, partner or the platform, and in all. */
export const MAX_SCANS_PER_SCOPE = 8, MAX_SCANS = 64;
/** A rest is so many times as long as its step. A step of many milliseconds waited for a remote store, and needs less. */
const REST_FACTOR = 2, MAX_REST_MS = 10;

export class ScanScheduler {
  readonly #open = new Map<string, number>();
  #total = 0;
  readonly #waiting = new Turns<() => void>();
  /** A step is running, or the rest after one. */
  #busy = false;

  /** @param d `clock`: monotonic ms */
  constructor(readonly d: { timers: Timers; clock(): number }) {}

  /** @throws ApiError 429 when the scope, or the instance, runs as many as it may */
  open(scope: string): Scan {
    const ofScope = this.#open.get(scope) ?? 0;
    if (ofScope >= MAX_SCANS_PER_SCOPE || this.#total >= MAX_SCANS) throw tooManyScans();
    this.#open.set(scope, ofScope + 1);
    this.#total++;
    let began: number | null = null;
    const endStep = (): void => {
      if (began === null) return;
      this.d.timers.after(
        Math.min(REST_FACTOR * (this.d.clock() - began), MAX_REST_MS),
        () => this.#beginNext(),
      );
      began = null;
    };
    return {
      nextStep: async () => {
        endStep();
        if (this.#busy) await new Promise<void>((begin) => this.#waiting.add(scope, begin));
        this.#busy = true;
        began = this.d.clock();
      },
      end: () => {
        endStep();
        const left = this.#open.get(scope)! - 1;
        if (left === 0) this.#open.delete(scope);
        else this.#open.set(scope, left);
        this.#total--;
      },
    };
  }

  /** Lets other work run, for a search that is too short to take turns. */
  yield(): Promise<void> {
    return new Promise((resume) => this.d.timers.after(0, resume));
  }

  #beginNext(): void {
    const begin = this.#waiting.next();
    this.#busy = begin !== undefined;
    begin?.();
  }
}

const tooManyScans = (): ApiError =>
  new ApiError(
    "rate_limited",
    "Cannot search now: too many searches are running.",
    "Try again in a moment, or search by an id.",
    undefined,
    { "retry-after": "1" },
  );
