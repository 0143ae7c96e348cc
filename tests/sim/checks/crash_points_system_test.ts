/**
 * A scenario is run once for each of its commits, and the isolate is killed just before or after that commit.
 * Then it starts again and drains the store. The same with lost answers, and with several crashes.
 */
import assert from "node:assert/strict";
import { sampled } from "../../support/sizes.ts";
import { scenario } from "../scenario.ts";
import { Rng } from "../rng.ts";
import { runScript } from "../seed.ts";
import { type Plan, survives, survivesEveryCrash } from "./crashes.ts";

const SCRIPTS = [scenario(36), scenario(30), scenario(92, 1)];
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

Deno.test("outbox_at_least_once: a crash before or after any commit of a scenario loses and leaks nothing", async () => {
  const met = new Set<string>();
  for (const script of SCRIPTS) {
    for (const what of await survivesEveryCrash(script)) met.add(what);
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
    for (let i = 0; i < sampled(10, 40); i++) {
      const plan: Plan = new Map();
      for (let j = rng.between(1, 3); j > 0; j--) plan.set(rng.int(commitsBeforeCalm), rng.pick(faults));
      await survives(script, plan);
    }
  }
});
