/** Reads of one turn share a statement, and each still gets its own rows. */
import assert from "node:assert/strict";
import { Pool } from "../../../../lib/store/drivers/postgres/pool.ts";
import type { Key } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { endOfTurn } from "../../../../runtimes/shared/end_of_turn.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { open, setAll, test } from "./support.ts";

/** Runs the reads side by side, and counts their statements. */
async function together(
  reads: (() => Promise<unknown>)[],
): Promise<{ results: unknown[]; statements: number }> {
  const { call } = Pool.prototype;
  let statements = 0;
  Pool.prototype.call = function (name, values) {
    if (/^(get|list|read)_/.test(name)) statements++;
    return call.call(this, name, values);
  };
  try {
    return { results: await Promise.all(reads.map((read) => read())), statements };
  } finally {
    Pool.prototype.call = call;
  }
}

const listing = (kv: Kv, prefix: Key<unknown>, limit: number) => () =>
  Array.fromAsync(kv.list({ prefix }, { limit }));

test("the keys and ranges of one turn take one statement, and return what they return alone", async () => {
  using store = await open((await sharedPostgres()).url());
  const { kv } = store, families = ["ev", "job", "endpoint_of"];
  const keys = families.flatMap((family) => [3, 1, 2, 0].map((n): Key<unknown> => [family, n % 2, n]));
  await setAll(kv, keys.map((key) => ({ key, value: key.join() })));
  const gets = [() => kv.get(keys[0]!), () => kv.getMany([keys[5]!, ["ev", "absent"], keys[0]!])];
  const ranges = (
    family: string,
  ) => [listing(kv, [family], 3), listing(kv, [family, 7], 9), listing(kv, [family, 1], 9)];
  const cases: [what: string, reads: (() => Promise<unknown>)[], statements: number][] = [
    ["keys", gets, 1],
    ["keys and one range", [...gets, listing(kv, ["ev"], 9)], 1],
    ["ranges of the queue", ranges("job"), 1],
    ["keys and ranges of both tables", [...families.flatMap(ranges), ...gets], 1],
    ["the endpoints of 100 tenants", Array(100).fill(listing(kv, ["endpoint_of", 0], 100)), 1],
    ["more rows than a statement takes", Array(11).fill(listing(kv, ["ev"], 100)), 2],
  ];
  for (const [what, reads, statements] of cases) {
    const results: unknown[] = [];
    for (const read of reads) results.push(await read());
    assert.deepEqual(await together(reads), { results, statements }, what);
  }
});

test("L1: the callers of one statement get large rows over several turns", async () => {
  using store = await open((await sharedPostgres()).url());
  const key: Key<unknown> = ["ev", 1];
  await setAll(store.kv, [{ key, value: "x".repeat(60_000) }]);
  for (const read of [() => store.kv.get(key), listing(store.kv, ["ev"], 1)]) {
    let served = 0;
    const reads = Array.from({ length: 40 }, () => read().then(() => served++));
    await reads[0];
    await endOfTurn();
    assert.ok(served <= 10, `${served} callers in two turns`);
    await Promise.all(reads);
  }
});
