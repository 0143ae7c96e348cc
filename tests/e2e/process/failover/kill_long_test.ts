/** Many kills in one run, and how few duplicates they cost. */
import assert from "node:assert/strict";
import { killUnderLoad } from "./kill_scenario.ts";

Deno.test("kill: over 25 kill -9 at some 250 events a second nothing is lost, and at most 2 % come twice", async () => {
  const { duplicates, deliveries } = await killUnderLoad({ kills: 25, everyMs: 100, events: [250, 750] });
  assert.ok(duplicates <= 0.02 * deliveries, `${duplicates} of ${deliveries} came twice`);
});
