/** Runs all that belongs to one seed: its script, and for some seeds a fleet or a trial. */
import { runScript, scriptOf } from "./seed.ts";
import { fleetOf, hasFleet, runFleet } from "./fleet/service_rules.ts";
import type { Report } from "./batch.ts";
import { hasTrial, runTrial } from "./trials/trials.ts";

/** One seed in so many runs twice. Both runs must have the same trace. */
const TWICE_EVERY = 40;

export async function reportOf(seed: number): Promise<Report> {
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
  return report;
}
