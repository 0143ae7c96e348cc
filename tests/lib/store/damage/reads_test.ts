/** Reads of a Deno KV file whose rows are damaged at random. Deno KV itself names no key for them. */
import assert from "node:assert/strict";
import { reportOnly } from "../../../../lib/store/damage/row_guard.ts";
import { openStore } from "../../../support/deno_store.ts";
import { inFolder } from "../../../support/folder.ts";
import { seeded } from "../../../support/manual_time.ts";
import { cutInFile } from "./support.ts";

const TAILS = [["a"], ["a", "b"], ["a", 0], ["a\0"], ["ab"], ["é"], [-1], [0], [255, "x"], [1790000000000], [
  true,
]];
const KEYS = TAILS.map((tail) => ["app", ...tail]);

Deno.test("K3: any range gives its intact rows up to its limit, and names the damaged ones", () =>
  inFolder(async (folder) => {
    const { kv, rowGuard } = await openStore(`${folder}/pm.db`),
      unit = seeded(1),
      draw = (n) => Math.floor(unit() * n);
    using _ = { [Symbol.dispose]: () => kv.close() };
    for (const key of KEYS) await kv.atomic().set(key, { text: "value" }).commit();
    for (let round = 0; round < 6; round++) {
      const damaged = KEYS.filter(() => unit() < 0.4), found = new Set();
      const restores = damaged.map((key) => cutInFile(`${folder}/pm.db`, key, 1 + draw(8)));
      rowGuard.handler = null;
      await assert.rejects(Array.fromAsync(kv.list({ prefix: ["app"] })), {
        name: "DamagedRowError",
        key: damaged[0],
      });
      rowGuard.handler = reportOnly((key) => found.add(JSON.stringify(key)));
      const from = draw(5), to = 6 + draw(5);
      for (
        const [selector, keys, limit] of [
          [{ start: KEYS[from], end: KEYS[to] }, KEYS.slice(from, to), 1 + draw(5)],
          [{ prefix: ["app"], start: KEYS[from] }, KEYS.slice(from), 1 + draw(5)],
          [{ prefix: [] }, KEYS, undefined],
        ]
      ) {
        for (const reverse of [round % 2 === 0, round % 2 === 1]) {
          const intact = (reverse ? keys.toReversed() : keys).filter((key) => !damaged.includes(key));
          assert.deepEqual(
            await Array.fromAsync(kv.list(selector, { limit, reverse }), ({ key }) => key),
            intact.slice(0, limit),
          );
        }
      }
      assert.deepEqual(found, new Set(damaged.map((key) => JSON.stringify(key))));
      for (const restore of restores) restore();
    }
  }));
