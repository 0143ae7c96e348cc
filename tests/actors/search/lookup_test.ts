/** What a lookup in the search index reads. */
import assert from "node:assert/strict";
import type { Candidate } from "../../../actors/search/candidates.ts";
import { LateEvents } from "../../../actors/search/index/late_events.ts";
import { NameLookup } from "../../../actors/search/index/lookup.ts";
import { encodeBatch, poster, termOf } from "../../../actors/search/index/postings.ts";
import { type EventKey, ulidFloor } from "../../../lib/ids.ts";
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import { searchKeys } from "../../../lib/store/rows/search.ts";
import { world } from "../../support/world.ts";
import { counted, plant } from "./support.ts";

const SEED = 1, BATCHES = 100;

Deno.test("search index: a request reads a partition and the tail once, and only as far as it needs", () =>
  world(async (w) => {
    const { id: tenant } = await w.tenant(), commit = w.store.atomic();
    const startOf = (batch: number) => ulidFloor(w.now() - HOUR_MS + batch * SECOND_MS) as EventKey;
    const { partition } = termOf(SEED, "order-1"), post = poster(SEED), held = [90, 40, 0];
    for (let batch = 0; batch < BATCHES; batch++) {
      const names = { type: "order.paid", owner: "order-1", identity: null }, to = startOf(batch + 1);
      const event = post({ key: startOf(batch), tenant, partner: null, names });
      const row = held.includes(batch) ? encodeBatch([event], to)![partition]! : `${to} 000000*00000`;
      commit.set(searchKeys.postings(partition, startOf(batch)), row);
    }
    await commit.set(searchKeys.state(), { seed: SEED, upto: startOf(BATCHES) }).commit();
    const [recent] = await plant(w.store, [{ tenant, owner: "order-1", at: w.now() }]);
    const wanted = [recent!.key, ...held.map(startOf)], { kv, families } = counted(w.store);
    const lookup = new NameLookup({ kv, now: w.now, late: new LateEvents(), behind() {} }, {
      level: "tenant",
      tenant,
    });
    const keysOf = (found: Candidate[]) => found.flatMap(({ key, isMark }) => isMark ? [] : key);

    for await (const { key } of lookup.find(["order-1"], {})) if (key === wanted[1]) break;
    assert.deepEqual(families.splice(0), ["search_state", "ev_tenant", "search"]);
    const whole = await Array.fromAsync(lookup.find(["order-1"], {}));
    assert.deepEqual(keysOf(whole), wanted);
    assert.deepEqual(families.splice(0), ["search", "search"]);
    assert.deepEqual(whole.flatMap(({ weight }) => weight ?? []), Array(6).fill(16));

    assert.deepEqual(keysOf(await Array.fromAsync(lookup.find(["Order #1"], {}))), wanted);
    assert.deepEqual(families, []);
    const older = await Array.fromAsync(lookup.find(["order-1"], { to: startOf(50) }));
    assert.deepEqual(keysOf(older), wanted.slice(2));
  }));
