import process from "node:process";
import postgres, { type PostgresTransactionContext } from "@prisma/orm-postgres/runtime";
import { contractFromJson } from "@prisma/orm-postgres/static";
import { emit } from "pylota";
import type { Contract } from "./contract.d.ts";
import json from "./contract.json" with { type: "json" };

export const db = postgres({ contract: contractFromJson<Contract>(json), url: process.env.DATABASE_URL! });

/** The event exists if and only if `tx` commits. */
export async function pay(tx: PostgresTransactionContext<Contract>, id: number): Promise<void> {
  const order = await tx.orm.public.Order.where({ id }).updateFirst({ state: "paid" });
  if (order === null) throw new Error(`There is no order ${id}.`);
  await emit(tx, {
    tenant: order.customer,
    owner: `order-${id}`,
    type: "order.paid",
    data: { order_id: id, amount: order.amount },
  });
}
