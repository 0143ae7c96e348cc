import process from "node:process";
import { PrismaPg } from "@prisma/adapter-pg";
import { emit } from "pylota";
import { type Prisma, PrismaClient } from "./generated/client.ts";

export const db = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });

/** The event exists if and only if `tx` commits. */
export async function pay(tx: Prisma.TransactionClient, id: number): Promise<void> {
  const order = await tx.order.update({ where: { id }, data: { state: "paid" } });
  await emit(tx, {
    tenant: order.customer,
    owner: `order-${id}`,
    type: "order.paid",
    data: { order_id: id, amount: order.amount.toFixed(2) },
  });
}
