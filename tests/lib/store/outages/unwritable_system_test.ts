/** `/ready` and `/metrics` name why PostgreSQL commits no events, and recover while no event is sent. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { mountSmallDisk, whyNoDisk } from "../../../e2e/process/support/small_disk.ts";
import { ids, PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually } from "../../../support/within.ts";
import { test } from "../postgres/support.ts";
import { cutConnections, startWatched } from "./support.ts";

const WORKS = /Events are accepted/;

Deno.test("V1: an instance is unready just while PostgreSQL's data disk is full", {
  ignore: (whyNoPostgres ?? await whyNoDisk()) !== null,
}, async () => {
  await using disk = await mountSmallDisk(16);
  await using server = await PgServer.start();
  await Deno.chown(disk.folder, ids.uid ?? null, ids.gid ?? null);
  await psql(
    server.url(),
    `create tablespace small location '${disk.folder}'; create database hooks tablespace small`,
  );
  await using s = await startWatched({ PM_STORE: server.url("hooks") });
  await expecting(201, s.send());
  await disk.fill();
  await eventually(
    "an event is refused",
    async () => (await s.send({ text: randomBytes(2_000).toString("base64") })).status === 503,
  );
  await s.readiness(503, /Events cannot be committed\. The store has no space left/);
  const logged = server.log.length;
  await eventually("a probe finds no room either", () => server.log.includes("No space left", logged));
  await s.cause("full");
  assert.doesNotMatch(s.service.output, /store_writable/);
  await disk.empty();
  await s.readiness(200, WORKS);
  await s.cause("");
  await expecting(201, s.send());
});

test("a read-only database is named, and only the scraper's key still reads the metrics", async () => {
  const server = await sharedPostgres(), admin = server.url();
  await psql(admin, "create role hooks login superuser");
  await using s = await startWatched({ PM_STORE: server.url("postgres", "hooks") });
  const { secret } = await expecting(
    201,
    s.call("POST", "/v1/keys", { name: "reader", level: "platform", permissions: ["events:read"] }),
  );
  const scrape = async (key: string | null): Promise<number> =>
    (await makeApi(s.port, key)("GET", "/metrics")).status;
  assert.equal(await scrape(secret), 403);
  await psql(admin, `alter role hooks set default_transaction_read_only = on; ${cutConnections("hooks")}`);
  await s.readiness(503, /set to read-only/);
  await s.cause("read_only");
  const wrongSecret = FIRST_KEY.slice(0, -52) + secret.slice(-52);
  assert.deepEqual(await Promise.all([FIRST_KEY, secret, wrongSecret, null].map(scrape)), [
    200,
    403,
    401,
    401,
  ]);
  await psql(admin, "alter role hooks reset all");
  await s.readiness(200, WORKS);
  await s.cause("");
});
