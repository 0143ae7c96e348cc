/**
 * A read-through cache of finished days. The first chart that needs a day sums its hourly rows, of however many
 * endpoints and instances, and stores one row. So 30 days cost 30 rows and the hours of today.
 */
import { hash } from "node:crypto";
import { PREFIX, ulidFloor } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import type { Committer } from "../../../../lib/store/commit/committer.ts";
import { getAll, type Kv, setRow } from "../../../../lib/store/kv.ts";
import { consoleKeys, HOUR_KEPT_MS, QUARTER_MS } from "../../../../lib/store/rows/console.ts";
import { hourOf, LATE_RESULT_MS, readHoursOfAll } from "../stats.ts";
import { dayOf, isEmpty, type Slot, slotsOf } from "./slots.ts";

export interface SummaryDeps {
  kv: Kv;
  committer: Committer;
}

/** What a chart is about: `name` is an endpoint, a tenant, a partner or `all`, and `subjects` have its hourly rows. */
export interface Source {
  name: string;
  subjects: readonly string[];
}

/** The start of the first day whose hourly rows may still change. */
export const firstOpenDay = (now: number): number => dayOf(now - 2 * LATE_RESULT_MS);

/** The quarters with figures, of the finished days from `from` on. */
export async function readDays(d: SummaryDeps, source: Source, from: number, now: number): Promise<Slot[]> {
  const until = firstOpenDay(now);
  const days = Array.from({ length: Math.max(0, (until - from) / DAY_MS) }, (_, i) => from + i * DAY_MS);
  const stored = await getAll(d.kv, days.map((day) => consoleKeys.day(source.name, day)));
  const slots: Slot[] = [], missing: number[] = [];
  for (const [i, day] of days.entries()) {
    const { value } = stored[i]!;
    if (value?.subjects === fingerprint(source, day, now)) {
      slots.push(...JSON.parse(value.quarters) as Slot[]);
    } else missing.push(day);
  }
  if (missing.length === 0) return slots;
  const hours = await readHoursOfAll(d.kv, source.subjects, missing[0]!, missing.at(-1)! + DAY_MS);
  const summaries = missing.map((day) => {
    const first = (day - missing[0]!) / HOUR_MS;
    const quarters = hours.slice(first, first + 24).flatMap((hour) => slotsOf(hour, QUARTER_MS));
    return { day, quarters: quarters.filter((slot) => !isEmpty(slot)) };
  });
  slots.push(...summaries.flatMap(({ quarters }) => quarters));
  if (slots.length === 0) return slots; // nothing is stored for who has no traffic
  // A store that takes no write still serves the chart.
  await Promise.allSettled(summaries.map(({ day, quarters }) => {
    const row = { subjects: fingerprint(source, day, now), quarters: JSON.stringify(quarters) };
    const write = setRow(consoleKeys.day(source.name, day), row, {
      expireIn: HOUR_KEPT_MS - (until - day - DAY_MS),
    });
    return d.committer.commit({ checks: [], writes: [write] });
  }));
  return slots;
}

/**
 * A day is summed again when this changes: when a tenant deletes an endpoint that it had then, and hourly while it is
 * the last finished day, because an instance that was cut off from the store writes its hours late.
 */
function fingerprint({ subjects }: Source, day: number, now: number): string {
  const later = `${PREFIX.endpoint}_${ulidFloor(day + DAY_MS)}`;
  const parts = subjects.filter((subject) => subject < later).sort();
  if (day + DAY_MS === firstOpenDay(now)) parts.push(String(hourOf(now)));
  return hash("sha256", parts.join(), "base64url").slice(0, 16);
}
