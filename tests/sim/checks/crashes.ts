/** Runs a scenario with faults of the store at chosen commits. */
import assert from "node:assert/strict";
import type { Script } from "../script.ts";
import { type Result, runScript } from "../seed.ts";
import type { StoreFault } from "../weather.ts";

export type Plan = Map<number, StoreFault>;

export async function survives(script: Script, plan: Plan): Promise<void> {
  const { violation }: Result = await runScript(script, {
    seed: script.seed,
    atCommit: (index) => plan.get(index) ?? null,
  });
  const where = [...plan].map(([index, fault]) => `${fault} at commit ${index}`).join(" and ");
  assert.equal(violation, null, `scenario ${script.seed}, ${where}: ${violation?.rule} ${violation?.what}`);
}

/** Kills the isolate just before and just after each commit of a scenario. @returns what its run without faults went through */
export async function survivesEveryCrash(script: Script): Promise<string[]> {
  const smooth = await runScript(script);
  assert.equal(smooth.violation, null);
  assert.ok(smooth.commitsBeforeCalm > 40);
  for (let index = 0; index < smooth.commitsBeforeCalm; index++) {
    for (const fault of ["crash_before", "crash_after"] as const) {
      await survives(script, new Map([[index, fault]]));
    }
  }
  return smooth.counts.map(([what]) => what);
}
