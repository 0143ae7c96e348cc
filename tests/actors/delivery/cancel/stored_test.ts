/** Stored cancellations cost the pipeline one read, fit the store, and stay for as long as a row needs them. */
import assert from "node:assert/strict";
import { deleteEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { endpointRow, jobs } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { complete } from "../../accounts/deletion/support.ts";
import { sceneOf, URL } from "./support.ts";

Deno.test("stored cancellations: many single ids and one long list are all kept, for days with deliveries off", () =>
  world(async (w) => {
    const s = await sceneOf(w), [kept, last, ...singles] = await s.append(32);
    for (const { key } of singles) assert.equal((await s.cancel({ keys: new Set([key]) })).count, 1);
    const others = Array.from({ length: 3_000 }, () => w.first.ids.ulid() as EventKey);
    assert.equal((await s.cancel({ keys: new Set([...others, last!.key]) })).count, 1);
    await w.jump(2 * DAY_MS);
    await s.sweep();
    await s.restart();
    await w.advance(5 * SECOND_MS);
    assert.deepEqual(s.sent(), [kept!.id]);
  }, { deliveries: false }));

Deno.test("stored cancellations: an empty list of events selects nothing", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await s.append();
    assert.deepEqual(await s.cancel({ keys: new Set() }), { count: 0, under_way: 0 });
    assert.deepEqual([await s.stored(), (await s.preview()).count], [0, 1]);
  }, { deliveries: false }));

Deno.test("stored cancellations: events and changes of the endpoint read them no more", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await s.cancel();
    await s.append();
    const families = new Set<unknown>();
    w.first.kv.beforeRead = (key) => void families.add(key[0]);
    await w.endpoint(s.tenant, `${URL}2`);
    await s.append(5);
    w.first.kv.beforeRead = null;
    assert.deepEqual([families.has("endpoint"), families.has("cancellation"), s.sent().length], [
      true,
      false,
      6,
    ]);
  }));

Deno.test("stored cancellations: each goes when no row needs it, and a dead letter does", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    w.net.at(URL, 500);
    const [stuck, other] = await s.append(2), id = w.first.ids.next("deadLetter");
    for (const { key, job } of await jobs(w)) {
      assert.ok(job.kind === "deliver");
      const [items, rest] = [true, false].map((is) =>
        job.items.filter(({ event }) => (event === stuck!.key) === is)
      );
      if (items!.length === 0) continue;
      await (rest!.length > 0 ? w.store.set(key, { ...job, items: rest }) : w.store.delete(key));
      const letter = { id, job: { ...job, items }, error: "deliver_failed", created_at: w.now() };
      await w.store.set(jobKeys.deadLetter(id), letter);
    }
    for (const { key } of [stuck!, other!]) await s.cancel({ keys: new Set([key]) });
    await s.sweep();
    assert.equal(await s.stored(), 1);
    await w.done(w.first.system.deliveries.redrive(id));
    await w.jump(10 * MINUTE_MS);
    await s.sweep();
    assert.deepEqual([await s.stored(), await s.outcomes(stuck!)], [0, [500, "cancelled"]]);
    assert.deepEqual((await endpointRow(w, s.id)).cancellations, { last: 2, stored: 0 });
  }));

Deno.test("stored cancellations: one stays while a Fanout job has an event from before it", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await w.done(w.first.system.flow.pump.stop());
    await s.append();
    await s.cancel();
    await s.sweep();
    assert.deepEqual([await s.stored(), (await jobs(w)).map(({ job }) => job.kind)], [1, ["fanout"]]);
  }, { hotHandOff: false }));

Deno.test("stored cancellations: they go with their endpoint, and with its tenant", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await s.cancel();
    await w.done(deleteEndpoint(w.first.system, s.id, null));
    await w.done(w.first.system.sweep());
    assert.equal(await s.stored(), 0);

    const other = await sceneOf(w);
    await other.cancel();
    await s.restart({ deliveries: false });
    await w.done(s.current().system.deleteTenant(other.tenant.id, null));
    await complete(w, s.current());
    assert.equal(await s.stored(), 0);
  }));
