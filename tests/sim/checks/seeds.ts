/** Runs a batch of seeds as a test. */
import assert from "node:assert/strict";
import { reportOf } from "../report.ts";
import { Tally } from "../tally.ts";

/** The fast tier runs seeds 1 to this one, and the system tier goes on from there. */
export const FAST_SEEDS = 7;

/**
 * Asserts that no seed breaks a rule, and that everything in `required` happened at least once. After `atLeast` seeds it
 * stops as soon as that has happened.
 */
export async function assertSeedsHold(
  { from, count, atLeast = count }: { from: number; count: number; atLeast?: number },
  required: readonly string[],
): Promise<void> {
  // The seeds run on the test's thread, because a worker would compile the service again.
  const tally = new Tally();
  for (let seed = from; seed < from + count; seed++) {
    const { violation, deterministic, counts } = await reportOf(seed),
      hint = `see deno task sim --seed ${seed}`;
    assert.equal(violation, null, `seed ${seed}: ${violation?.rule} ${violation?.what}; ${hint}`);
    assert.ok(deterministic, `seed ${seed} has two different traces; ${hint}`);
    tally.add(counts);
    if (seed - from >= atLeast && tally.missing(required).length === 0) break;
  }
  assert.deepEqual(tally.missing(required), [], "what never happened was not tested");
}
