/**
 * The time of a store's users. It detects steps of the wall clock by comparing each reading with the monotonic clock,
 * and the first reading with the state that the last heartbeat saved. `clock_state.ts` has the rules (K1).
 * At a start, a gap of over 3 minutes counts as a step: 5 on PostgreSQL and a KV URL, and 21 on Deno Deploy's KV and
 * Workers. Where instances sleep, the horizon is up to 40 minutes behind.
 */
import { HOUR_MS, MINUTE_MS } from "../../limits.ts";
import type { Heartbeats } from "../drivers/driver.ts";
import type { Kv } from "../kv.ts";
import { clockKeys, type ClockRow, clockRow, type ClockStep } from "../rows/clock.ts";
import { storeKeys } from "../rows/store.ts";
import { elapse, MIN_STEP_MS, resume, steadyAt, step } from "./clock_state.ts";
import { skipDamaged } from "../damage/damaged_row.ts";

export interface ClockSources {
  /** Unix ms: the database's time, or else this machine's. */
  wall(): number;
  /** Monotonic ms. */
  clock(): number;
  /** `clock` steps with the wall clock, so only the length of a pause shows a step. */
  clockFollowsWall?: boolean | undefined;
  heartbeats: Heartbeats;
}

export interface ClockStatus {
  /** Null: the clock has not stepped in the last day. */
  step: (ClockStep & { agoMs: number }) | null;
  /** How far the service's time is ahead of the wall clock. */
  holdoverMs: number;
  /** How far the horizon is behind the service's time. */
  horizonLagMs: number;
}

/** A store that bills its writes has fewer heartbeats, and so gets fewer of these writes too. */
const HEARTBEATS_PER_SAVE = 60;
const STEP_REPORTED_MS = 24 * HOUR_MS;

export class GuardedClock {
  readonly #state: ClockRow;
  readonly #saveEveryMs: number;
  /** A longer gap between two readings that nobody has measured counts as a step. */
  readonly #maxGapMs: number;
  /** When `#state.wall` was read, monotonic ms. */
  #readAt: number;
  #saved: ClockRow | null;
  #listener: (() => void) | null = null;

  /** @param saved null: nothing is known, so the wall clock is believed */
  constructor(readonly sources: ClockSources, saved: ClockRow | null) {
    const wall = sources.wall();
    this.#readAt = sources.clock();
    this.#saveEveryMs = HEARTBEATS_PER_SAVE * sources.heartbeats.everyMs;
    this.#maxGapMs = 2 * this.#saveEveryMs + MINUTE_MS;
    this.#saved = saved;
    this.#state = { ...structuredClone(saved) ?? steadyAt(wall), wall };
    const gap = wall - (saved?.wall ?? wall);
    const { holdover } = this.#state, endsHoldover = holdover > 0 && gap >= holdover;
    if (gap >= -MIN_STEP_MS && gap <= this.#maxGapMs && !endsHoldover) resume(this.#state, Math.max(0, gap));
    else step(this.#state, gap, gap > 0 && holdover === 0);
    // A holdover resumes at the saved time, and rows may have been written after that.
    if (gap < -MIN_STEP_MS) this.#state.rewound = true;
  }

  static async load(kv: Pick<Kv, "get">, sources: ClockSources): Promise<GuardedClock> {
    const saved = clockRow.safeParse((await kv.get(clockKeys.clock()).catch(skipDamaged))?.value).data;
    if (saved !== undefined) return new GuardedClock(sources, saved);
    // Earlier releases save no clock. While one runs, its next pass of retention is never long overdue.
    const due = (await kv.get(storeKeys.retention()).catch(skipDamaged))?.value?.due;
    return new GuardedClock(sources, due && due < sources.wall() - HOUR_MS ? steadyAt(due) : null);
  }

  /** The service's time, Unix ms. */
  readonly now = (): number => {
    const { wall, holdover } = this.#read();
    return wall + holdover;
  };

  /** The service's time without its recent steps forward, Unix ms. */
  readonly confirmed = (): number => this.now() - this.#state.unconfirmed;

  /** A time that has passed even if the clock is wrong, Unix ms. Whatever cannot be undone goes by it. */
  readonly horizon = (): number => Math.floor(this.confirmed() - this.#state.lag);

  get isInDoubt(): boolean {
    return this.#read().doubt > 0;
  }

  /** Whether rows may hold times from before the service's time went back. It stays set across restarts. */
  get rewound(): boolean {
    return this.#state.rewound;
  }

  set rewound(value: boolean) {
    this.#state.rewound = value;
  }

  status(): ClockStatus {
    const now = this.now(), { last_step: last, holdover, unconfirmed, lag } = this.#state;
    const step = last && { ...last, agoMs: Math.abs(now - last.at) };
    return {
      step: step && step.agoMs < STEP_REPORTED_MS ? step : null,
      holdoverMs: holdover,
      horizonLagMs: Math.round(unconfirmed + lag),
    };
  }

  /** The listener is called after each step, and when a holdover ends. It replaces an earlier one. */
  onStep(listener: () => void): void {
    this.#listener = listener;
  }

  /** The row for the next heartbeat to write. Null: the saved one is recent enough. */
  unsaved(): ClockRow | null {
    const state = this.#read(), saved = this.#saved;
    const isRecent = saved !== null && Math.abs(state.wall - saved.wall) < this.#saveEveryMs &&
      state.last_step?.at === saved.last_step?.at && state.rewound === saved.rewound;
    return isRecent ? null : structuredClone(state);
  }

  markSaved(row: ClockRow): void {
    this.#saved = row;
  }

  #read(): ClockRow {
    const state = this.#state, { sources } = this;
    let wall = sources.wall();
    if (wall === state.wall) return state;
    let at = sources.clock();
    // The process may have been paused between the two readings.
    if (Math.abs(wall - state.wall - (at - this.#readAt)) > MIN_STEP_MS) {
      [wall, at] = [sources.wall(), sources.clock()];
    }
    let elapsed = Math.max(0, at - this.#readAt);
    if (sources.clockFollowsWall && elapsed > this.#maxGapMs) elapsed = 0;
    const ms = Math.round(wall - state.wall - elapsed), hasStepped = Math.abs(ms) > MIN_STEP_MS;
    const { holdover } = state;
    state.wall = wall;
    this.#readAt = at;
    elapse(state, elapsed);
    if (hasStepped) step(state, ms, false);
    // The caller only asked for the time, and may be in the middle of a change.
    if ((hasStepped || holdover !== state.holdover) && this.#listener) queueMicrotask(this.#listener);
    return state;
  }
}
