import { type Hour, hourOf, readHoursOfAll } from "../../actors/delivery/stats/stats.ts";
import { DAY_MS, HOUR_MS } from "../../lib/limits.ts";
import type { Kv } from "../../lib/store/kv.ts";

/** The last 24 hours of a subject, oldest first, the present one included. */
export function readHours(kv: Kv, subject: string, now: number): Promise<Hour[]> {
  const until = hourOf(now) + HOUR_MS;
  return readHoursOfAll(kv, [subject], until - DAY_MS, until);
}
