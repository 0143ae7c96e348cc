/**
 * A scenario is run once for each of its commits, and the isolate is killed just before or after that commit.
 * Then it starts again and drains the store. The same with lost answers, and with several crashes.
 */
import assert from "node:assert/strict";
import { scenario } from "../../sim/scenario.ts";
import type { Script } from "../../sim/script.ts";
import { Rng } from "../../sim/rng.ts";
import { type Result, runScript } from "../../sim/seed.ts";
import type { StoreFault } from "../../sim/weather.ts";

const SCRIPTS = [scenario(36), scenario(82), scenario(92, 1)];
/** What the scenarios have to go through between them. */
const TURNS = [
  "acknowledged",
  "duplicate_append",
  "handed_over",
  "replayed",
  "attempt_failed",
  "attempt_dead",
  "sent_in_order",
];

type Plan = Map<number, StoreFault>;

async function survives(script: Script, plan: Plan): Promise<void> {
  const { violation }: Result = await runScript(script, {
    seed: script.seed,
    atCommit: (index) => plan.get(index) ?? null,
  });
  const where = [...plan].map(([index, fault]) => `${fault} at commit ${index}`).join(" and ");
  assert.equal(violation, null, `scenario ${script.seed}, ${where}: ${violation?.rule} ${violation?.what}`);
}

Deno.test("outbox_at_least_once: a crash before or after any commit of a scenario loses and leaks nothing", async () => {
  const met = new Set<string>();
  for (const script of SCRIPTS) {
    const smooth = await runScript(script);
    assert.equal(smooth.violation, null);
    for (const [what] of smooth.counts) met.add(what);
    assert.ok(smooth.commitsBeforeCalm > 40);
    for (let index = 0; index < smooth.commitsBeforeCalm; index++) {
      for (const fault of ["crash_before", "crash_after"] as const) {
        await survives(script, new Map([[index, fault]]));
      }
    }
  }
  assert.deepEqual(TURNS.filter((turn) => !met.has(turn)), []);
});

Deno.test("J1: lost and late answers of the store and several crashes in one scenario lose and leak nothing", async () => {
  const rng = new Rng(7);
  const faults = [
    "crash_before",
    "crash_after",
    "throw_before",
    "throw_after",
    "throw_late",
    "conflict",
  ] as const;
  for (const script of SCRIPTS) {
    const { commitsBeforeCalm } = await runScript(script);
    for (let i = 0; i < 40; i++) {
      const plan: Plan = new Map();
      for (let j = rng.between(1, 3); j > 0; j--) plan.set(rng.int(commitsBeforeCalm), rng.pick(faults));
      await survives(script, plan);
    }
  }
});
