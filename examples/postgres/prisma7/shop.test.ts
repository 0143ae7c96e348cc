import assert from "node:assert/strict";
import { after, beforeEach, test } from "node:test";
import { Outbox } from "pylota/testing";
import { db, pay } from "./shop.ts";

const outbox = new Outbox(db);

beforeEach(async () => {
  await outbox.clear();
  await db.order.deleteMany();
  await db.order.create({ data: { id: 1001, customer: "customer_42", amount: "42.50", state: "open" } });
});
after(() => db.$disconnect());

test("paying an order emits order.paid", async () => {
  await db.$transaction((tx) => pay(tx, 1001));
  assert.deepEqual(await outbox.events(), [{
    tenant: "customer_42",
    owner: "order-1001",
    type: "order.paid",
    data: { order_id: 1001, amount: "42.50" },
  }]);
});

test("a payment that fails emits nothing", async () => {
  const payment = db.$transaction(async (tx) => {
    await pay(tx, 1001);
    throw new Error("out of stock");
  });
  await assert.rejects(payment, /out of stock/);
  assert.deepEqual(await outbox.events(), []);
});
