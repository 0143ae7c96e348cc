/** A command that arrives while its owner's turn is running. */
import assert from "node:assert/strict";
import { TENANT_CACHE_MS } from "../../../actors/outbox/owner.ts";
import { ownerName } from "../../../lib/store/orders.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { world } from "../../support/owner_world.ts";

const append = (tx) => tx.append({ type: "order.paid", data: {} });

Deno.test("Q1: an event that is sent after ordering began is in order, also behind a slow turn", () =>
  world(async (w) => {
    const owner = { kind: "custom", tenant: w.tenant.id, id: "order-1" }, endpoint = "whk_1";
    let late;
    await w.owners.run(owner, async (tx) => {
      await w.kv.set(orderKeys.ordering(), true);
      await w.kv.set(orderKeys.orders(w.tenant.id), { [endpoint]: 1 });
      w.clock.now += TENANT_CACHE_MS;
      late = w.owners.run(owner, append);
      await append(tx);
    });
    assert.equal((await late).sequence, 2);
    const line = await w.kv.get(orderKeys.line({ endpoint, order: 1, owner: ownerName(owner) }));
    assert.equal(line.value?.from, 2);
  }));
