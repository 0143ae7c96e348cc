/** Which keys may still read the metrics while the store is away. */
import assert from "node:assert/strict";
import { KEY_CACHE_MS, makeKeyCache } from "../../../actors/accounts/key_cache.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";

Deno.test("keys: a row stays known until it is unused for 15 minutes, or is found to be deleted", async () => {
  using kv = await Deno.openKv(":memory:");
  let now = MINUTE_MS;
  const cache = makeKeyCache({ kv, now: () => now }), row = { name: "scraper" };
  await kv.set(controlKeys.apiKey("a"), row);
  assert.equal(cache.lastKnown("a"), null);
  await cache.get("a");
  for (const [extraMs, expected] of [[0, row], [0, row], [1, null]] as const) {
    now += 15 * MINUTE_MS + extraMs;
    assert.deepEqual(cache.lastKnown("a"), expected);
  }
  await cache.get("a");
  await kv.delete(controlKeys.apiKey("a"));
  now += KEY_CACHE_MS;
  assert.deepEqual([await cache.get("a"), cache.lastKnown("a")], [null, null]);
});
