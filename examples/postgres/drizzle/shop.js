import process from "node:process";
import { eq } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { emit } from "pylota";
import { orders } from "./schema.js";

export const db = drizzle(process.env.DATABASE_URL);

/** The event exists if and only if `tx` commits. */
export async function pay(tx, id) {
  const [order] = await tx.update(orders).set({ state: "paid" }).where(eq(orders.id, id)).returning();
  await emit(tx, {
    tenant: order.customer,
    owner: `order-${id}`,
    type: "order.paid",
    data: { order_id: id, amount: order.amount },
  });
}
