/** Follows the staging copy of docs/operate/backups.md, and the move of docs/operate/move-store.md, in production mode. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { type Env, makePlace, platformKey, startService } from "../e2e/process/support/process.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { codeWith } from "./guides/support.ts";
import { program, type Ran, ROOT } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";
import { end, shell } from "./support/terminal.ts";
import { freePort } from "../support/free_port.ts";

const BACKUPS_GUIDE = "docs/operate/backups.md", MOVE_GUIDE = "docs/operate/move-store.md";

const SECRETS: Env = Object.fromEntries(
  ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"].map((name, i) => [name, btoa(`${i}`.padEnd(32, name))]),
);
const PRODUCTION: Env = { ...SECRETS, PM_ENV: "production", PM_HOST: "127.0.0.1" };

async function run(code: string, env: Env, exitCode = 0): Promise<Ran> {
  const ran = (await program("sh", ["-euc", code], { env }))!;
  assert.equal(ran.code, exitCode, `${code}\n${ran.text}`);
  return ran;
}

Deno.test("docs: a staging copy has production's data and keys, and its deliveries are off", async () => {
  await using place = await makePlace(PRODUCTION);
  const { folder, env } = place, key = await platformKey(env), port = String(freePort());
  const tools = { PATH: await pathWithCommand(folder), BACKUPS: folder + "/backups" };
  const block = async (text: string): Promise<string> =>
    (await codeWith(BACKUPS_GUIDE, text)).replace(/\w*\.env\b/g, `${folder}/$&`).replace("8001", port);
  await Deno.mkdir(tools.BACKUPS);
  await Deno.writeTextFile(`${folder}/.env`, Object.entries(env).map((one) => `${one.join("=")}\n`).join(""));
  await using _live = await startService(env);
  const live = makeApi(env.PM_PORT!, key), copy = makeApi(port, key);
  await expecting(201, live("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));

  await run(await block("webhooks restore"), { ...tools, PM_STORE: env.PM_STORE! });
  await run(await block("PM_DELIVERIES=off"), tools);
  const service = shell(await block("serve --env-file"), ROOT, tools);
  try {
    await service.says(/"deliveries_off"/);
    const { stdout } = await run(await block("webhooks status"), { ...tools, PYLOTA_KEY: key }, 1);
    assert.ok(stdout.startsWith(await codeWith(BACKUPS_GUIDE, "Nothing is delivered")), stdout);
    await expecting(200, copy("GET", "/v1/tenants/customer_42"));
    await expecting(201, copy("PUT", "/v1/tenants/only_in_the_copy", { name: "Copy" }));
    await expecting(404, live("GET", "/v1/tenants/only_in_the_copy"));
  } finally {
    await end(service, "SIGTERM");
  }
});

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
