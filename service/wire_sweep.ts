/** What the host's cron does every minute: it wakes the periodic tasks, and logs those that are stuck. */
import { measure } from "../actors/gauges.ts";
import { MINUTE_MS, SECOND_MS } from "../lib/limits.ts";
import { exporting } from "../lib/runtime/spans.ts";
import { inTime, untilIdle } from "../lib/runtime/waits.ts";
import { faultOf } from "../routes/server/errors.ts";
import type { Services } from "../routes/server/services.ts";
import type { Foundation, WiredSystem } from "./wire_system.ts";

/** A cron skips its next run while one is in progress, so a task that hangs must not hold the run (V1). */
const MAX_WAIT_MS = 40 * SECOND_MS;
/** The wait for a sample at the end of a sweep, when the next sweep may be near. */
const LATE_SAMPLE_WAIT_MS = 5 * SECOND_MS;
/** Counting a large backlog takes minutes. */
const COUNT_STUCK_AFTER_MS = 15 * MINUTE_MS;

export function wireSweep(
  { host, opened, telemetry: { log } }: Foundation,
  { system, sampler }: Pick<WiredSystem, "system" | "sampler">,
  services: Services,
): () => Promise<void> {
  const { background } = system, { lifetime, timers } = host;
  const options = { detached: true, stuckAfterMs: COUNT_STUCK_AFTER_MS };
  const sample = background.task("backlog_sample", () => sampler.sample(), {
    ...options,
    failed: (error) => log.error("backlog_sample_failed", faultOf(error)),
  });
  // A scrape sets the gauges by itself. An exporter does not.
  const gauges = background.task("gauges", async () => exporting() && await measure(services), options);

  return async () => {
    const ms = opened.time?.aheadMs() ?? 0;
    if (ms !== 0) log.warn("clock_off", { ms });
    for (const { task, ms } of background.stuck()) log.error("task_stuck", { stage: task, ms });
    await inTime(Promise.all([system.sweep(), sample.wake(), gauges.wake()]), MAX_WAIT_MS, null, timers);
    // The wait also covers retries that fall due meanwhile.
    if (!lifetime.backgroundTimers) await untilIdle(() => background.busy, lifetime.maxSweepMs, host);
    // A new or idle instance learns of waiting deliveries only in this sweep, and may not live until the next.
    if (sampler.isOwed) await inTime(sample.wake(), LATE_SAMPLE_WAIT_MS, undefined, timers);
  };
}
