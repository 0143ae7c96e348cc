/** Schemas that an administrator has prepared or restored. */
import assert from "node:assert/strict";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { runProgram } from "../../../support/within.ts";
import { createFirstSchema, open, setAll, test } from "./support.ts";

async function write(url: string): Promise<void> {
  using store = await open(url);
  await setAll(store.kv, [{ key: ["a"], value: 1 }]);
}

test("an empty schema is enough, and a missing grant on it is named", async () => {
  const server = await sharedPostgres(), url = server.url("postgres", "webhooks");
  await psql(server.url(), "create role webhooks login; create schema pylota_store authorization webhooks");
  await write(url);
  await psql(server.url(), "drop schema pylota_store cascade; create schema pylota_store");
  const grant = "grant usage, create on schema pylota_store to webhooks";
  await assert.rejects(write(url), new RegExp(`run: ${grant}$`));
  await psql(server.url(), grant);
  await write(url);
});

test("a store that pg_restore --clean has broken is named as such", async () => {
  // With a row in both the dump and the store, the primary key is lost. Without one, the tables are only mixed.
  for (const rows of [1, 0]) {
    const server = await sharedPostgres(), url = server.url(), dump = `${server.folder}/old.dump`;
    await createFirstSchema(url);
    await psql(url, `insert into pylota_store.rows select 1, 0, 'k', '' limit ${rows}`);
    assert.equal((await runProgram("pg_dump", ["-Fc", "-f", dump, url])).code, 0);
    await write(url);
    assert.equal((await runProgram("pg_restore", ["--clean", "--if-exists", "-d", url, dump])).code, 1);
    await assert.rejects(write(url), /is broken: .* pg_restore --clean .* into an empty database/);
  }
});
