/** `deno task promises` runs these with a fix reverted, and so shows that 200 seeds are enough to find its fault. */
import assert from "node:assert/strict";
import { fleetOf, hasFleet, runFleet } from "../fleet/service_rules.ts";
import type { StepKind } from "../script.ts";
import { runScript, scriptOf } from "../seed.ts";
import { hasTrial, runTrial } from "../trials/trials.ts";

const SEEDS = 200;

async function assertSeedsWithStepHold(step: StepKind): Promise<void> {
  const scripts = Array.from({ length: SEEDS }, (_, i) => scriptOf(i + 1))
    .filter(({ steps }) => steps.some(({ kind }) => kind === step));
  assert.notEqual(scripts.length, 0);
  for (const script of scripts) {
    const { violation } = await runScript(script);
    assert.ok(violation === null, `seed ${script.seed}: ${violation?.rule} ${violation?.what}`);
  }
}

Deno.test("V1: the first seeds with a long outage resume, and hold no permit", () =>
  assertSeedsWithStepHold("long_outage"));

Deno.test("J1: the first seeds with a failover drop no delivery", () =>
  assertSeedsWithStepHold("failover_mid_job"));

Deno.test("F2: the fleets of the first seeds are served", async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    if (hasFleet(seed)) assert.equal((await runFleet(fleetOf(seed))).violation, null, `seed ${seed}`);
  }
});

async function assertTrialsHold(first: number): Promise<void> {
  for (let seed = first; seed <= SEEDS; seed += 2) {
    if (hasTrial(seed)) assert.equal((await runTrial(seed)).violation, null, `seed ${seed}`);
  }
}

Deno.test("K1: the first seeds with a wrong clock lose and postpone nothing", () => assertTrialsHold(1));

Deno.test("K3: the first seeds with damaged rows deliver everything else", () => assertTrialsHold(2));
