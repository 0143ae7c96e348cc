import process from "node:process";
import knex from "knex";
import { checkClient } from "./conformance.ts";

const db = knex({ client: "pg", connection: process.env.DATABASE_URL! });
await checkClient(db, (work) => db.transaction((trx) => work(trx)), (sql) => db.raw(sql));
await db.destroy();
