/**
 * What an instance knows of one endpoint's results: the stored evidence as last read, plus its own results since.
 * It keeps those apart as a delta, which the monitor merges into the row that all instances share. No I/O.
 */
import {
  type EvidenceRow,
  type MinuteCounts,
  SILENCE_MS,
  type TypeEvidence,
  type TypeStreak,
} from "../../../lib/store/rows/incidents.ts";
import type { Failed } from "../model/delivery.ts";
import { RecentSuccesses } from "./recent_successes.ts";
import { minuteOf, windowOf } from "./share.ts";
import {
  confirm,
  entryOf,
  eventsOf,
  failsAlone,
  hasOwnOutage,
  joinStreaks,
  lastFailureOf,
  mayBeOfType,
  mostEventsOf,
  streakOfFailure,
} from "./type_streaks.ts";

/** Further first attempts that fail in a row are an outage, and no part of a share. */
const MAX_COUNTED_IN_A_ROW = 20;

export interface Delta extends Pick<EvidenceRow, "minutes" | "failure" | "successes"> {
  streaks: Map<string, TypeStreak>;
  /** When the earliest outage of a type began that a success has ended, Unix ms. Infinity: none has ended. */
  fixedSince: number;
}

const emptyDelta = (): Delta => ({
  minutes: [],
  failure: null,
  successes: 0,
  streaks: new Map(),
  fixedSince: Infinity,
});

export class Evidence {
  types: TypeEvidence[] = [];
  /** Since when this instance defers the endpoint's all-clear (`after_outage.ts`), Unix ms. */
  deferredAt: number | null = null;
  #delta: Delta = emptyDelta();
  #failedInARow = 0;
  /** These are of first attempts, as all figures of the share are. */
  readonly #successes = new RecentSuccesses();
  #lastFailedAt = 0;
  #succeededSinceFailure = false;

  /** Whether the delta has anything but successes, or an all-clear is deferred. */
  get hasNews(): boolean {
    const { streaks, failure, fixedSince } = this.#delta;
    return streaks.size > 0 || failure !== null || fixedSince < Infinity || this.deferredAt !== null;
  }

  succeeded(type: string, at: number, isFirst: boolean): void {
    const entry = entryOf(this.types, type), delta = this.#delta;
    if (entry.streak !== null && at >= entry.streak.since) {
      if (hasOwnOutage(this.types, entry)) delta.fixedSince = Math.min(delta.fixedSince, entry.streak.since);
      entry.streak = null;
      delta.streaks.delete(type);
    }
    entry.succeeded_at = Math.max(entry.succeeded_at, at);
    delta.successes++;
    if (!isFirst) return;
    this.#successes.add(at);
    this.#countsAt(at).total++;
    this.#succeededSinceFailure = true;
  }

  /**
   * @param isNamed an incident names the type
   * @returns whether the type was failing alone, and has failed in the same way again
   */
  failed(result: Failed, isNamed: boolean): boolean {
    const { at, delivery: { item } } = result, entry = entryOf(this.types, item.type), delta = this.#delta;
    entry.failed_at = Math.max(entry.failed_at, at);
    if (item.attempt === 1 && !result.retryAfterMs) {
      this.#countFailure(result);
      delta.failure = lastFailureOf(result);
      delta.successes = 0;
    }
    if (!mayBeOfType(result) || at < entry.succeeded_at) return false;
    const one = streakOfFailure(result, entry), repeats = entry.streak?.is_rejection === one.is_rejection;
    if (entry.streak === null && eventsOf(one) === 0) return false;
    // The type fails in a new way. Only rejections that are known to be its own outlast an outage.
    if (
      entry.streak !== null && !repeats && (one.is_rejection || !isNamed && !failsAlone(this.types, entry))
    ) {
      one.since = entry.streak.since;
      one.earlier_events = mostEventsOf(entry.streak);
    }
    entry.streak = joinStreaks(entry.streak, one);
    confirm(this.types, entry);
    const { confirmations, witness } = entry.streak;
    delta.streaks.set(item.type, {
      ...joinStreaks(delta.streaks.get(item.type) ?? null, one),
      confirmations,
      witness,
    });
    return repeats && failsAlone(this.types, entry);
  }

  #countFailure({ at, error, scattered }: Failed): void {
    const followsSuccess = error === "timeout"
      ? this.#successes.hasBetween(this.#lastFailedAt, at)
      : this.#succeededSinceFailure;
    this.#failedInARow = followsSuccess ? 1 : this.#failedInARow + (scattered ? 0 : 1);
    this.#lastFailedAt = at;
    this.#succeededSinceFailure = false;
    if (this.#failedInARow > MAX_COUNTED_IN_A_ROW) return;
    const counts = this.#countsAt(at);
    counts.total++;
    counts.failed++;
    if (followsSuccess || this.#failedInARow === 1 && !scattered) counts.streaks++;
  }

  #countsAt(at: number): MinuteCounts {
    const { minutes } = this.#delta;
    let counts = minutes.at(-1);
    if (counts === undefined || minuteOf(at) > minuteOf(counts.at)) {
      minutes.push(counts = { at, total: 0, failed: 0, streaks: 0 });
    }
    return counts;
  }

  /** Hands the delta over, and begins a new one. */
  take(): Delta {
    const delta = this.#delta;
    this.#delta = emptyDelta();
    return delta;
  }

  /** Takes back a delta that could not be saved. */
  restore(taken: Delta): void {
    const delta = this.#delta;
    for (const { type, streak } of this.types) {
      const earlier = taken.streaks.get(type), later = delta.streaks.get(type);
      if (earlier && streak && streak.since <= earlier.since) {
        delta.streaks.set(type, later ? joinStreaks(earlier, later) : earlier);
      }
    }
    delta.minutes = [...taken.minutes.slice(-2), ...delta.minutes];
    delta.failure ??= taken.failure;
    delta.fixedSince = Math.min(delta.fixedSince, taken.fixedSince);
  }

  /** Continues from what is stored, with the results that came since `take`. */
  adopt(stored: readonly TypeEvidence[]): void {
    this.types = mergeTypes(stored, this.types, this.#delta).types;
  }
}

function mergeTypes(
  stored: readonly TypeEvidence[],
  known: readonly TypeEvidence[],
  delta: Delta,
): { types: TypeEvidence[]; fixedSince: number } {
  const types = stored.map((entry) => ({ ...entry }));
  let { fixedSince } = delta;
  for (const { type, succeeded_at, failed_at } of known) {
    const entry = entryOf(types, type), before = stored.find((one) => one.type === type);
    if (entry.streak !== null && succeeded_at > entry.streak.since) {
      if (hasOwnOutage(stored, before!)) fixedSince = Math.min(fixedSince, entry.streak.since);
      entry.streak = null;
    }
    entry.succeeded_at = Math.max(entry.succeeded_at, succeeded_at);
    entry.failed_at = Math.max(entry.failed_at, failed_at);
    const more = delta.streaks.get(type);
    if (more !== undefined && more.since >= entry.succeeded_at) {
      entry.streak = joinStreaks(entry.streak, more);
    }
  }
  for (const entry of types) {
    if (entry.streak !== null && delta.streaks.has(entry.type)) confirm(types, entry);
  }
  return { types, fixedSince };
}

/** The stored evidence with an instance's delta. @param known that instance's types */
export function mergeEvidence(
  stored: EvidenceRow | null,
  known: readonly TypeEvidence[],
  delta: Delta,
  now: number,
): { evidence: EvidenceRow; fixedSince: number } {
  const { types, fixedSince } = mergeTypes(stored?.types ?? [], known, delta);
  for (const entry of types) {
    if (entry.streak !== null && now - entry.streak.last_at >= SILENCE_MS) entry.streak = null;
  }
  const evidence: EvidenceRow = {
    types,
    minutes: windowOf([...stored?.minutes ?? [], ...delta.minutes], now),
    failure: delta.failure ?? stored?.failure ?? null,
    successes: delta.successes + (delta.failure === null ? stored?.successes ?? 0 : 0),
    saved_at: now,
  };
  return { evidence, fixedSince };
}

export const hasFailures = ({ types, minutes }: EvidenceRow): boolean =>
  types.some(({ streak }) => streak !== null) || minutes.some(({ failed }) => failed > 0);
