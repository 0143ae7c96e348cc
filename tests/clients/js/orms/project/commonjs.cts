import assert = require("node:assert/strict");
import process = require("node:process");
import nodePostgres = require("drizzle-orm/node-postgres");
import pg = require("pg");
import pylota = require("pylota");
import testing = require("pylota/testing");

type Events = { "order.paid": { cents: number } };

async function main(): Promise<void> {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  const db = nodePostgres.drizzle({ client: pool }), outbox = new testing.Outbox<Events>(pool);
  await db.transaction(async (tx) => {
    await pylota.emit<Events>(tx, { tenant: "acme", type: "order.paid", data: { cents: 1 } });
    // @ts-expect-error the data has the wrong type
    await pylota.emit<Events>(tx, { tenant: "acme", type: "order.paid", data: { cents: "2" } });
    // @ts-expect-error the tenant is missing
    await assert.rejects(pylota.emit(tx, { type: "order.paid", data: {} }), /has no tenant/);
  });
  assert.deepEqual((await outbox.events()).map(({ data }) => data.cents), [1, "2"]);
  await pool.end();
}
void main();
