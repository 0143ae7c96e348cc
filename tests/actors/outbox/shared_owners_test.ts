/** When an isolate reserves the meta rows of its owners, and that it releases each. The store's part is tested on PostgreSQL. */
import assert from "node:assert/strict";
import { makeOwners, type Owners } from "../../../actors/outbox/owner.ts";
import { ApiError } from "../../../lib/errors.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import { type World, world } from "../../support/owner_world.ts";
import { watch } from "../../support/watched_kv.ts";
import { turn } from "../../support/within.ts";

/** A second isolate, on a store that counts reservations. `w.owners` is the first. */
function secondIsolate(w: World) {
  const reservations = { asked: 0, held: 0, grants: true };
  const reserve: Kv["reserve"] = async (key) => {
    reservations.asked++;
    if (!reservations.grants) return null;
    reservations.held++;
    return { entry: await kv.get(key), release: () => void reservations.held-- };
  };
  const kv: Kv = { ...watch(w.kv), reserve };
  const owners = makeOwners({ ...w, kv });
  const owner: OwnerRef = { kind: "custom", tenant: w.tenant.id, id: "order-1" };
  const append = async (by: Owners) => {
    const { sequence } = await by.run(owner, (tx) => tx.append({ type: "order.paid", data: {} }));
    await turn();
    return sequence;
  };
  /** Three appends, of which the last meets a stale counter. */
  const conflict = async () => {
    for (const by of [owners, w.owners, owners]) await append(by);
  };
  return { owners, owner, reservations, append, conflict };
}

Deno.test("owners: an isolate reserves only while another one writes to its owners", () =>
  world(async (w) => {
    const { owners, reservations, append, conflict } = secondIsolate(w);
    await append(owners);
    await append(owners);
    assert.equal(reservations.asked, 0);
    await conflict();
    assert.equal(reservations.asked, 1);
    for (let i = 0; i < 3; i++) {
      w.clock.now += 9 * SECOND_MS;
      await append(w.owners);
      await append(owners);
    }
    assert.equal(reservations.asked, 4, "each foreign write that it reads prolongs it");
    w.clock.now += 9 * SECOND_MS;
    await append(owners);
    w.clock.now += 9 * SECOND_MS;
    await append(owners);
    assert.deepEqual([reservations.asked, reservations.held], [5, 0]);
  }));

Deno.test("owners: a reservation ends with its commands, also when they write nothing or throw", () =>
  world(async (w) => {
    const { owners, owner, reservations, conflict } = secondIsolate(w);
    await conflict();
    assert.equal(await owners.run(owner, () => reservations.held), 1);
    await turn();
    const refusal = new ApiError("invalid_state", "Cannot ship: the order is not paid.", "Pay it first.");
    await assert.rejects(owners.run(owner, () => Promise.reject(refusal)), refusal);
    await turn();
    owners.expect(owner); // no command follows
    await turn();
    assert.deepEqual([reservations.asked, reservations.held], [3, 0]);
  }));

Deno.test("O2: a write that ignores a reservation, or one that is not granted, costs no number", () =>
  world(async (w) => {
    const { owners, owner, reservations, append, conflict } = secondIsolate(w);
    await conflict();
    let runs = 0;
    const { sequence } = await owners.run(owner, async (tx) => {
      if (runs++ === 0) await append(w.owners);
      return await tx.append({ type: "order.paid", data: {} });
    });
    assert.deepEqual([runs, sequence], [2, 5]);
    await turn();
    reservations.grants = false;
    assert.deepEqual([await append(w.owners), await append(owners)], [6, 7]);
    assert.equal(reservations.held, 0);
  }));
