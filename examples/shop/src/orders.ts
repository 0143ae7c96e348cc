/** Orders. Each change and its event are one commit. The order is the events' owner, so they are numbered in order. */
import type { Pool } from "pg";
import { emit, transaction } from "./outbox.ts";

export interface Order {
  id: number;
  item: string;
  cents: number;
  paid: boolean;
}

/** Prices in cents. */
export const PRICES = new Map([
  ["Espresso beans, 1 kg", 2450],
  ["Hand grinder", 8900],
  ["Paper filters", 490],
]);

export async function listOrders(db: Pool, customer: string): Promise<Order[]> {
  const sql = "select * from orders where customer = $1 order by id desc limit 50";
  return (await db.query<Order>(sql, [customer])).rows;
}

export function placeOrder(
  db: Pool,
  customer: string,
  item: string,
): Promise<number> {
  return transaction(db, async (tx) => {
    const sql = "insert into orders (customer, item, cents) values ($1, $2, $3) returning *";
    const { rows: [{ id }] } = await tx.query<Order>(sql, [
      customer,
      item,
      PRICES.get(item),
    ]);
    await emit(tx, {
      tenant: customer,
      owner: `order-${id}`,
      type: "order.created",
      data: { order_id: id, item },
    });
    return id;
  });
}

/** An order that is already paid, or is another customer's, stays as it is and sends nothing. */
export function payOrder(
  db: Pool,
  customer: string,
  id: number,
): Promise<void> {
  return transaction(db, async (tx) => {
    const sql = "update orders set paid = true where id = $1 and customer = $2 and not paid returning *";
    const { rows: [order] } = await tx.query<Order>(sql, [id, customer]);
    if (order === undefined) return;
    await emit(tx, {
      tenant: customer,
      owner: `order-${id}`,
      type: "order.paid",
      data: { order_id: id, total: { cents: order.cents, currency: "EUR" } },
      // Customers who have not upgraded still get the form from before `total`.
      versions: { "2026-04": { order_id: id, cents: order.cents } },
    });
  });
}
