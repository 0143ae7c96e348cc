/** Creates the shop's table and the outbox. Running it again changes nothing. */
import { execSync } from "node:child_process";
import { Pool } from "pg";
import { required } from "./env.ts";

export async function migrate(db: Pool): Promise<void> {
  await db.query(`create table if not exists orders (
    id integer generated always as identity (start with 1001) primary key,
    customer text not null,
    item text not null,
    cents integer not null,
    paid boolean not null default false
  )`);
  await db.query(execSync("pylota-webhooks outbox install --print", { encoding: "utf8" }));
}

if (import.meta.main) {
  const db = new Pool({ connectionString: required("DATABASE_URL") });
  await migrate(db).finally(() => db.end());
}
