/** T2 in Chromium: the dashboard leads to the one blocked endpoint among many tenants, and to its cure. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { eventually } from "../../../support/within.ts";
import { showing, withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

const TENANTS = 45, BEHIND = 71;

inBrowser(
  "T2 in Chromium: two clicks on a phone unblock one of 45 tenants from the dashboard",
  async (browser, served) => {
    async function call(method, path, body?) {
      const headers = { authorization: `Bearer ${served.key}`, "content-type": "application/json" };
      const response = await fetch(served.origin + path, { method, headers, body: JSON.stringify(body) });
      assert.ok(response.ok, path);
      return await response.json();
    }
    const send = (tenant, type) => call("POST", "/v1/events", { tenant, type, owner: "order-7", data: {} });
    for (const type of ["cart.priced", "cart.changed"]) await call("PUT", `/v1/event-types/${type}`, {});
    const endpoints = [];
    for (let i = 0; i < TENANTS; i++) {
      await call("PUT", `/v1/tenants/shop-${i}`, { name: `Shop ${i}` });
      const endpoint = {
        url: `${served.receiver}/${i}`,
        events: ["cart.*"],
        ordering: "owner",
        retry_schedule: [3_600],
      };
      endpoints.push(await call("POST", `/v1/tenants/shop-${i}/webhooks`, endpoint));
      await send(`shop-${i}`, "cart.changed");
    }
    const read = () => call("GET", `/v1/webhooks/${endpoints[17].id}`);
    await eventually("each tenant has its event", () => served.accepted.length === TENANTS);
    Object.assign(served.answer, { status: 422, body: '{"error":"Unknown currency CHF"}' });
    await send("shop-17", "cart.priced");
    await eventually("the event has failed", async () => (await read()).backlog.in_backoff === 1);
    Object.assign(served.answer, { status: 204, body: null });
    for (let i = 0; i < BEHIND; i++) await send("shop-17", "cart.changed");
    await eventually("the others wait", async () => (await read()).backlog.waiting === BEHIND + 1);
    served.skipTime(MINUTE_MS);
    await eventually(
      "the endpoint is degraded",
      async () => (await read()).status_reason === "blocked_in_order",
    );

    await withPage(browser, {}, async (page) => {
      const shows = showing(page, "blocked");
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/platform`);
      await shows(`One event blocks ${BEHIND}`, "dashboard");
      await page.setViewportSize({ width: 390, height: 800 });
      await page.locator("#incidents").getByRole("link", { name: "Shop 17" }).click();
      await shows("Unknown currency CHF", "endpoint");
      await page.locator("#incident").getByRole("button", { name: "Skip" }).click();
      await page.locator(
        'h1 ~ * [data-status="healthy"], h1 [data-status="healthy"], h1 ~ [data-status="healthy"]',
      ).first().waitFor();
      assert.equal(served.accepted.length, TENANTS + BEHIND);
    });
  },
);
