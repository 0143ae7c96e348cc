/** A failover between the two reads that recognize a repeated event. */
import assert from "node:assert/strict";
import { customOwner } from "../../../actors/outbox/custom_owner.ts";
import { nobody } from "../../../lib/store/rows/owners.ts";
import { world } from "../../support/world.ts";

for (
  const [kind, ownerOf] of [["with", (tenant) => customOwner(tenant, "cart", "owner")], ["without", nobody]]
) {
  Deno.test(`O1: a repeated event ${kind} an owner is stored anew if a failover loses the first after its id was read`, () =>
    world(async (w) => {
      const { system, kv } = w.first, owner = ownerOf((await w.tenant()).id);
      const event = { type: "order.paid", identity: null, event_id: "order-1", data: {} };
      const send = () => w.done(system.owners.run(owner, (tx) => tx.append(event)));
      const { versionstamp: replicated } = await w.store.atomic().commit(), first = await send();
      kv.beforeRead = async ([, key]) => {
        if (key !== first.key) return;
        kv.beforeRead = null;
        for await (const row of w.store.list({ prefix: [] })) {
          if (row.versionstamp > replicated) await w.store.delete(row.key);
        }
      };
      const { duplicate, type, sequence } = await send();
      assert.deepEqual([duplicate, type, sequence], [false, event.type, first.sequence]);
    }));
}
