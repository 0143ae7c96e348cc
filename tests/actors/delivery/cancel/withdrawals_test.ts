/** Wherever a cancelled delivery waits, its event enters the log from which relays remove their copies. */
import assert from "node:assert/strict";
import { readWithdrawals, withdrawEvents } from "../../../../actors/outbox/relay/withdrawals.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { outboxKeys } from "../../../../lib/store/rows/outboxes.ts";
import { type World, world } from "../../../support/world.ts";
import { ordered } from "../order/support.ts";
import { sceneOf, URL } from "./support.ts";

const addOutbox = (w: World): Promise<unknown> =>
  w.store.set(outboxKeys.receipts("chain"), { after: null, issued: [] });

async function logged(w: World): Promise<string[]> {
  const rows = await Array.fromAsync(w.store.list({ prefix: ["outbox_withdrawal"] }));
  return [...new Set(rows.flatMap(({ value }) => (value as { events: string[] }).events))].sort();
}

Deno.test("withdrawals: a cancelled retry is logged, but only on a store with an outbox", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    w.net.at(URL, 500);
    const [early, cancelled] = await s.append(3);
    await s.cancel({ keys: new Set([early!.key]) });
    assert.deepEqual(await logged(w), []);
    await addOutbox(w);
    await s.cancel({ keys: new Set([cancelled!.key]) });
    assert.deepEqual(await logged(w), [cancelled!.key]);
  }));

Deno.test("withdrawals: an event that is cancelled before its fan-out is logged, and one of another type is not", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await addOutbox(w);
    const [cancelled] = await s.append([{ type: "order.paid" }, { type: "order.sent" }]);
    await s.cancel({ types: ["order.paid"] });
    assert.deepEqual(await logged(w), [cancelled!.key]);
  }, { deliveries: false }));

Deno.test("withdrawals: the pipeline logs an event that the cancellation has not", () =>
  world(async (w) => {
    const s = await sceneOf(w), [cancelled] = await s.append();
    await s.cancel();
    await addOutbox(w);
    await s.restart();
    await w.advance(MINUTE_MS);
    assert.deepEqual(await logged(w), [cancelled!.key]);
  }, { deliveries: false }));

Deno.test("withdrawals: a skipped event is logged", () =>
  world(async (w) => {
    const o = await ordered(w);
    await addOutbox(w);
    o.answers.set("a1", 500);
    await o.append("a", 3);
    await o.skip("a2");
    assert.deepEqual(await logged(w), [o.events.get("a2")!.key]);
  }));

Deno.test("withdrawals: a long log is read in pages, and old events stay out of it", () =>
  world(async (w) => {
    const d = w.first.system, old = w.first.ids.ulid() as EventKey;
    await w.jump(DAY_MS + MINUTE_MS);
    await addOutbox(w);
    const keys = Array.from({ length: 2_500 }, () => w.first.ids.ulid() as EventKey);
    await w.done(withdrawEvents(d, [old, ...keys]));
    assert.deepEqual(await logged(w), keys);
    const start = await readWithdrawals(w.store, undefined),
      first = await readWithdrawals(w.store, start.cursor);
    const second = await readWithdrawals(w.store, first.cursor);
    assert.deepEqual([start, first, second].map(({ hasMore }) => hasMore), [true, true, false]);
    assert.equal(second.cursor, first.cursor + 1);
  }));
