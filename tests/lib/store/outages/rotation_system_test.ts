/** A password or token is rotated under running processes, whose settings come from files. */
import assert from "node:assert/strict";
import outbox from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { expecting } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, spawn } from "../../../e2e/process/support/process.ts";
import { startKvConnect } from "../../../support/kv_connect/server.ts";
import { PgServer } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { secretFile } from "../../../support/secret_file.ts";
import { eventually } from "../../../support/within.ts";
import { test } from "../postgres/support.ts";
import { cutConnections, startWatched } from "./support.ts";

test("the store and both kinds of relay take new logins from their files", async () => {
  await using server = await PgServer.start();
  await Deno.writeTextFile(
    `${server.folder}/data/pg_hba.conf`,
    "host all hooks 127.0.0.1/32 md5\nhost all all 127.0.0.1/32 trust\n",
  );
  await psql(
    server.url(),
    "create role hooks login superuser password 'old'; create database shop; select pg_reload_conf()",
  );
  const admins = [server.url(), server.url("shop")];
  for (const url of admins) await psql(url, `begin; ${outbox}; commit`);
  using file = secretFile(server.url("postgres", "hooks:old")),
    shop = secretFile(server.url("shop", "hooks:old"));
  await using s = await startWatched({ PM_STORE_FILE: file.path, PM_OUTBOX_FILE: file.path });
  const { id, secret } = await expecting(
    201,
    s.call("POST", "/v1/keys", { name: "relay", level: "platform", role: "admin" }),
  );
  using key = secretFile(secret);
  await using relay = spawn("pylota-webhooks", {
    PYLOTA_URL: `http://127.0.0.1:${s.port}`,
    PYLOTA_KEY_FILE: key.path,
    PM_OUTBOX_FILE: shop.path,
  }, ["relay"]);
  await relay.says(/go to the service/);

  key.write(FIRST_KEY);
  assert.ok((await s.call("DELETE", `/v1/keys/${id}`)).status < 300);
  for (const one of [file, shop]) one.write(server.url("shop", "hooks:new"));
  await psql(server.url(), `alter role hooks password 'new'; ${cutConnections("hooks")}`);
  await s.readiness(
    503,
    /refuses the log-in.* PM_STORE_FILE was read again, and names another server, database/,
  );
  file.write(`\uFEFF${server.url("postgres", "hooks:new")}\r\n`);
  await s.service.says(/"login_reloaded","variable":"PM_STORE_FILE"/);
  for (const url of admins) {
    await psql(url, "select pylota.emit('shop', 'order-1', 'order.paid', '{}')");
    await eventually(
      "the event is relayed",
      async () => await psql(url, "select count(*) from pylota.outbox") === "0",
    );
  }
  await relay.says(/PYLOTA_KEY_FILE has a new login/);
});

Deno.test("a KV store is opened again with the token of its file", async () => {
  let token = "old";
  await using store = startKvConnect({ token: () => token });
  using file = secretFile(token);
  await using s = await startWatched({ PM_STORE: store.url, DENO_KV_ACCESS_TOKEN_FILE: file.path });
  token = "new";
  file.write("ne"); // half written
  await s.readiness(503, /refuses calls/);
  file.write("new\r\n");
  await eventually("an event is accepted", async () => (await s.send()).status === 201);
  await s.readiness(200, /Events are accepted/);
  assert.equal((await s.service.end("SIGTERM")).code, 0, s.service.output);
});
