/** The lazy k-way merge. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type LazyStream, mergedLazily } from "../../lib/merged.ts";

Deno.test("mergedLazily: yields each key of any streams once, newest first", async () =>
  await fc.assert(
    fc.property(
      fc.array(fc.uniqueArray(fc.integer({ min: 100, max: 199 }), { maxLength: 5 }), {
        maxLength: 80,
        size: "max",
      }),
      async (lists) => {
        const streams = lists.map((numbers): LazyStream<{ key: string }> => {
          const keys = numbers.map(String).sort().reverse();
          return { newest: keys[0], open: () => Promise.resolve(keys.map((key) => ({ key }))) };
        });
        assert.deepEqual(
          await Array.fromAsync(mergedLazily(streams), ({ key }) => key),
          [...new Set(lists.flat().map(String))].sort().reverse(),
        );
      },
    ),
    { seed: 1, numRuns: 50 },
  ));
