/** Rows of a store in memory stay in order, however many there are. */
import assert from "node:assert/strict";
import { OrderedRows } from "../ordered_rows.ts";
import { Rng } from "../rng.ts";

Deno.test("ordered rows: ranges of thousands of rows are those of a sorted list", () => {
  const rng = new Rng(1), rows = new OrderedRows<string>(), plain = new Set<string>();
  const key = () => String(rng.int(6_000));
  // Grows, shrinks to nothing and grows again.
  for (const deletes of [0.1, 0.9, 1, 0.1]) {
    for (let step = 0; step < 6_000; step++) {
      const one = key();
      if (rng.chance(deletes)) rows.delete(one), plain.delete(one);
      else rows.set(one, one), plain.add(one);
    }
    if (deletes === 1) { for (const one of [...plain]) rows.delete(one), plain.delete(one); }
    const sorted = [...plain].sort();
    for (let read = 0; read < 200; read++) {
      const [start, end] = [key(), key()], limit = rng.pick([1, 7, Infinity]), reverse = rng.chance(0.5);
      const inside = sorted.filter((one) => start <= one && one < end);
      if (reverse) inside.reverse();
      assert.deepEqual(rows.range(start, end, limit, reverse), inside.slice(0, limit));
    }
  }
});
