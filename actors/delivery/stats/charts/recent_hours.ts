/**
 * The last 24 hours of a page's endpoints. An open dashboard asks every few seconds, and only the latest hours still
 * change, so the others are cached.
 */
import { type Hour, hourOf, LATE_RESULT_MS, readHoursOfAll } from "../stats.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { Cache } from "../../../../lib/runtime/cache.ts";
import type { Kv } from "../../../../lib/store/kv.ts";

/** An instance that could not write, as in a store outage, can still add to a finished hour. */
export const FINISHED_HOURS_TTL_MS = MINUTE_MS;
const MAX_ENDPOINTS_CACHED = 200;

const caches = new WeakMap<Kv, Cache<string, Hour[]>>();

/** Oldest first, the present hour included. The hours are shared: do not change them. */
export async function recentHours(
  { kv, now }: { kv: Kv; now(): number },
  subject: string,
  at: number,
): Promise<Hour[]> {
  let cache = caches.get(kv);
  if (cache === undefined) {
    caches.set(kv, cache = new Cache(now, FINISHED_HOURS_TTL_MS, MAX_ENDPOINTS_CACHED));
  }
  const until = hourOf(at) + HOUR_MS,
    from = until - DAY_MS,
    firstOpen = hourOf(at - LATE_RESULT_MS - MINUTE_MS);
  const [finished, open] = await Promise.all([
    cache.get(`${subject} ${from} ${firstOpen}`, () => readHoursOfAll(kv, [subject], from, firstOpen)),
    readHoursOfAll(kv, [subject], firstOpen, until),
  ]);
  return [...finished, ...open];
}
