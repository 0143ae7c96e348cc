/** Reads that many endpoints share give what separate lookups give, in fewer calls. */
import assert from "node:assert/strict";
import { pooledReads } from "../../../actors/delivery/history/pooled_reads.ts";
import { type EndpointId, type EventKey, ulidFloor } from "../../../lib/ids.ts";
import { getAll } from "../../../lib/store/kv.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { world } from "../../support/world.ts";
import { counted } from "./support.ts";

const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const keyOf = (endpoint: number, at: number) =>
  recoveryKeys.missed(`whk_${ulidFloor(endpoint)}` as EndpointId, ulidFloor(at) as EventKey);

Deno.test("pooled reads: each caller gets its own rows, however dense and far apart they are", () =>
  world(async (w) => {
    const rowsOfEndpoint = [0, 60, 0, 1, 7, 8, 9, 0, 0, 60, 60, 3, 0, 20];
    for (const [endpoint, count] of rowsOfEndpoint.entries()) {
      const commit = w.store.atomic();
      for (const i of numbers(count)) commit.set(keyOf(endpoint, 10 * i), true);
      await commit.commit();
    }
    for (const density of ["sparse", "dense"] as const) {
      const read = pooledReads(density);
      for (const [count, stepMs] of [[1, 0], [3, 5], [7, 80], [12, 10], [12, 45], [12, 9_000]] as const) {
        for (const first of [0, 2, 5]) {
          const wanted = numbers(14).slice(first).map((endpoint) =>
            numbers(count).map((i) => keyOf(endpoint, i * stepMs)).reverse()
          );
          const all = (read: typeof getAll) => Promise.all(wanted.map((keys) => read(w.store, keys)));
          assert.deepEqual(await all(read), await all(getAll), `${density} ${count} ${stepMs} ${first}`);
        }
      }
    }
  }));

Deno.test("pooled reads: twenty endpoints share their calls", () =>
  world(async (w) => {
    for (const [density, events, calls] of [["sparse", 25, 1], ["dense", 2, 4]] as const) {
      const { kv, families } = counted(w.store), read = pooledReads(density);
      await Promise.all(
        numbers(20).map((endpoint) => read(kv, numbers(events).map((i) => keyOf(endpoint, i)))),
      );
      assert.equal(families.length, calls);
    }
  }));
