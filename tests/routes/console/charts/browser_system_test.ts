/** In Chromium: a chart's ranges and bars, and the way to a new endpoint above a tenant. */
import assert from "node:assert/strict";
import { faults, type Look, withPage } from "../browser/page.ts";
import { inBrowser, signIn } from "../browser/support.ts";
import { eventually } from "../../../support/within.ts";
import { barsOf, record } from "./support.ts";
import { readHours } from "../../../support/hours.ts";

const LOOKS: Look[] = Deno.env.get("SCREENSHOTS") === "1"
  ? [["light", 1280], ["dark", 1280], ["light", 390], ["dark", 390]]
  : [["light", 390]];

inBrowser(
  "without JavaScript, a range is chosen and the keyboard opens a bar's attempts",
  async (browser, served) => {
    const { fresh: endpoint } = served.seeded.endpoints, at = Date.now() - 600_000;
    await record(served.server.services, [{ endpoint, at }, { endpoint, at, kind: "failed" }]);
    await withPage(browser, { javaScriptEnabled: false }, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/endpoints/${endpoint.id}`);
      await page.getByRole("button", { name: /^Last/ }).click();
      await page.getByRole("link", { name: "30 days" }).click();
      await page.getByRole("heading", { name: "Attempts per day" }).waitFor();
      await page.getByRole("button", { name: "30 days" }).focus();
      await page.keyboard.press("Tab");
      await page.keyboard.press("Enter");
      await page.getByRole("heading", { name: "2 attempts" }).waitFor();
    });
  },
);

inBrowser(
  "the service's sweep samples the backlog of a paused endpoint",
  async (_, { server, origin, key, seeded }) => {
    const call = async (method: string, path: string, body: unknown) => {
      const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
      const response = await fetch(`${origin}/v1${path}`, { method, headers, body: JSON.stringify(body) });
      assert.ok(response.ok, await response.text());
    };
    const { id } = seeded.foreign, tenant = `/tenants/${seeded.birch.id}`;
    await call("PATCH", `/webhooks/${id}`, { paused: true });
    await call("PUT", `${tenant}/event-types/cart.saved`, {
      schema: { type: "object" },
      example: {},
      description: "",
    });
    await call("POST", `${tenant}/owners/o/events`, { type: "cart.saved", data: {} });
    await eventually("it is parked", async () => (await server.services.backlog.read()).endpoints.has(id));
    await server.sweep();
    assert.ok(
      (await readHours(server.services.kv, id, Date.now())).some(({ backlog }) => backlog?.includes(1)),
    );
  },
);

inBrowser("charts, their lists and the choice of a tenant are accessible", async (browser, served) => {
  const { healthy: endpoint } = served.seeded.endpoints, wrong: string[] = [];
  await withPage(browser, { timezoneId: "Australia/Adelaide" }, async (page) => {
    const check = async (name: string) => wrong.push(...await faults(page, name, LOOKS));
    await signIn(page, served.origin, served.key);
    await page.goto(`${served.origin}/console/endpoints/${endpoint.id}?range=month`);
    await check("charts-month");
    await page.goto(
      served.origin + barsOf(await page.content(), "attempts").findLast(({ href }) => href)!.href,
    );
    await check("charts-bar");
    await page.goto(`${served.origin}/console/platform/endpoints/new`);
    await check("choose-tenant");
    await page.getByRole("link", { name: "Continue for all customers" }).click();
    await page.getByLabel("Yes, send all customers").check();
    await check("all-customers");
  });
  assert.deepEqual(wrong, []);
});
