/**
 * The simulator's model proves that its runs drop nothing. So whatever the check for dropped deliveries would repair in
 * them is a false alarm. Ordinary runs keep the check off, so that it hides no fault of the pipeline.
 */
import assert from "node:assert/strict";
import { runScript, scriptOf } from "../seed.ts";

const SEEDS = 12;

Deno.test("J1: the check for dropped deliveries finds nothing in simulated runs", async () => {
  let checked = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const script = scriptOf(seed);
    // The check cannot pass an event whose row the store refuses to read, and rightly reports itself as stuck.
    const steps = script.steps.filter(({ kind }) => kind !== "poison");
    const { violation, counts } = await runScript({
      ...script,
      steps,
      config: { ...script.config, repairs: true },
    });
    assert.equal(violation, null, `seed ${seed}: ${violation?.rule} ${violation?.what}`);
    checked += new Map(counts).get("checked_for_drops") ?? 0;
  }
  assert.ok(checked > 100 * SEEDS, `${checked} events were checked`);
});
