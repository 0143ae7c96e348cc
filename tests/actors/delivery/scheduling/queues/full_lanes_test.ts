/** The pump's rounds while many endpoints have due jobs and no room for them. */
import assert from "node:assert/strict";
import { QueuePump } from "../../../../../actors/delivery/scheduling/pump/queue_pump.ts";
import { world } from "../../../../support/world.ts";

for (
  const [lane, admission, waitMs] of [["a full lane", { waitMs: 60_000, isBusy: true }, 40], [
    "room",
    () => {},
    1,
  ]]
) {
  Deno.test(`F1: after a visit that finds ${lane}, a wake-up that is 1 ms away waits ${waitMs} ms`, () =>
    world(async (w) => {
      const { flow: { pump }, jobs, committer, ids } = w.first.system;
      await pump.stop();
      const item = {
        event: ids.ulid(),
        id: ids.next("event"),
        type: "order.paid",
        attempt: 1,
        first: 1,
        replay: false,
      };
      const writes = [0, 1].flatMap((ms) =>
        jobs.write({ v: 1, kind: "deliver", endpoint: `whk_${ids.ulid()}`, items: [item] }, w.now() + ms)
          .writes
      );
      await committer.commit({ checks: [], writes });
      const look = await new QueuePump({ ...pump.d, admitQueued: () => admission, take() {} }, pump).look();
      assert.deepEqual([await Promise.all(look.claims), look.next - w.now()], [[true], waitMs]);
    }));
}
