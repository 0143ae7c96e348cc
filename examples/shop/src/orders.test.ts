/** From a commit to a verified webhook, with a throwaway database and a throwaway service. */
import { Pool } from "pg";
import { startService } from "pylota/testing";
import { afterAll, expect, test } from "vitest";
import { required } from "./env.ts";
import type { EventData } from "./events.ts";
import { migrate } from "./migrate.ts";
import { payOrder, placeOrder } from "./orders.ts";
import { emit, transaction } from "./outbox.ts";

// An outbox gives its events to one service only, so each run needs a database of its own.
const url = new URL(required("DATABASE_URL")), name = `shop_test_${crypto.randomUUID().slice(0, 8)}`;
const admin = new Pool({ connectionString: url.href });
await admin.query(`create database ${name}`);
url.pathname = name;
const db = new Pool({ connectionString: url.href });
await migrate(db);
const service = await startService<EventData>({ types: "event-types.json", env: { PM_OUTBOX: url.href } });

afterAll(async () => {
  await Promise.all([service.stop(), db.end()]);
  await admin.query(`drop database ${name}`).finally(() => admin.end());
});

test("paying an order sends order.paid", async () => {
  const id = await placeOrder(db, "acme", "Hand grinder");
  await payOrder(db, "acme", id);
  const event = await service.waitFor("order.paid", { tenant: "acme" });
  expect(event.data).toEqual({ order_id: id, total: { cents: 8900, currency: "EUR" } });
});

test("a transaction that fails sends nothing", async () => {
  const id = await placeOrder(db, "globex", "Paper filters");
  const failed = transaction(db, async (tx) => {
    await emit(tx, {
      tenant: "globex",
      owner: `order-${id}`,
      type: "order.paid",
      data: { order_id: id, total: { cents: 0, currency: "EUR" } },
    });
    throw new Error("The card was declined.");
  });
  await expect(failed).rejects.toThrow("declined");
  await payOrder(db, "globex", id);
  // The events of one order arrive in order, so the failed one would have come first.
  expect((await service.waitFor("order.paid", { tenant: "globex" })).data.total.cents).toBe(490);
});
