/** Events without an owner: no number, no counter, and an id of the producer's own counts among them alone. */
import assert from "node:assert/strict";
import { makeEventTypes } from "../../../actors/event_types/event_types.ts";
import { type AppendDeps, appendEvents } from "../../../actors/ingest/append_events.ts";
import { makeOwners, type Owners } from "../../../actors/outbox/owner.ts";
import { catalogue } from "../../../actors/owner_kinds.ts";
import type { GivenId } from "../../../lib/ids.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { nobody, ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { type World, world } from "../../support/owner_world.ts";

const append = (owners: Owners, owner: OwnerRef, event_id?: string) =>
  owners.run(
    owner,
    (tx) => tx.append({ type: "order.paid", data: 1, ...event_id && { event_id: event_id as GivenId } }),
  );

const countersOf = async ({ kv }: World) => (await Array.fromAsync(kv.list({ prefix: ["seq"] }))).length;

Deno.test("ownerless: an event without an owner has no number, and nothing counts it", () =>
  world(async (w) => {
    const free = nobody(w.tenant.id);
    await Promise.all([append(w.owners, free), append(w.owners, free, "paid-1"), append(w.owners, free)]);
    assert.deepEqual((await w.envelopes()).map((event) => event!.sequence), [null, null, null]);
    assert.equal(await countersOf(w), 0);
    await assert.rejects(
      w.owners.run(free, (tx) => tx.set(ownerKeys.ownerState(free, "count"), 1)),
      /O2/,
    );
  }));

Deno.test("O4: an event_id without an owner is one event among those of the tenant, whoever else gives it", () =>
  world(async (w) => {
    const free = nobody(w.tenant.id), elsewhere = makeOwners(w);
    const order: OwnerRef = { kind: "custom", tenant: w.tenant.id, id: "order-1" };
    // Two isolates look for the id at once, and neither finds it. The commit of one of them is refused.
    const all = await Promise.all(
      [w.owners, elsewhere, w.owners, elsewhere].map((owners) => append(owners, free, "paid-1")),
    );
    assert.deepEqual(all.map(({ duplicate }) => duplicate).sort(), [false, true, true, true]);
    assert.equal(new Set(all.map(({ id }) => id)).size, 1);
    assert.equal((await append(w.owners, order, "paid-1")).duplicate, false);
    assert.deepEqual((await w.envelopes()).map((event) => event!.sequence), [null, 1]);
  }));

Deno.test("O4: many events with ids of their own fit a store that takes few checks, and a second time none is made", () =>
  world(async (w) => {
    const types = makeEventTypes({ ...w, catalogue });
    await types.put(w.tenant.id, { name: "order.paid", description: "", schema: true, example: 1 });
    const run: AppendDeps["run"] = (owner, command) => w.owners.run(owner, command);
    const event = (n: number) => ({
      tenant: w.tenant.id,
      type: "order.paid",
      data: n,
      event_id: `n-${n}` as GivenId,
    });
    const sent = new Map(Array.from({ length: 60 }, (_, n) => [n, event(n)]));
    for (const duplicate of [false, true]) {
      const ends = await appendEvents({ owners: w.owners, run, types, newBudget: () => UNBOUNDED }, sent);
      const ended = Array.from(ends.values(), (end) => end instanceof Error ? end.message : end.duplicate);
      assert.deepEqual(ended, Array(60).fill(duplicate));
    }
    assert.equal((await w.envelopes()).length, 60);
  }));
