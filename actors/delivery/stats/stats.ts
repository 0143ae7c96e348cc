/**
 * What endpoints did hour by hour, for the console. Results are counted in memory as they are recorded: for the endpoint, for its partner and
 * for all. Every few seconds the counts are written, to one row for each of them, hour and instance. A delivery waits for none of this. A
 * crash loses what was counted since the last write. The attempts themselves are in the log.
 */
import { addHistogram, countDuration } from "../../../lib/histogram.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { within } from "../../../lib/store/key.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { consoleKeys, HOUR_KEPT_MS, type HourRow } from "../../../lib/store/rows/console.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { FlowObserver } from "../model/observer.ts";
import { countType } from "./type_results.ts";
import { isResend } from "../../../lib/store/rows/jobs.ts";

/** How late the figures are at the most. */
export const STATS_FLUSH_MS = 5 * SECOND_MS;
/** Events wait behind a commit of many rows (F1). At a stop none do, and time is short. */
const ROWS_PER_UNIT = 20, ROWS_AT_STOP = 500;
/** An hour's row names so many endpoints at the most whose deliveries were given up. */
export const MAX_NAMED = 100;
/** The others are named in further rows of this subject, which no chart has to read. */
export const overflowOf = (subject: string): string => `${subject}/given_up`;
const MAX_NAMED_IN_OVERFLOW = 500;

/** An attempt counts at its own time, as lists show it, unless it is recorded later than this. */
export const LATE_RESULT_MS = 10 * MINUTE_MS;
export const LATENCY_SLOT_MINUTES = 5;
const SUBJECTS_AT_ONCE = 10;

export interface StatsDeps {
  committer: Committer;
  background: BackgroundRunner;
  now(): number;
  /** Names this instance's rows. */
  instance: string;
}

/** The subject of everything. */
export const ALL_ENDPOINTS = "all";

interface Entry {
  subject: string;
  hour: number;
  /** Tells apart the rows of an overflow. */
  part: string;
  row: HourRow;
  dirty: boolean;
}

export class Stats {
  #entries = new Map<string, Entry>();
  readonly #task: Task;
  #stopped = false;
  /** When a result was last counted, Unix ms. */
  countedAt = -Infinity;

  constructor(readonly d: StatsDeps) {
    // A stop does not wait for the task, because `stop` writes the rest in larger commits.
    this.#task = d.background.task("stats", (run) => this.flush(run.progress), { detached: true });
  }

  /** Counts what was recorded: attempts that were made, and deliveries given up. */
  recorded: FlowObserver["recorded"] = (result, gaveUp) => {
    const { kind, delivery } = result;
    // What was missed or cancelled has figures of its own, and nobody can send what was erased.
    if (kind !== "succeeded" && kind !== "failed" && kind !== "skipped" && !gaveUp) return;
    const { row, partner } = delivery.target;
    const now = this.countedAt = this.d.now();
    const at = "at" in result && Math.abs(now - result.at) < LATE_RESULT_MS ? result.at : now;
    const hour = hourOf(at), minute = Math.floor((at - hour) / MINUTE_MS);
    for (const subject of partner === null ? [row.id, ALL_ENDPOINTS] : [row.id, partner, ALL_ENDPOINTS]) {
      const counted = this.#row(subject, hour);
      if (gaveUp) {
        counted.dead++;
        this.#countGivenUp(subject, hour, row.id);
      }
      if (kind === "skipped" && delivery.state?.row?.status !== "skipped") {
        counted.skipped = (counted.skipped ?? 0) + 1;
      }
      if (kind !== "succeeded" && kind !== "failed") continue;
      counted[kind]++;
      if (kind === "succeeded" && delivery.state?.row?.succeeded) {
        counted.repeated = (counted.repeated ?? 0) + 1;
      }
      countType(counted, result, gaveUp);
      countMinute(counted, 2 * minute + (kind === "succeeded" ? 0 : 1));
      countDuration(counted.took, result.durationMs);
      if (kind === "succeeded" && !isResend(delivery.item) && delivery.event !== null) {
        const latency = Math.max(0, result.at + result.durationMs - delivery.event.at);
        countDuration(counted.latency, latency);
        countDuration(latencySlot(counted, Math.floor(minute / LATENCY_SLOT_MINUTES)), latency);
      }
    }
  };

  #countGivenUp(subject: string, hour: number, endpoint: EndpointId): void {
    for (let part = 0;; part++) {
      const row = part === 0 ? this.#row(subject, hour) : this.#row(overflowOf(subject), hour, `/${part}`);
      const named = row.given_up ??= {}, most = part === 0 ? MAX_NAMED : MAX_NAMED_IN_OVERFLOW;
      if (named[endpoint] === undefined && Object.keys(named).length >= most) continue;
      named[endpoint] = (named[endpoint] ?? 0) + 1;
      return;
    }
  }

  #row(subject: string, hour: number, part = ""): HourRow {
    const name = `${subject} ${hour}${part}`;
    let entry = this.#entries.get(name);
    if (entry === undefined) {
      const row: HourRow = { succeeded: 0, failed: 0, dead: 0, took: [], latency: [] };
      this.#entries.set(name, entry = { subject, hour, part, row, dirty: false });
    }
    if (!entry.dirty) this.#arm();
    entry.dirty = true;
    return entry.row;
  }

  #arm(): void {
    this.#task.wakeAfter(STATS_FLUSH_MS);
  }

  /** Writes what changed. A failed write is made up for by the next, because rows hold totals. Never rejects. */
  async flush(progress?: () => void): Promise<void> {
    const dirty = [...this.#entries.values()].filter((entry) => entry.dirty);
    while (dirty.length > 0) {
      const part = dirty.splice(0, this.#stopped ? ROWS_AT_STOP : ROWS_PER_UNIT).filter((entry) =>
        entry.dirty
      );
      if (part.length === 0) continue; // another flush was faster
      const writes = part.map((
        { subject, hour, part: suffix, row },
      ): Write => (setRow(consoleKeys.hour(subject, hour, this.d.instance + suffix), structuredClone(row), {
        expireIn: HOUR_KEPT_MS,
      })));
      for (const entry of part) entry.dirty = false;
      try {
        await this.d.committer.commit({ checks: [], writes });
        progress?.();
      } catch {
        for (const entry of part) entry.dirty = true;
        return this.#arm();
      }
    }
    // A late result must find its totals: a new row would replace them.
    const current = hourOf(this.d.now() - LATE_RESULT_MS);
    for (const [name, entry] of this.#entries) {
      if (!entry.dirty && entry.hour < current) this.#entries.delete(name);
    }
  }

  /** The last write. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#task.stop();
    await this.flush();
  }
}

function countMinute(row: HourRow, place: number): void {
  const minutes = row.minutes ??= [];
  while (minutes.length <= place) minutes.push(0);
  minutes[place]!++;
}

function latencySlot(row: HourRow, slot: number): number[] {
  const slots = row.latencies ??= [];
  while (slots.length <= slot) slots.push([]);
  return slots[slot]!;
}

/** The start of the hour a time lies in, Unix ms. */
export const hourOf = (time: number): number => Math.floor(time / HOUR_MS) * HOUR_MS;

export interface Hour extends HourRow {
  /** Its start, Unix ms. */
  hour: number;
}

/**
 * The sum of several subjects, oldest hour first, from the hour `from` and before the hour `until`. Hours without an
 * attempt are zeros.
 */
export async function readHoursOfAll(
  kv: Kv,
  subjects: readonly string[],
  from: number,
  until: number,
): Promise<Hour[]> {
  const hours = Array.from(
    { length: Math.max(0, until - from) / HOUR_MS },
    (_, i) => emptyHour(from + i * HOUR_MS),
  );
  // On PostgreSQL, short ranges then share a statement, and a long one needs few.
  const batchSize = Math.min(500, 20 + 4 * hours.length);
  for (let i = 0; i < subjects.length && from < until; i += SUBJECTS_AT_ONCE) {
    await Promise.all(
      subjects.slice(i, i + SUBJECTS_AT_ONCE).map(async (subject) => {
        const family = consoleKeys.hoursOf(subject),
          start = within(family, from),
          end = within(family, until);
        for await (const { key, value } of kv.list({ start, end }, { batchSize })) {
          const hour = hours[((key[2] as number) - from) / HOUR_MS];
          if (hour !== undefined) addHour(hour, value);
        }
      }),
    );
  }
  return hours;
}

const emptyHour = (hour: number): Hour => ({
  hour,
  succeeded: 0,
  failed: 0,
  dead: 0,
  took: [],
  latency: [],
});

function addTotals(into: HourRow, from: HourRow): void {
  into.succeeded += from.succeeded;
  into.failed += from.failed;
  into.dead += from.dead;
  if (from.skipped) into.skipped = (into.skipped ?? 0) + from.skipped;
  if (from.repeated) into.repeated = (into.repeated ?? 0) + from.repeated;
  addHistogram(into.took, from.took);
  addHistogram(into.latency, from.latency);
  for (const [name, by] of Object.entries(from.given_up ?? {})) {
    const named = into.given_up ??= {}, endpoint = name as EndpointId;
    named[endpoint] = (named[endpoint] ?? 0) + by;
  }
}

function addHour(into: HourRow, from: HourRow): void {
  addTotals(into, from);
  if (from.types) (into.types ??= []).push(...from.types);
  if (from.minutes) addHistogram(into.minutes ??= [], from.minutes);
  from.latencies?.forEach((histogram, slot) => addHistogram(latencySlot(into, slot), histogram));
  from.backlog?.forEach((waiting, minute) => {
    const backlog = into.backlog ??= [];
    backlog[minute] = waiting === null ? backlog[minute] ?? null : (backlog[minute] ?? 0) + waiting;
  });
}

export interface Minute {
  /** Its start, Unix ms. */
  at: number;
  succeeded: number;
  failed: number;
}

/** The last 60 minutes of hours that follow each other, oldest first, the present one included. */
export function minutesOf(hours: readonly Hour[], now: number): Minute[] {
  const last = Math.floor(now / MINUTE_MS) * MINUTE_MS;
  return Array.from({ length: 60 }, (_, i) => {
    const at = last - (59 - i) * MINUTE_MS, place = 2 * (at - hourOf(at)) / MINUTE_MS;
    const minutes = hours.find(({ hour }) => hour === hourOf(at))?.minutes ?? [];
    return { at, succeeded: minutes[place] ?? 0, failed: minutes[place + 1] ?? 0 };
  });
}

/** Several endpoints' hours as one list. */
export function sumHours(lists: readonly Hour[][], now: number, count = 24): Hour[] {
  const last = hourOf(now);
  const sum = Array.from({ length: count }, (_, i) => emptyHour(last - (count - 1 - i) * HOUR_MS));
  for (const hours of lists) for (const [i, hour] of hours.entries()) addHour(sum[i]!, hour);
  return sum;
}

/** All hours as one, without the figures by minute. */
export function totalOf(hours: readonly Hour[]): HourRow {
  const total = emptyHour(0);
  for (const hour of hours) addTotals(total, hour);
  return total;
}
