/** The copy of rows behind `pmail store copy`. */
import assert from "node:assert/strict";
import { copyRows } from "../../lib/store/copy.ts";
import { attemptKeys } from "../../lib/store/rows/attempts.ts";
import { openStore } from "../../runtimes/deno/store/storage.ts";

Deno.test("store copy: a row of an earlier release, which does not tell when it ends, is copied, too", async () => {
  const from = await openStore(":memory:"), to = await openStore(":memory:");
  const key = attemptKeys.exchange("whk_1" as never, "01K6F5CYZG0000000000000000.1" as never);
  await from.kv.atomic().set(key, { sealed: "pm1.x" }).commit();
  const copied = await copyRows(from.kv, to, { now: Date.now, secrets: null, progress() {} });
  assert.equal(copied.rows, 1);
  assert.deepEqual((await to.kv.get(key)).value, { sealed: "pm1.x" });
  from.kv.close();
  to.kv.close();
});
