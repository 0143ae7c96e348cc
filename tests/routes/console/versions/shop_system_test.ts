/** The example shop changes `order.paid`. Its own code and types run against PostgreSQL and a real service. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import pg from "pg";
import { Webhook } from "standardwebhooks";
import { startService } from "../../../../clients/js/testing.js";
import { commandOf } from "../../../e2e/process/support/process.ts";
import { inFolder } from "../../../support/folder.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { eventually, runProgram } from "../../../support/within.ts";
import type { Json } from "../../api/support.ts";
import { showing } from "../browser/page.ts";
import { HAS_CHROMIUM, launch, newPage } from "../browser/support.ts";

const ROOT = new URL("../../../../", import.meta.url), OLD = "2026-04", NEW = "2026-10";

/** The shop's orders, with this checkout's client in place of the installed one. */
async function loadShop(folder: string): Promise<Json> {
  await cp(new URL("examples/shop/src", ROOT), folder, { recursive: true });
  const outbox = `${folder}/outbox.ts`, client = JSON.stringify(new URL("clients/js/index.js", ROOT));
  await Deno.writeTextFile(outbox, (await Deno.readTextFile(outbox)).replace('"pylota"', client));
  return await import(`file://${folder}/orders.ts`);
}

Deno.test({
  name: "O3: the shop changes order.paid, and a customer upgrades in the portal while a retry waits",
  ignore: whyNoPostgres !== null || !HAS_CHROMIUM,
  // Playwright keeps pipes and timers of its own until the process ends.
  sanitizeOps: false,
  sanitizeResources: false,
}, () =>
  inFolder(async (folder) => {
    await using stack = new AsyncDisposableStack();
    const got: { body: string; headers: Record<string, string> }[] = [];
    let status = 204;
    const receiver = stack.use(
      Deno.serve({ port: 0, hostname: "127.0.0.1", onListen() {} }, async (request) => {
        got.push({ headers: Object.fromEntries(request.headers), body: await request.text() });
        return new Response(null, { status });
      }),
    );
    const url = stack.use(await PgServer.start()).url(),
      command = commandOf("pylota-webhooks"),
      target = `127.0.0.1:${receiver.addr.port}`;
    const db = stack.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end());
    await db.query(
      "create table orders (id serial, customer text, item text, cents int, paid bool default false)",
    );
    await db.query(
      (await runProgram(command[0]!, [...command.slice(1), "outbox", "install", "--print"])).stdout,
    );
    const service = stack.use(
      await startService({ command, env: { PM_OUTBOX: url, PM_ALLOWED_TARGETS: target } }),
    );
    async function call(method: string, path: string, body: unknown): Promise<Json> {
      const headers = { authorization: `Bearer ${service.key}`, "content-type": "application/json" };
      const response = await fetch(`${service.url}/v1${path}`, {
        method,
        headers,
        body: JSON.stringify(body),
      });
      const text = await response.text();
      assert.ok(response.ok, text);
      return JSON.parse(text);
    }
    const { types, payload_versions } = JSON.parse(
      await Deno.readTextFile(new URL("examples/shop/event-types.json", ROOT)),
    );
    const shop = await loadShop(folder);
    const pay = async () =>
      await shop.payOrder(db, "acme", await shop.placeOrder(db, "acme", "Hand grinder"));

    // Before the change.
    await call("PUT", "/event-types/order.created", types["order.created"]);
    await call("PUT", "/event-types/order.paid", { schema: types["order.paid"].schemas[OLD], example: null });
    await call("PUT", "/tenants/acme", { name: "Acme" });
    const { id, secret } = await call("POST", "/tenants/acme/webhooks", {
      url: `http://${target}/in`,
      description: "Accounting",
      events: ["order.paid"],
      retry_schedule: [3_600],
    });
    async function dataOf(i: number): Promise<unknown> {
      await eventually(`request ${i} arrives`, () => got.length > i);
      return (new Webhook(secret).verify(got[i]!.body, got[i]!.headers) as Json).data;
    }
    await db.query(
      `select pylota.emit('acme', 'order-0', 'order.paid', '{"order_id":0,"cents":8900}'::json)`,
    );
    assert.deepEqual(await dataOf(0), { order_id: 0, cents: 8900 });

    // The customer notices only a header.
    await call("PUT", "/payload-versions", { versions: payload_versions });
    await call("PUT", "/event-types/order.paid", types["order.paid"]);
    await pay();
    assert.deepEqual(await dataOf(1), { order_id: 1, cents: 8900 });
    const { "webhook-api-version": named, ...others } = got[1]!.headers;
    assert.deepEqual([named, Object.keys(others)], [OLD, Object.keys(got[0]!.headers)]);

    const browser = stack.adopt(await launch(), (one) => one.close());
    const page = await newPage(await browser.newContext()), shows = showing(page, "versions");
    const click = (role: "link" | "button", name: string) => page.getByRole(role, { name }).first().click();
    await page.goto((await call("POST", "/tenants/acme/portal-links", { mode: "manage" })).url);
    await click("button", "Open");
    await click("link", "Accounting");
    await click("link", `Upgrade available: ${NEW}`);
    await shows("total.currency", "changes");
    await click("link", `Send test in ${NEW}`);
    await click("button", "Send test");
    assert.deepEqual(await dataOf(2), types["order.paid"].example);
    await shows("View request", "test");
    await click("link", "Done");

    status = 500;
    await pay();
    assert.deepEqual(await dataOf(3), { order_id: 2, cents: 8900 });
    await click("button", `Upgrade to ${NEW}`);
    await shows(`New events are sent in ${NEW}`, "upgraded");
    assert.equal(got.length, 4, "the retry still waits");

    status = 204;
    await call("POST", `/webhooks/${id}/retry-now`, {});
    await pay();
    await dataOf(5);
    const [retry, next] = got[4]!.headers["webhook-id"] === got[3]!.headers["webhook-id"] ? [4, 5] : [5, 4];
    assert.equal(got[retry]!.body, got[3]!.body);
    assert.deepEqual(await dataOf(next), { order_id: 3, total: { cents: 8900, currency: "EUR" } });
    assert.equal(got[next]!.headers["webhook-api-version"], NEW);

    // The shop forgets the old form for a customer who has gone back.
    await call("PATCH", `/webhooks/${id}`, { payload_version: OLD });
    const data = types["order.paid"].example;
    const { warnings } = await call("POST", "/events", { tenant: "acme", type: "order.paid", data });
    assert.equal(warnings[0].path, `versions.${OLD}`);
    await eventually(
      "the attempt is on record",
      async () =>
        (await call("GET", `/webhooks/${id}/deliveries`, undefined)).data[0].error === "missing_form",
    );
    await page.goto(new URL(`/console/endpoints/${id}`, page.url()).href);
    await shows("The sender left out", "missing form");
  }));
