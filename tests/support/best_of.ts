/** Measures on a shared machine. A cost that has its reason in the work comes again each time. One that others caused does not. */
import { pause } from "./within.ts";

const TRIES = 3;
/** A shared machine has slow spells. Tries that follow each other at once would all fall into the same one. */
const BETWEEN_TRIES_MS = 3_000;

/** The first measure that is at most `allowed`, or else the least of all tries. */
export async function bestOf(measure: () => Promise<number>, allowed: number): Promise<number> {
  let best = await measure();
  for (let i = 1; i < TRIES && best > allowed; i++) {
    await pause(BETWEEN_TRIES_MS);
    best = Math.min(best, await measure());
  }
  return best;
}
