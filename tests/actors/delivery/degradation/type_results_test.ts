/** Results by type count deliveries, not attempts, and are bounded in number. */
import assert from "node:assert/strict";
import { resultsByType } from "../../../../actors/delivery/stats/type_results.ts";
import { Stats } from "../../../../actors/delivery/stats/stats.ts";
import { readHours } from "../../../support/hours.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { BAD, GOOD, shop, times } from "./support.ts";

Deno.test(
  "results by type follow events through retries and a resend, and keep room for a failing type",
  shop(async (e, { w, site, tenant, endpoint: { id } }) => {
    const { system } = w.first, stats = new Stats({ ...system, instance: "a" });
    system.flow.recorder.d.recorded = stats.recorded;
    const results = async (): Promise<string[]> => {
      await w.jump(2_000);
      await w.done(stats.flush());
      return resultsByType(id, await readHours(w.store, id, w.now()), await w.done(system.backlog.read(id)))
        .map(({ type, delivered, undelivered, last }) =>
          `${type} ${delivered} ${undelivered} ${last?.http_status}`
        );
    };
    await e.send(times(2, GOOD));
    await e.send(Array.from({ length: 40 }, (_, i) => `order.step_${i}`));
    const [first] = await w.append(tenant, [{ type: BAD }, { type: BAD }]);
    await w.settle();
    const all = await results();
    assert.deepEqual([all.length, all[0], all[1], all.at(-1)], [
      32,
      `${BAD} 0 2 422`,
      `${GOOD} 2 0 200`,
      "null 11 0 200",
    ]);
    await w.jump(2 * MINUTE_MS);
    assert.equal((await results())[0], `${BAD} 0 2 422`, "they have run out of attempts");
    e.respond(200);
    for (let i = 0; i < 2; i++) {
      await site.ok("POST", `${e.path}/replay`, { event_ids: [first!.id] });
      await w.advance(2_000);
      assert.equal((await results())[0], `${BAD} ${i + 1} 1 200`);
    }
  }, [60]),
);
