/** Runs a batch of seeds as a test. */
import assert from "node:assert/strict";
import { runBatch } from "../batch.ts";

/** The fast tier runs seeds 1 to this one, and the system tier goes on from there. */
export const FAST_SEEDS = 7;

/** Asserts that no seed breaks a rule, and that everything in `required` happened at least once. */
export async function assertSeedsHold(
  { from, count }: { from: number; count: number },
  required: readonly string[],
): Promise<void> {
  // One thread: other test files use the other cores.
  const { failed: [first], reports, tally } = await runBatch(from, count, 1);
  assert.equal(
    first,
    undefined,
    `seed ${first?.seed}: ${first?.violation?.rule} ${first?.violation?.what}; see deno task sim --seed ${first?.seed}`,
  );
  assert.equal(reports, count);
  assert.deepEqual(tally.missing(required), [], "what never happened was not tested");
}
