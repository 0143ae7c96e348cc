/** Support's way in Chromium: from an order's number to the attempt and its response, and a scan that continues by itself. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { MAX_SEARCH_EVENTS } from "../../../../actors/search/search_run.ts";
import { eventually } from "../../../support/within.ts";
import { faults, withPage } from "./page.ts";
import { inBrowser, type Served, shoot, signIn } from "./support.ts";

const LOOKS = [["light", 1280], ["dark", 390]] as const;

async function call(served: Served, method: string, path: string, body?: unknown) {
  const response = await fetch(served.origin + path, {
    method,
    headers: { authorization: `Bearer ${served.key}`, "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(response.ok, text);
  return text === "" ? null : JSON.parse(text);
}

async function newShop(served: Served): Promise<string> {
  // The seed's endpoints for all tenants would match every event.
  for (const { id } of (await call(served, "GET", "/v1/webhooks")).data) {
    await call(served, "DELETE", `/v1/webhooks/${id}`);
  }
  const { id } = await call(served, "POST", "/v1/tenants", { slug: "shop", name: "Corner Shop" });
  for (const type of ["sale.closed", "sale.refunded"]) {
    await call(served, "PUT", `/v1/tenants/${id}/event-types/${type}`, { schema: true });
  }
  return id;
}

async function search(page: Page, words: string): Promise<void> {
  if (page.url().includes("/console/p/")) {
    await page.getByRole("navigation").getByRole("link", { name: "Events", exact: true }).click();
    await page.waitForURL(/events$/);
  }
  await page.waitForLoadState();
  await page.keyboard.press("/");
  await page.locator("[type=search]:focus").fill(words);
  await page.keyboard.press("Enter");
  await page.waitForURL((url) => url.searchParams.get("q") === words);
}

inBrowser(
  "search in Chromium: one search and one click lead from an order to its response",
  async (browser, served) => {
    const tenant = await newShop(served), wrong: string[] = [];
    Object.assign(served.answer, { status: 502, body: "the warehouse is closed" });
    const url = `${served.receiver}/orders`;
    await call(served, "POST", `/v1/tenants/${tenant}/webhooks`, {
      url,
      events: ["sale.closed"],
      description: "Till",
    });
    for (
      const event of [
        { type: "sale.closed", owner: "order-71001", data: { total: 5 } },
        { type: "sale.closed", data: { note: "<b>gift</b>", order_id: 71002 } },
        { type: "sale.refunded", owner: "order-71003", data: {} },
      ]
    ) await call(served, "POST", "/v1/events", { tenant, ...event });
    await eventually("both attempts are recorded", async () => {
      const { data } = await call(served, "GET", `/v1/events?tenant_id=${tenant}&type=sale.closed`);
      return JSON.stringify(data).match(/"http_status":502/g)?.length === 2;
    });
    const link = new URL(
      (await call(served, "POST", `/v1/tenants/${tenant}/portal-links`, { mode: "read" })).url,
    );
    for (const [name, width] of [["console", 1280], ["portal", 390]] as const) {
      await withPage(browser, { viewport: { width, height: 900 } }, async (page) => {
        if (name === "console") await signIn(page, served.origin, served.key);
        else {
          await page.goto(served.origin + link.pathname + link.search);
          await page.getByRole("button").click();
          await page.waitForURL(/endpoints$/);
        }
        for (const number of [71001, 71002]) {
          for (const words of [`${number}`, `order-${number}`, `order ${number}`]) {
            await search(page, words);
            await page.getByText("1 event found.").waitFor();
            // A phone's row has no response, so it leads through the event's page.
            if (name === "portal") await page.locator(".row-link").click();
            await page.getByRole("link", { name: /^502/ }).click();
            await page.locator("#detail").getByText("the warehouse is closed").first().waitFor();
          }
        }
        await search(page, "71002");
        assert.match(await page.locator("td.fill").innerText(), /<b>gift<\/b>/);
        assert.equal(await page.locator(".snippet mark").innerText(), "71002");
        await page.getByText("Export", { exact: true }).click();
        const downloading = page.waitForEvent("download");
        await page.getByRole("link", { name: "With payloads as CSV" }).click();
        const lines = (await Deno.readTextFile(await (await downloading).path())).trimEnd().split("\r\n");
        assert.equal(lines.length, 2);
        assert.match(lines[1]!, /"retrying".*""order_id"":71002/);
        await page.keyboard.press("Escape");
        wrong.push(...await faults(page, `search-${name}`, LOOKS));

        await search(page, "order 71003");
        await page.locator("tr:has([data-status=skipped]) .row-link").click();
        await page.getByText("No endpoint matched this event.").waitFor();
        await page.getByText("The endpoint is not subscribed to this event type.").first().waitFor();
        await shoot(page, `search-${name}-not-matched`);
      });
    }
    assert.deepEqual(wrong, []);
  },
);

inBrowser(
  "search in Chromium: a long scan continues by itself, stops, and works by a link",
  async (browser, served) => {
    const tenant = await newShop(served);
    const append = (count: number, data: Record<string, string>) =>
      served.server.services.owners.run(
        { kind: "custom", tenant: tenant as never, id: "till" },
        async (tx) => {
          for (let i = 0; i < count; i++) await tx.append({ type: "sale.closed", data });
        },
      );
    await append(1, { note: "the needle" });
    for (let sent = 0; sent <= MAX_SEARCH_EVENTS; sent += 100) await append(100, {});
    const path = `${served.origin}/console/${tenant}/events?q=needle`;

    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.route(/cursor=/, () => {}, { times: 1 }); // the first continuation hangs
      await page.goto(path);
      await page.getByRole("button", { name: "Stop searching" }).click();
      await page.getByText(/No match so far\. Searched [\d,]+ events, back to .* not searched yet/).waitFor();
      assert.deepEqual(await faults(page, "search-stopped", LOOKS), []);
      await page.getByRole("button", { name: "Continue searching" }).click();
      await page.getByText(/1 event found\. Searched .* the oldest that is stored/).waitFor();
      assert.equal(await page.locator("mark").innerText(), "needle");
    });
    await withPage(browser, { javaScriptEnabled: false }, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(path);
      do await page.goto(
        served.origin + await page.getByRole("link", { name: "Continue searching" }).getAttribute("href"),
      ); while (await page.getByText("No match so far.").count() > 0);
      await page.getByText("1 event found.").waitFor();
    });
  },
);

inBrowser(
  "events in Chromium: a retrying event is found by its status, and a resend updates its page",
  async (browser, served) => {
    const tenant = await newShop(served);
    served.answer.status = 502;
    await call(served, "POST", `/v1/tenants/${tenant}/webhooks`, {
      url: served.receiver,
      events: ["sale.closed"],
      retry_schedule: [3_600],
    });
    await call(served, "POST", "/v1/events", { tenant, type: "sale.closed", data: {} });
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/${tenant}/events`);
      await page.getByRole("link", { name: "Retrying" }).click();
      await page.waitForURL(/status=retrying/);
      await page.locator(".row-link").click();
      await page.locator("#event-status [data-status=retrying]").waitFor();
      served.answer.status = 200;
      await page.getByRole("button", { name: "Resend" }).click();
      await page.locator("#event-status [data-status=delivered]").waitFor();
      await page.getByRole("link", { name: "200 2 attempts" }).waitFor();
    });
  },
);
