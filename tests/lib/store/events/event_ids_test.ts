/** Events are found by either of their ids, within a scope, whatever others call theirs. */
import assert from "node:assert/strict";
import { type EventKey, type GivenId, type PartnerId, type TenantId, ulidFrom } from "../../../../lib/ids.ts";
import { keysOfIds } from "../../../../lib/store/events/event_ids.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../../../lib/store/rows/owners.ts";
import { type Scope, tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { fc, runs } from "../../../support/runs.ts";
import { openMemoryStore } from "../../../support/memory_store.ts";
import { sized } from "../../../support/sizes.ts";

const PARTNER = "ptn_1" as PartnerId;
const tenantOf = (n: number) => `ten_${n}` as TenantId;
const keyOf = (n: number) => ulidFrom(n, new Uint8Array(10)) as EventKey;

Deno.test("a producer's id finds all its events of a scope, whoever else uses it", async () => {
  const event = fc.record({
    id: fc.constantFrom("a", "ab", "b"),
    kind: fc.constantFrom<OwnerRef["kind"]>("custom", "mailbox"),
    tenant: fc.nat(7),
    owner: fc.constantFrom("x", "y", "ÿ"),
  });
  await fc.assert(
    fc.property(
      fc.uniqueArray(event, { selector: (one) => JSON.stringify(one), maxLength: 30 }),
      fc.uniqueArray(fc.nat(7), { maxLength: 5 }),
      async (events, ofPartner) => {
        using kv = await openMemoryStore();
        for (const n of ofPartner) await kv.set(tenantKeys.tenantOfPartner(PARTNER, tenantOf(n)), true);
        for (const [n, { id, kind, tenant, owner }] of events.entries()) {
          const at = eventKeys.eventAlias(id as GivenId, { kind, tenant: tenantOf(tenant), id: owner });
          await kv.set(at, { key: keyOf(n) });
        }
        const scopes: [Scope, (tenant: number) => boolean][] = [
          [{ level: "platform" }, () => true],
          [{ level: "partner", partner: PARTNER }, (tenant) => ofPartner.includes(tenant)],
          [{ level: "tenant", tenant: tenantOf(3) }, (tenant) => tenant === 3],
        ];
        for (const [scope, within] of scopes) {
          const wanted = events.flatMap(({ id, tenant }, n) =>
            id === "a" && within(tenant) ? [keyOf(n)] : []
          );
          assert.deepEqual(
            (await keysOfIds(kv, ["a"], scope, () => true)).sort(),
            wanted.sort(),
            scope.level,
          );
        }
      },
    ),
    runs(sized(20, 100)),
  );
});
