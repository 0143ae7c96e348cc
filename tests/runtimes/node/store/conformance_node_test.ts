/** Node's stores give the same results as Deno KV, which runs in a child process. */
import { whyNoPostgres } from "../../../support/postgres.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { Connection } from "../../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { testConformance } from "../../../lib/store/kv_conformance.ts";
import { openStore } from "./open.ts";

const EMBEDDED = {
  takes: { checks: 100, mutations: 1_000 },
  queue: true,
  embedded: true,
  peeks: true,
} as const;

testConformance({ ...EMBEDDED, name: "memory on Node", runs: 5, open: () => openStore(":memory:") });
testConformance({ ...EMBEDDED, name: "a file on Node", runs: 25, open: (file) => openStore(file) });

let url: string | undefined;
testConformance({
  name: "PostgreSQL on Node",
  runs: 5,
  peeks: true,
  takes: { checks: 249, mutations: 999 },
  queue: true,
  remote: true,
  ignore: whyNoPostgres,
  async open() {
    url ??= (await sharedPostgres()).url();
    const admin = await Connection.open(url, postgresPorts);
    await admin.run("drop schema if exists pylota_store cascade");
    admin.close();
    return await openStore(url);
  },
});
