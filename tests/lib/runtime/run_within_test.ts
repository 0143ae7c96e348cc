/** A process can be paused at any point of work with a deadline: by a limit on its processor time, or with its machine. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { currentHost } from "../../support/host.ts";

test("L1: work that is done counts, also when a pause has made it late", () => {
  let now = 0;
  const work = () => (now = 1_000, "done");
  assert.equal(currentHost().cpu.runWithin(500, work, () => now), "done");
});
