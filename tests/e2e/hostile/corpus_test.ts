/** A new field or form needs a hostile text. */
import assert from "node:assert/strict";
import { corpusProblems } from "./corpus.ts";

Deno.test("L1: every door has a hostile text, and every text a door", () => {
  assert.deepEqual(corpusProblems(), []);
});
