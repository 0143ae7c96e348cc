import { integer, numeric, pgTable, text } from "drizzle-orm/pg-core";

export const orders = pgTable("orders", {
  id: integer().primaryKey(),
  customer: text().notNull(),
  amount: numeric({ precision: 10, scale: 2 }).notNull(),
  state: text().notNull(),
});
