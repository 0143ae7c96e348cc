/** What `emit` and the kit's outbox must do on every kind of client. Its callers also show that the types fit. */
import assert from "node:assert/strict";
import { type Database, emit } from "pylota";
import { Outbox, RecordingPylota } from "pylota/testing";

export type Transact = (work: (tx: Database) => Promise<unknown>) => Promise<unknown>;

const PLAIN = { tenant: "acme", type: "order.paid", data: {} };
/** Its texts look like what a driver might convert or take for a placeholder. */
const FULL = {
  tenant: 42,
  owner: "2026-01-01T00:00:00.000Z",
  type: "order.paid",
  data: { tags: new Set(["a"]), sizes: new Map([["s", 1]]), text: "$1 ? '\\\u0000 é😀", at: new Date(0) },
  event_id: '{"a": 1}',
  channels: ["eu", 7],
  headers: { "X-Shop": "7" },
  versions: { "2026-04": { cents: 1 } },
  priority: "low",
} as const;

/** @param run executes a statement as a superuser */
export async function checkClient(
  db: Database,
  transact: Transact,
  run: (sql: string) => PromiseLike<unknown>,
) {
  const outbox = new Outbox(db), recorder = new RecordingPylota();
  await run("drop schema if exists pylota cascade");
  await assert.rejects(outbox.events(), /^Error: Cannot read the outbox: .*The outbox is missing/s);
  await Promise.all([outbox.install(), outbox.install()]);

  await recorder.sendBatch([FULL, PLAIN]);
  await transact(async (tx) => {
    assert.match(await emit(tx, FULL), /^[0-9a-f-]{36}$/);
    await emit(tx, PLAIN);
    assert.deepEqual(await new Outbox(tx).events(), recorder.sent);
  });
  const failed = transact(async (tx) => {
    await emit(tx, PLAIN);
    throw new Error("out of stock");
  });
  await assert.rejects(failed, /out of stock/);
  await assert.rejects(emit(db, PLAIN), /db is not in a transaction/);
  assert.deepEqual(await outbox.events(), recorder.sent);

  await transact(async (tx) => {
    await emit(tx, PLAIN);
    await new Outbox(tx).clear();
  });
  assert.deepEqual(await outbox.events(), []);
}
