/** Runs the seeds it is given, in a thread of its own. */
/// <reference lib="deno.worker" />
import { runScript, scriptOf } from "./seed.ts";
import { fleetOf, hasFleet, runFleet } from "./fleet/service_rules.ts";
import type { Report } from "./batch.ts";
import { hasTrial, runTrial } from "./trials/trials.ts";

/** One seed in so many runs twice. Both runs must have the same trace. */
const TWICE_EVERY = 40;

self.onmessage = async ({ data: { from, count } }: MessageEvent<{ from: number; count: number }>) => {
  for (let seed = from; seed < from + count; seed++) {
    const { violation, hash, counts, commits, virtualMs } = await runScript(scriptOf(seed));
    const again = seed % TWICE_EVERY === 0 ? (await runScript(scriptOf(seed))).hash : hash;
    const report: Report = { seed, violation, counts, commits, virtualMs, deterministic: again === hash };
    if (hasFleet(seed)) {
      report.violation ??= (await runFleet(fleetOf(seed))).violation;
      counts.push(["fleet", 1]);
    }
    if (hasTrial(seed)) {
      const trial = await runTrial(seed);
      report.violation ??= trial.violation;
      for (const what of trial.counts) counts.push([what, 1]);
    }
    self.postMessage(report);
  }
  self.postMessage(null);
};
