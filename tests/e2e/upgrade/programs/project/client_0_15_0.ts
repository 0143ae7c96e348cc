import assert from "node:assert/strict";
import process from "node:process";
import pg from "pg";
import { emit } from "pylota";
import { Outbox } from "pylota/testing";
import { hooks, tenant } from "./basics.ts";
import "./client_0_14_0.ts";
import type { EventData } from "./events.ts";

const data = { recipient: { name: "Ada" } };
assert.equal((await hooks.send(tenant, "parcel.sent", data, { priority: "low" })).duplicate, false);

const db = new pg.Client(process.env.DATABASE_URL), outbox = new Outbox<EventData>(db);
await db.connect();
await outbox.install();
await outbox.clear();
await assert.rejects(emit<EventData>(db, { tenant, type: "parcel.sent", data }), /not in a transaction/);
for (const end of ["rollback", "commit"]) {
  await db.query("begin");
  await emit<EventData>(db, { tenant, type: "parcel.sent", data, owner: end, priority: "low" });
  await db.query(end);
}
assert.deepEqual((await outbox.events()).map((event) => [event.owner, event.data]), [["commit", data]]);
await db.end();
