import assert from "node:assert/strict";
import process from "node:process";
import { drizzle } from "drizzle-orm/node-postgres";
import { drizzle as overPostgresJs } from "drizzle-orm/postgres-js";
import pg from "pg";
import postgres from "postgres";
import { emit } from "pylota";
import { checkClient, type Transact } from "./conformance.ts";

const url = process.env.DATABASE_URL!, pool = new pg.Pool({ connectionString: url });
const run = (sql: string) => pool.query(sql), client = await pool.connect();
const transact: Transact = async (work) => {
  await client.query("begin");
  await work(client).then(() => client.query("commit"), async (error) => {
    await client.query("rollback");
    throw error;
  });
};
await checkClient(pool, transact, run);
await checkClient(
  async (sql, params) => (await pool.query(sql, params)).rows,
  (work) => transact(() => work((sql, params) => client.query(sql, params))),
  run,
);

const sql = postgres(url, { transform: postgres.pascal, onnotice() {} });
await checkClient(sql, (work) => sql.begin((tx) => work(tx)), run);

const db = drizzle({ client: pool }), other = overPostgresJs({ client: postgres(url, { onnotice() {} }) });
await checkClient(db, (work) => db.transaction((tx) => work(tx)), run);
await checkClient(other, (work) => other.transaction((tx) => work(tx)), run);

// @ts-expect-error a URL is not a client
await assert.rejects(emit(url, { tenant: "acme", type: "order.paid", data: {} }), TypeError);

client.release();
await Promise.all([pool.end(), sql.end(), other.$client.end()]);
