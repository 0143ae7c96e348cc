/** The example's object under kill -9, with a service that is away for a real minute. It mostly waits. */
import assert from "node:assert/strict";
import { expecting, type Json } from "../../../e2e/process/support/api.ts";
import { eventually, pause } from "../../../support/within.ts";
import { Application, PROBE, SHOP, startOrderedService } from "./support/application.ts";

const AWAY_MS = 60_000;
/** workerd evicts an object after 10 s without work. */
const AFTER_EVICTION_MS = 30_000;
const ORDERS = ["a", "b", "c"], TOTAL = 1_000_000;
const pathOf = (order: string) => `/shops/customer_42/orders/${order}`;

/** Pays each order by 1, and by too much, which rolls back. Kills workerd with requests in flight. */
async function payUntilKilled(shop: Application, confirmed: Map<string, number>): Promise<void> {
  const enough = Promise.withResolvers<void>();
  let isKilled = false, commits = 0;
  const pay = async (order: string) => {
    while (!isKilled) {
      const { paid } = await expecting(200, shop.call("POST", pathOf(order), { amount: 1 }));
      confirmed.set(order, paid);
      if (++commits === 15) enough.resolve();
      await expecting(400, shop.call("POST", pathOf(order), { amount: TOTAL }));
    }
  };
  const payers = Promise.all(ORDERS.map((order) =>
    pay(order).catch((error) => {
      if (!isKilled || error instanceof assert.AssertionError) throw error;
    })
  ));
  await Promise.race([enough.promise, payers]);
  isKilled = true;
  await shop.process.end("SIGKILL");
  await payers;
  await shop.restart();
}

Deno.test("O1: kill -9 and a service that is away for a minute leave one event per commit, in order", async (t) => {
  await using service = await startOrderedService(["order.created", "order.paid", "order.expired"]);
  await using shop = await Application.start(SHOP, service);
  await using probe = await Application.start(PROBE, service);
  const confirmed = new Map<string, number>();
  for (const order of ORDERS) await expecting(200, shop.call("PUT", pathOf(order), { total: TOTAL }));
  for (let kills = 0; kills < 3; kills++) await payUntilKilled(shop, confirmed);
  await service.received("a", 1);

  await service.kill();
  const away = pause(AWAY_MS);
  const { instance } = await probe.probe("evicted", "state");
  await probe.probe("evicted", "setAlarm", { inMs: AFTER_EVICTION_MS });
  for (let kills = 0; kills < 2; kills++) await payUntilKilled(shop, confirmed);
  await expecting(200, shop.call("PUT", pathOf("unpaid"), { total: 1, expires_in_s: 20 }));
  const orders: Json[] = [];
  for (const order of ORDERS) orders.push(await expecting(200, shop.call("GET", pathOf(order))));
  const statusOfOutbox = () => expecting(200, shop.call("GET", "/shops/customer_42/outbox"));
  const status = await eventually("the outbox has tried", async () => {
    const status = await statusOfOutbox();
    return status.error !== null && status;
  });
  assert.deepEqual([status.pending >= 30, status.parked, status.error.code], [true, 0, "unreachable"]);

  // From here on no request reaches an object: alarms alone wake them.
  await away;
  await shop.restart();
  await service.start();

  await t.step("each order's events are its commits", async () => {
    for (const { id, paid } of orders) {
      assert.ok(paid >= (confirmed.get(id) ?? 0), "a confirmed payment was kept");
      const events = await service.received(id, paid + 1);
      assert.deepEqual(
        events.map(({ sequence, type, data }) => [sequence, type, data.paid]),
        Array.from({ length: paid + 1 }, (_, n) => [n + 1, n === 0 ? "order.created" : "order.paid", n]),
      );
    }
  });

  await t.step("the application's alarm ran during the outage, and in an evicted object", async () => {
    const [created, expired] = await service.received("unpaid", 2);
    assert.deepEqual([created.type, expired.type], ["order.created", "order.expired"]);
    const [{ data }] = await service.received("evicted", 1);
    assert.notEqual(data.instance, instance);
  });

  await t.step("nothing is pending, and the service has no further event", async () => {
    await eventually("the outbox is empty", async () => (await statusOfOutbox()).pending === 0);
    for (const { id, paid } of orders) {
      const path = `/v1/tenants/customer_42/events?owner_id=${id}&limit=1`;
      assert.equal((await expecting(200, service.call("GET", path))).data[0].sequence, paid + 1);
    }
  });
});
