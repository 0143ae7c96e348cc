/** The 30 days behind the console's longest charts, as a service that restarts every ten minutes leaves them. */
import { ALL_ENDPOINTS, hourOf } from "../../actors/delivery/stats/stats.ts";
import { countDuration } from "../../lib/histogram.ts";
import { HOUR_MS } from "../../lib/limits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { consoleKeys, type HourRow } from "../../lib/store/rows/console.ts";

const INSTANCES_PER_HOUR = 6;

/** The first endpoint and `all` get a row of every instance, the other endpoints one an hour. */
export async function fillMonth(kv: Kv, endpoints: readonly string[], now: number): Promise<void> {
  const latency: number[] = [];
  for (let ms = 20; ms < 2_000; ms *= 1.2) countDuration(latency, ms);
  const row: HourRow = {
    succeeded: 60,
    failed: 60,
    dead: 0,
    took: latency,
    latency: latency.map((count) => 12 * count),
    minutes: Array(120).fill(1),
    latencies: Array.from({ length: 12 }, () => [...latency]),
  };
  for (let hour = hourOf(now) - 30 * 24 * HOUR_MS; hour <= now; hour += HOUR_MS) {
    const commit = kv.atomic();
    for (let instance = 0; instance < INSTANCES_PER_HOUR; instance++) {
      for (const subject of [ALL_ENDPOINTS, ...instance === 0 ? endpoints : endpoints.slice(0, 1)]) {
        commit.set(consoleKeys.hour(subject, hour, `restart-${instance}`), row);
      }
    }
    await commit.commit();
  }
}
