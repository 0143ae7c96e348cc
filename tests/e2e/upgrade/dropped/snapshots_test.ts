/** The check for dropped deliveries reads the rows of every release, and takes none of their deliveries for dropped. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { check } from "../../../actors/delivery/repair/support.ts";
import { makeIsolate } from "../../../support/isolate.ts";
import { opened, RELEASES } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";
import { sampleOf } from "../../../support/sizes.ts";

for (const release of sampleOf(RELEASES)) {
  Deno.test(`upgrade from ${release}: a healthy store has nothing to repair`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now + MINUTE_MS;
      w.isolates.push(makeIsolate(w, "not started", {}));
      const { events, dropped } = await check(w);
      assert.ok(events > 0);
      assert.equal(dropped, 0);
    }));
}
