/** How a process divides its file descriptors. */
import assert from "node:assert/strict";
import { descriptorNotes, divideDescriptors } from "../../../lib/settings/descriptor_budget.ts";

Deno.test("descriptors: clients and attempts fit the limit, and the operator hears of each reduction", () => {
  for (
    const [limit, maxAttempts, inbound, outbound, attempts, notes] of [
      [1_024, null, 332, 500, 375, 1],
      [4_096, null, 1_561, 2_343, 1_757, 1],
      [9_749, null, 4_095, 5_462, 4_096, 1],
      [9_750, null, 4_096, 5_462, 4_096, 0],
      [1_024, 30, 792, 40, 30, 1],
      [9_750, 30, 4_096, 5_462, 30, 0],
      [20_000, 20_000, 4_096, 15_712, 11_784, 1],
    ] as const
  ) {
    const budget = divideDescriptors({ maxAttempts, outboxes: 0 }, (enough) => Math.min(limit, enough));
    assert.deepEqual(
      [budget.inbound, budget.outbound, budget.attempts, descriptorNotes(budget).length],
      [inbound, outbound, attempts, notes],
    );
  }
});
