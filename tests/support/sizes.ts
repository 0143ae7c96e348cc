/**
 * Sizes of the tests that are costly at their full size. The fast tier runs them small. CI runs the whole tier
 * again with `--full`.
 */
import process from "node:process";

/** The fast tier sets the variable, unless it is given `--full`. */
export const IS_QUICK: boolean = process.env.TEST_QUICK === "1";

export const sized = <T>(quick: T, full: T): T => IS_QUICK ? quick : full;

/** The last two of many similar cases, such as releases. At full size, all of them. */
export const sampleOf = <T>(cases: readonly T[]): T[] => cases.slice(sized(-2, 0));

/** Registers a test that has no small size, because it must exceed one of the product's limits. */
export function fullSizeTest(name: string, test: () => void | Promise<void>): void {
  if (!IS_QUICK) Deno.test(name, test);
}
