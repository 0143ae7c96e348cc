/** "Why did my invoice fail?" in Chromium: the Undelivered tab, then the event's page with the receiver's words. */
import assert from "node:assert/strict";
import { eventually } from "../../../support/within.ts";
import { showing, withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

inBrowser(
  "undelivered in Chromium: two clicks lead from Events to the receiver's response",
  async (browser, served) => {
    async function call(method: string, path: string, body?: unknown) {
      const headers = { authorization: `Bearer ${served.key}`, "content-type": "application/json" };
      const response = await fetch(served.origin + path, { method, headers, body: JSON.stringify(body) });
      assert.ok(response.ok, path);
      return await response.json();
    }
    const { id: tenant } = await call("POST", "/v1/tenants", { slug: "shop", name: "Corner Shop" });
    await call("PUT", `/v1/tenants/${tenant}/event-types/invoice.paid`, {});
    const { id } = await call("POST", `/v1/tenants/${tenant}/webhooks`, {
      url: `${served.receiver}/in`,
      events: ["*"],
    });
    Object.assign(served.answer, {
      status: 422,
      body: '{"error":"Unknown currency CHF","field":"data.currency"}',
    });
    await call("POST", "/v1/events", {
      tenant,
      type: "invoice.paid",
      data: { invoice: "inv_7", currency: "CHF" },
    });
    await eventually("the response is stored", async () => {
      const { data: [attempt] } = await call("GET", `/v1/webhooks/${id}/deliveries`);
      return attempt && (await call("GET", `/v1/webhooks/${id}/deliveries/${attempt.id}`)).response !== null;
    });
    const link = new URL((await call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" })).url);
    for (const name of ["console", "portal"]) {
      await withPage(browser, {}, async (page) => {
        const shows = showing(page, `undelivered-${name}`);
        if (name === "console") {
          await signIn(page, served.origin, served.key);
          await page.goto(`${served.origin}/console/${tenant}/events`);
        } else {
          await page.goto(served.origin + link.pathname + link.search);
          await page.getByRole("button").click();
          await page.getByRole("navigation").getByRole("link", { name: "Events", exact: true }).click();
        }
        await page.getByRole("link", { name: "Undelivered" }).click();
        await page.waitForURL(/status=undelivered/);
        await shows("inv_7", "list");
        await page.setViewportSize({ width: 390, height: 800 });
        const hiddenPx = await page.evaluate(
          "(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.querySelector('.segments'))",
        );
        assert.equal(hiddenPx, 0, "all tabs fit a phone");
        await page.locator(".row-link", { hasText: "invoice.paid" }).click();
        await shows("Unknown currency CHF", "event");
      });
    }
  },
);
