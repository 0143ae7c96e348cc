import { eq, sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import pg from "pg";
import { orders } from "./schema.js";

/** JSON has no Set or Map, and would write both as {}. */
const withCollections = (_name, value) =>
  value instanceof Set ? [...value] : value instanceof Map ? Object.fromEntries(value) : value;

/** Writes an event. It exists if and only if the transaction `tx` commits. */
async function emit(tx, tenant, owner, type, data) {
  const json = JSON.stringify(data, withCollections);
  await tx.execute(sql`select pylota.emit(${tenant}, ${owner}, ${type}, ${json})`);
}

async function pay(tx, id) {
  const [order] = await tx.update(orders).set({ state: "paid" }).where(eq(orders.id, id)).returning();
  await emit(tx, order.customer, `order-${id}`, "order.paid", { order_id: id, amount: order.amount });
}

const pool = new pg.Pool(), db = drizzle({ client: pool });
await db.transaction((tx) => pay(tx, 1001));

// An error undoes both: order 1002 stays open and has no event.
try {
  await db.transaction(async (tx) => {
    await pay(tx, 1002);
    throw new Error("out of stock");
  });
} catch (error) {
  console.log(error.message);
}
await pool.end();
