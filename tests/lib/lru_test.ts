/** Bounded caches evict the least recently used entry, and nothing else. */
import assert from "node:assert/strict";
import { makeLru } from "../../lib/lru.ts";
import { Cache } from "../../lib/runtime/cache.ts";

Deno.test("lru: past the bound only the least recently used entry goes", () => {
  const lru = makeLru<string, number>(3);
  for (const key of ["a", "b", "c"]) lru.set(key, 0);
  lru.get("a");
  lru.has("b"); // not a use
  lru.set("d", 0);
  assert.deepEqual(["a", "b", "c", "d"].filter((key) => lru.has(key)), ["a", "c", "d"]);
});

Deno.test("lru: the bound is exact after entries were replaced, deleted and cleared", () => {
  const lru = makeLru<number, number>(3);
  for (let round = 0; round < 3; round++) {
    for (let n = 0; n < 10; n++) lru.set(n, -1), lru.set(n, n);
    lru.delete(8);
    lru.set(10, 10);
    assert.deepEqual(new Set(lru.values()), new Set([7, 9, 10]));
    lru.clear();
    assert.equal(lru.size, 0);
  }
});

Deno.test("cache: a hot key is loaded once, however many cold keys pass through", async () => {
  const cache = new Cache<string, void>(() => 0, 1_000, 10), loads: string[] = [];
  const get = (key: string) => cache.get(key, async () => void loads.push(key));
  for (let n = 0; n < 100; n++) await Promise.all([get("hot"), get(`cold ${n}`)]);
  assert.equal(loads.filter((key) => key === "hot").length, 1);
  loads.length = 0;
  for (const key of ["cold 91", "cold 99", "cold 90"]) await get(key);
  assert.deepEqual(loads, ["cold 90"]);
});
