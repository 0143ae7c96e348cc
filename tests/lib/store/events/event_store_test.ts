/** Reading many rows at once. */
import assert from "node:assert/strict";
import type { KvKey } from "../../../../lib/store/key.ts";
import { getAll, type Kv } from "../../../../lib/store/kv.ts";

Deno.test("F1: who reads many rows leaves room between for the reads of others", async () => {
  let underWay = 0, most = 0;
  const getMany = async (keys: readonly KvKey[]) => {
    most = Math.max(most, ++underWay);
    await undefined;
    underWay--;
    return keys.map((key) => ({ key, value: key[0], versionstamp: "1" }));
  };
  const wanted = Array.from({ length: 205 }, (_, i) => [i]);
  const found = await getAll<number>({ getMany } as unknown as Kv, wanted);
  assert.deepEqual(found.map(({ value }) => value), wanted.flat());
  assert.ok(most <= 4, `${most} reads were under way`);
});
