/**
 * W1: the store's answer to a write is lost now and then. Deno's client sends the call again, and the store
 * answers the copy with a failed check. The request is one event all the same. `REQUESTS=2000` sends so many.
 */
import assert from "node:assert/strict";
import { checkEvents, fromCallers, startWorld } from "./world.ts";

const REQUESTS = Number(Deno.env.get("REQUESTS") ?? 300);
const CALLERS = 16;
const LOST = 0.03;

for (const keyed of [false, true]) {
  const how = keyed ? "with an Idempotency-Key" : "without an Idempotency-Key";
  Deno.test(`W1: of the answers to writes ${LOST * 100} % are lost, and ${REQUESTS} requests ${how} are as many events`, async () => {
    await using world = await startWorld();
    const { store } = world, events = new Map<string, string>();
    const append = (i: number) =>
      world.append(`${i}`, { owner: `order-${i % 40}`, ...(keyed ? { key: `k${i}` } : {}) });
    store.conditions.fault = { on: "write", when: "after", share: LOST };
    await fromCallers(CALLERS, REQUESTS, async (i) => {
      const { status, text, body } = await append(i);
      assert.equal(status, 201, text);
      events.set(`${i}`, body.event.id);
    });
    store.conditions.fault = null;
    assert.ok(store.ledger.calls.faults > 0, "some answers were lost");
    await checkEvents(world, events);
    if (!keyed) return;
    await fromCallers(CALLERS, REQUESTS, async (i) => {
      const { status, text, body } = await append(i);
      assert.deepEqual([status, body.event?.id], [201, events.get(`${i}`)], text);
    });
    await checkEvents(world, events);
  });
}
