/**
 * fast-check with a fixed seed, so that a property fails in every run or in none. Tests import `fc` from here.
 *
 * `FUZZ_RUNS=5000` explores: it draws a new seed, and raises the number of runs where `runs` gives it. `FUZZ_SEED=123`
 * (with `FUZZ_PATH=1:0`) repeats a run that failed: fast-check prints both with the smallest input that fails.
 */
import process from "node:process";
import * as fc from "fast-check";

const SEED = process.env.FUZZ_SEED ?? (process.env.FUZZ_RUNS !== undefined ? null : "1");
if (SEED !== null) fc.configureGlobal({ seed: Number(SEED) });

export { fc };

/** Options of `fc.assert`. @param least runs in the suite */
export function runs<T>(least: number): fc.Parameters<T> {
  const more = Number(process.env.FUZZ_RUNS ?? 0);
  return {
    numRuns: Math.max(least, more),
    ...(process.env.FUZZ_PATH !== undefined ? { path: process.env.FUZZ_PATH } : {}),
  };
}

/**
 * A text with one change: a character added, removed, replaced or doubled, a part moved, or its case changed.
 */
export function mutated(of: fc.Arbitrary<string>, put: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const step = fc.record({
    kind: fc.constantFrom("put", "cut", "replace", "double", "move", "case"),
    at: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
    length: fc.integer({ min: 1, max: 6 }),
    text: put,
  });
  return fc.tuple(of, fc.array(step, { minLength: 1, maxLength: 4 })).map(([text, steps]) =>
    steps.reduce((now, { kind, at, length, text: put }) => {
      const i = Math.floor(at * (now.length + 1)), head = now.slice(0, i), rest = now.slice(i);
      switch (kind) {
        case "put":
          return head + put + rest;
        case "cut":
          return head + rest.slice(length);
        case "replace":
          return head + put + rest.slice(length);
        case "double":
          return head + rest.slice(0, length) + rest;
        case "move":
          return rest + head;
        default:
          return head + (i % 2 ? rest.toUpperCase() : rest.toLowerCase());
      }
    }, text)
  );
}
