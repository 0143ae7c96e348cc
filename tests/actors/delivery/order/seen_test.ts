/** What a line has seen, against a plain set. */
import assert from "node:assert/strict";
import { firstUnseen, isSeen, withSeen } from "../../../../actors/delivery/order/seen.ts";
import type { LineRow } from "../../../../lib/store/rows/order.ts";
import { fc } from "../../../support/runs.ts";

Deno.test("order: a line knows which events it has seen, in whatever order they came", async () => {
  const all = Array.from({ length: 20 }, (_, i) => i + 1);
  await fc.assert(fc.property(fc.shuffledSubarray(all), (came) => {
    const row = came.reduce<LineRow>((row, seq) => withSeen(row, seq)!, { from: 1, seen: 0, turn: 0 });
    assert.deepEqual(new Set(all.filter((seq) => isSeen(row, seq))), new Set(came));
    assert.equal(firstUnseen(row), all.find((seq) => !came.includes(seq)) ?? 21);
  }));
});
