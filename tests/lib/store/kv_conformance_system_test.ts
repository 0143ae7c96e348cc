/** The stores that need a native engine or a server. */
import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { openStore } from "../../support/deno_store.ts";
import { whyNotOfficial } from "../../support/kv_connect/official_engine.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { overUrl } from "./conformance/over_url.ts";
import { type Subject, testConformance } from "./kv_conformance.ts";

let server: PgServer | undefined;
Deno.test.beforeAll(async () => {
  if (whyNoPostgres === null) server = await PgServer.start({ settings: { fsync: "off" } });
});
Deno.test.afterAll(() => server?.[Symbol.asyncDispose]());

/** The URL of a database without a store. The one that a test opened before is gone then. */
async function emptyDatabase(): Promise<string> {
  const admin = await Connection.open(server!.url(), postgresPorts);
  await admin.run("drop schema if exists pylota_store cascade");
  admin.close();
  return server!.url();
}

const STORES: Subject[] = [
  {
    name: "denokv's engine",
    runs: 50,
    takes: { checks: 9, mutations: 999 },
    queue: false,
    remote: true,
    ignore: whyNotOfficial,
    open: overUrl("official"),
  },
  {
    name: "PostgreSQL",
    runs: 20,
    peeks: true,
    takes: { checks: 249, mutations: 999 },
    queue: true,
    remote: true,
    ignore: whyNoPostgres,
    open: async () => openStore(await emptyDatabase()),
  },
];

for (const store of STORES) testConformance(store);
