/** The fast path of `emit` is a shortcut for `size_of`, and must never be more generous. */
import assert from "node:assert/strict";
import { Rng } from "../../../sim/rng.ts";
import { outbox, postgres } from "./outbox_world.ts";

const PIECES = [
  "a",
  "Z",
  "7",
  ".",
  "..",
  "_",
  "-",
  "/",
  ":",
  " ",
  "\n",
  "\u007f",
  "é",
  '"',
  "\\",
  "{",
  "*",
  "ten_",
];
const WHOLE = [null, "", "ten_01K6H0Q2V9ZC3M5N7P9R1S3T5V", "x".repeat(240), '"'.repeat(200), "x".repeat(257)];
const DATA = ["{}", ' {"é":"\u{1F600}"}', "[]", "null", null];

Deno.test(
  "outbox in PostgreSQL: emit accepts and refuses as size_of does, and never stores a smaller size",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), rng = new Rng(1), counts = { fast: 0, general: 0, refused: 0 };
    const name = (): string | null => {
      if (rng.chance(0.6)) return "plain";
      if (rng.chance(0.3)) return rng.pick(WHOLE);
      return Array.from({ length: rng.between(1, 3) }, () => rng.pick(PIECES)).join("");
    };
    const result = (sql, values) => app.rows(sql, values).then(([row]) => row.result, (error) => error);
    for (let i = 0; i < 1_500; i++) {
      const values = [name(), name(), name(), rng.chance(0.8) ? "{}" : rng.pick(DATA), name()];
      const least = await result("select pylota.size_of($1, $2, $3, $4, $5) as result", values);
      const id = await result("select pylota.emit($1, $2, $3, $4, $5) as result", values);
      if (least instanceof Error) {
        assert.equal(id.message, least.message, JSON.stringify(values));
        counts.refused++;
        continue;
      }
      const size = await result("delete from pylota.outbox where id = $1 returning size as result", [id]);
      assert.ok(Number(size) >= Number(least), JSON.stringify([values, size, least]));
      counts[size === least ? "general" : "fast"]++;
    }
    assert.ok(Object.values(counts).every((count) => count > 100), JSON.stringify(counts));
  }),
);

Deno.test(
  "outbox in PostgreSQL: an owner gets the same lock on emit's fast path and on its general path",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    async function locksOf(owner, isolation) {
      await app.run(`begin isolation level ${isolation}`);
      await app.rows("select pylota.emit('shop', $1, 'order.paid', '{}')", [owner]);
      const [{ locks }] = await app.rows("select current_setting('pylota.owners') as locks");
      await app.run("rollback");
      return locks;
    }
    for (const owner of [null, ...Array.from({ length: 30 }, (_, i) => `order/${i}`)]) {
      assert.equal(await locksOf(owner, "read committed"), await locksOf(owner, "serializable"), owner);
    }
  }),
);
