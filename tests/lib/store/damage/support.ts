/** Damages a store behind the service's back. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { encodeKey } from "../../../../lib/store/drivers/key_bytes.ts";
import { eventually } from "../../../support/within.ts";

export const bytesOf = (key) => Buffer.from(encodeKey(key), "latin1");

/** Cuts a row's value to `length` bytes, or with a negative length by so many. @returns the function that restores it */
export function cutInFile(path, key, length = 2) {
  const run = (sql, ...values) => {
    using database = new DatabaseSync(path);
    database.exec("pragma busy_timeout = 10000");
    return database.prepare(sql).all(...values, bytesOf(key))[0];
  };
  const { v } = run("select v from kv where k = ?"),
    write = (value) => run("update kv set v = ? where k = ?", value);
  write(v.slice(0, length));
  return () => write(v);
}

/** The first row of one tenant's queue is cut while both tenants' retries wait. */
export async function assertDamagedJobHarmsNobody(h, cut) {
  h.down.add("a").add("b");
  const a = await h.endpoint("a", { retry_schedule: [600] });
  await h.endpoint("b", { retry_schedule: [600] });
  const ids = [...await h.send("a", 4), ...await h.send("b")];
  await eventually(
    "all wait for a retry",
    async () =>
      (await h.rows("job")).flatMap(({ value }) => value.items ?? []).filter(({ attempt }) => attempt === 2)
        .length === 5,
  );
  const [{ key }] = await h.rows("job", a);
  await cut(key);
  h.down.clear();
  const [incident] = await eventually("status reports the row", async () => {
    const { incidents } = await h.get("/v1/status");
    return /damaged/.test(incidents[0]?.summary) && incidents;
  });
  assert.equal(incident.summary, "1 damaged row in the store");
  await eventually("the lost job is queued again", () => h.log.join().includes("deliveries_repaired"));
  for (const { value: { id } } of await h.rows("endpoint")) await h.service.system.catchUps.retryNow(id);
  await h.arrive(ids);

  const { data: [letter, ...others] } = await h.get("/v1/platform/dlq");
  assert.deepEqual([letter.error, JSON.parse(letter.row.key), letter.row.state, others], [
    "damaged_row",
    key,
    "removed",
    [],
  ]);
  assert.deepEqual([await h.metric("store_damaged_rows"), await h.metric("dlq_items")], [1, 0]);
  assert.match(await h.doctor(), /failed damaged rows: 1 row is damaged: \["job"/);
  assert.match(h.log.join("\n"), new RegExp(`"row_damaged","dead_letter_id":"${letter.id}","kind":"job"`));
  assert.equal((await h.call("POST", `/v1/platform/dlq/${letter.id}/redrive`)).status, 202);
  assert.equal(await h.metric("store_damaged_rows"), 0);
}
