/** An erasure that is repeated on a restored store. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { ownerKeys } from "../../../../lib/store/rows/owners.ts";
import { events } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { sceneOf, URL } from "../cancel/support.ts";

Deno.test("erasure of an owner: both passes spare the events from `before` on, whatever holes the sequences have", () =>
  world(async (w) => {
    const s = await sceneOf(w), owner = { kind: "custom", tenant: s.tenant.id, id: "owner" } as const;
    await s.append(2);
    await w.store.set(ownerKeys.ownerMeta(owner), 10 ** 15);
    await s.restart();
    await s.append();
    await w.advance(1);
    const before = w.now();
    await s.append();
    await w.advance(5 * SECOND_MS);
    await s.append();
    const erasure = await w.done(
      s.current().system.erasures.eraseOwner(s.tenant.id, "owner", () => [], before),
    );
    assert.deepEqual([erasure.events, erasure.completed_at], [3, w.now()]);
    await s.sweep();
    const stored = (await events(w.store)).flatMap(({ row }) =>
      row.seq === null ? [] : [[row.seq, row.erased]]
    );
    assert.deepEqual(stored, [[1, true], [2, true], [1e15 + 1, true], [1e15 + 2, false], [1e15 + 3, false]]);
  }));

for (const what of ["events", "owner"]) {
  Deno.test(`erasure of ${what} with deliveries off: neither a dead claim nor a Fanout job sends them`, () =>
    world(async (w) => {
      const s = await sceneOf(w);
      w.net.at(URL, "hang");
      const [claimed] = await s.append();
      await w.advance(3 * SECOND_MS);
      await s.restart({ deliveries: false });
      const [unrouted] = await s.append(), { erasures } = s.current().system;
      if (what === "owner") await w.done(erasures.eraseOwner(s.tenant.id, "owner", () => [], w.now() + 1));
      else {for (const { key } of [claimed!, unrouted!]) {
          await w.done(erasures.eraseEvent(s.tenant.id, key, []));
        }}
      await s.restart();
      await w.advance(10 * SECOND_MS);
      assert.deepEqual(s.sent(), [claimed!.id]);
      assert.deepEqual(
        await Promise.all([claimed!, unrouted!].map(s.outcomes)),
        Array(2).fill(["event_unavailable"]),
      );
    }));
}
