/**
 * Sizes of the tests that are costly at their full size. The fast tier runs them small. CI runs each file
 * that imports this one again with `--full`.
 */
import process from "node:process";

/** The fast tier sets the variable, unless it is given `--full`. */
export const IS_QUICK: boolean = process.env.TEST_QUICK === "1";

export const sized = <T>(quick: T, full: T): T => IS_QUICK ? quick : full;

/** The last two of many similar cases, such as releases. At full size, all of them. */
export const sampleOf = <T>(cases: readonly T[]): T[] => cases.slice(sized(-2, 0));

/**
 * Registers a test that has no small size, because it must exceed one of the product's limits. It is no wrapper, because
 * reports name the file that calls `Deno.test`.
 */
export const fullSizeTest: (name: string, test: () => void | Promise<void>) => void = IS_QUICK
  ? () => {}
  : globalThis.Deno?.test;

/**
 * For the system tier, whose tests may repeat the same assertions over many seeds, releases or pages. It runs a sample
 * of those cases, unless it is given `--full`, as in the long tier.
 */
export const sampled = <Sample, All>(sample: Sample, all: All): Sample | All =>
  process.env.TEST_SAMPLE === "1" ? sample : all;
