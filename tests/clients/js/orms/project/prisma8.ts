import process from "node:process";
import pg from "pg";
import { checkClient } from "./conformance.ts";
import { db } from "./shop.ts";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await checkClient(db, (work) => db.transaction((tx) => work(tx)), (sql) => pool.query(sql));
await Promise.all([db.close(), pool.end()]);
