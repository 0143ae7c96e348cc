/** What the errors of Neon's proxy and of Supavisor mean, and the backoff after a refused login. */
import assert from "node:assert/strict";
import { PgError } from "../../../lib/postgres/connection.ts";
import { type PgFault, pgFaultOf } from "../../../lib/postgres/faults.ts";
import { openWithBackoff } from "../../../lib/postgres/login/login_backoff.ts";
import { faultOf } from "../../../lib/store/drivers/postgres/faults.ts";
import { OpenStoreError } from "../../../lib/store/open_store.ts";
import { storeFault } from "../../../lib/store/faults/store_fault.ts";
import { outageOf } from "../../../service/store_outage.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { within } from "../../support/within.ts";
import { failureOf } from "./failure.ts";
import { startProviderProxy } from "./provider_proxy.ts";

const STORE = "postgres://db.example.com/webhooks";

Deno.test("providers: a start waits for their outages, and not for a wrong URL", () => {
  const table: [sqlstate: string, message: string, fault: PgFault, waits: boolean][] = [
    ["XX000", "Couldn't connect to compute node", "no_server", true],
    ["XX000", "Control plane request failed", "unavailable", true],
    ["XX000", "Too many connections to this endpoint.", "no_connection_left", true],
    ["XX000", "This IP address 192.0.2.1 is not allowed to connect to this endpoint.", "login_blocked", true],
    ["XX000", "password authentication failed for user 'webhooks'", "log_in_refused", false],
    ["XX000", "Endpoint ID is not specified.", "log_in_refused", false],
    ["08006", "Failed to connect to database: :econnrefused", "no_server", true],
    ["XX000", "(EMAXCONN) max client connections reached, limit: 200", "no_connection_left", true],
    ["XX000", "(EMAXCONNSESSION) max clients reached in session mode", "no_connection_left", true],
    ["XX000", "(EAUTHQUERY) authentication query failed", "unavailable", true],
    ["XX000", "(ECIRCUITBREAKER) too many authentication failures", "login_blocked", true],
    ["XX000", "(EAUTHQUERY) user not found in the database", "log_in_refused", false],
    ["XX000", "(ENOTFOUND) tenant/user postgres.project not found", "log_in_refused", false],
    ["XX000", "(ESSLREQUIRED) SSL connection is required for user: postgres", "not_trusted", false],
    ["XX001", "invalid page in block 7", "database_error", false],
  ];
  for (const [C, M, fault, waits] of table) {
    const cause = new PgError({ C, M });
    assert.equal(pgFaultOf(cause), fault, M);
    assert.equal(outageOf(new OpenStoreError("", { cause }), STORE) !== null, waits, `at the login: ${M}`);
    assert.equal(outageOf(faultOf(cause), STORE) !== null, waits, `at the first read: ${M}`);
  }
});

Deno.test("providers: only XX001 and XX002 mean that the store is corrupted", () => {
  const faults = ["XX000", "XX001", "XX002"].map((C) => storeFault(faultOf(new PgError({ C }))));
  assert.deepEqual(faults, ["refused", "broken", "broken"]);
});

Deno.test("providers: after a proxy without a server, the URL's next host is tried", async () => {
  using first = await startProviderProxy(), second = await startProviderProxy();
  first.refusal = second.refusal = ["XX000", "Couldn't connect to compute node"];
  await failureOf(`postgres://${new URL(first.url).host},${new URL(second.url).host}/postgres`);
  assert.deepEqual([first.refusedLogins, second.refusedLogins], [1, 1]);
});

Deno.test("login backoff: all connections with one wrong password share a try, 30 s apart and then more", async () => {
  using proxy = await startProviderProxy();
  proxy.refusal = ["28P01", "password authentication failed"];
  const urls = [proxy.url, proxy.url, proxy.url.replace("/postgres?", "/shop?")], triedAt: number[] = [];
  const { timers } = new ManualTime().group();
  for (let second = 0; second < 400; second += 5) {
    const ports = { ...postgresPorts, timers, clock: () => 1_000 * second };
    const refused = urls.map((url) => assert.rejects(openWithBackoff(url, ports), { code: "28P01" }));
    await within("all are refused", Promise.all(refused));
    while (triedAt.length < proxy.refusedLogins) triedAt.push(second);
  }
  assert.deepEqual(triedAt, [0, 30, 90, 210, 330]);
});

Deno.test("login backoff: neither an outage nor another database's refusal holds up a login", async () => {
  using proxy = await startProviderProxy();
  const ports = { ...postgresPorts, clock: () => 0 }, shop = proxy.url.replace("/postgres?", "/shop?");
  proxy.refusal = ["28000", 'no pg_hba.conf entry for database "shop"'];
  await assert.rejects(openWithBackoff(shop, ports));
  proxy.refusal = ["57P03", "the database system is starting up"];
  await assert.rejects(openWithBackoff(proxy.url, ports), { code: "57P03" });
  await assert.rejects(openWithBackoff(proxy.url, ports), { code: "57P03" });
  await assert.rejects(openWithBackoff(shop, ports), { code: "28000" });
  assert.equal(proxy.refusedLogins, 3);
});
