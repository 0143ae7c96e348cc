/** A backlog of events for several endpoints is opened as fast as its deliveries fit into memory. */
import assert from "node:assert/strict";
import { jobs } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";

const TYPE = "domain.created";

Deno.test("deliveries of a backlog for ten endpoints do not return to the store for lack of memory", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    for (let i = 0; i < 10; i++) {
      const { url } = await w.endpoint(tenant, `https://hooks${i}.example.com/in`, { events: [TYPE] });
      w.net.at(url, () => w.later(10, 200));
    }
    // One at a time: until it is fanned out, an event that is handed over in memory counts as one delivery.
    for (let i = 0; i < 40; i++) await w.done(w.append(tenant, [{ type: TYPE }]));
    assert.ok(w.first.system.flow.memory.size < 100, "most of the 400 deliveries wait in the store");
    for (let step = 0; step < 30; step++) {
      await w.advance(10);
      assert.deepEqual((await jobs(w)).filter(({ job }) => job.kind === "deliver"), []);
    }
    assert.equal(w.net.received.length, 400);
  }, { maxInFlight: 16 }));
