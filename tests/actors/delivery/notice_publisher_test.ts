/** A notice about one endpoint reaches every instance's directory, and leaves the other endpoints cached. */
import assert from "node:assert/strict";
import { FAILURES_TO_TELL } from "../../../actors/delivery/endpoints/notices.ts";
import { namedBetween, naming } from "../../../actors/delivery/endpoints/revision.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { world } from "../../support/world.ts";

const DOWN = "https://hooks.example.com/down";

async function targetOf({ system: { directory } }, tenant) {
  await directory.refresh();
  return (await directory.candidates({ tenant: tenant.id, partner: null }))[0];
}

for (const isStopping of [false, true]) {
  Deno.test(`F1: a notice${isStopping ? " during a stop" : ""} outdates only its own endpoint, in every instance`, () =>
    world(async (w) => {
      const instances = [w.first, await w.isolate()], failing = await w.tenant(), healthy = await w.tenant();
      await w.endpoint(failing, DOWN);
      await w.endpoint(healthy, "https://hooks.example.com/up");
      w.net.at(DOWN, () => w.later(100, 500));
      const cached = [];
      for (const instance of instances) {
        await targetOf(instance, failing);
        cached.push(await targetOf(instance, healthy));
      }
      await w.done(w.append(failing, FAILURES_TO_TELL));
      const stopped = isStopping && w.first.system.stop(SECOND_MS);
      await w.advance(SECOND_MS);
      await stopped;
      for (const [i, instance] of instances.entries()) {
        assert.ok(
          (await targetOf(instance, failing)).row.told?.failing_since,
          `instance ${i} sees the notice`,
        );
        assert.equal(await targetOf(instance, healthy), cached[i]);
        const list = () => instance.system.directory.candidates({ tenant: failing.id, partner: null });
        assert.equal(await list(), await list(), "the filters' index is kept");
      }
    }));
}

Deno.test("revision: more names than it holds outdate every endpoint", () => {
  const ids = Array.from({ length: 33 }, (_, i) => `whk_${i}`), before = naming("01K6", ["whk_a"]);
  assert.deepEqual(namedBetween(before, naming(before, ids.slice(1))), ids.slice(1));
  assert.equal(namedBetween(before, naming(before, ids)), null);
});
