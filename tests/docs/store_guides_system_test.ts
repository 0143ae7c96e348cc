/** Follows the move of docs/operate/move-store.md, in production mode. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { type Env, makePlace, platformKey, startService } from "../e2e/process/support/process.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { codeWith } from "./guides/support.ts";
import { program, type Ran } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

const MOVE_GUIDE = "docs/operate/move-store.md";

const SECRETS: Env = Object.fromEntries(
  ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"].map((name, i) => [name, btoa(`${i}`.padEnd(32, name))]),
);
const PRODUCTION: Env = { ...SECRETS, PM_ENV: "production", PM_HOST: "127.0.0.1" };

async function run(code: string, env: Env, exitCode = 0): Promise<Ran> {
  const ran = (await program("sh", ["-euc", code], { env }))!;
  assert.equal(ran.code, exitCode, `${code}\n${ran.text}`);
  return ran;
}

Deno.test(`docs: a file moves to PostgreSQL${whyNoPostgres === null ? "" : ` (${whyNoPostgres})`}`, {
  ignore: whyNoPostgres !== null,
}, async () => {
  await using server = await PgServer.start();
  await using place = await makePlace(PRODUCTION);
  const { folder, env } = place, call = makeApi(env.PM_PORT!, await platformKey(env));
  const tools = { PATH: await pathWithCommand(folder) }, store = server.url("webhooks", "webhooks");
  const copy = (await codeWith(MOVE_GUIDE, "NEW_STORE=")).replace("./data/pm.db", env.PM_STORE!)
    .replace("postgres://webhooks:secret@db.example.com/webhooks", `'${store}'`);
  const SQL = await codeWith("docs/operate/postgres-store.md", "create database");
  await run(`echo "$SQL" | psql -Xv ON_ERROR_STOP=1 '${server.url()}'`, { ...tools, SQL });

  await using before = await startService(env);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  assert.match((await run(copy, tools, 1)).text, /a service runs on/);
  await before.end("SIGTERM");
  assert.match((await run(copy, tools)).stdout, /Each row was read back and compared/);
  assert.match((await run(copy, tools, 1)).text, /is in use/);

  await using after = await startService({ ...env, PM_STORE: store, PM_LOG: "info" });
  await after.says(/"started".*"store":"postgres"/);
  await expecting(200, call("GET", "/v1/tenants/customer_42"));
});
