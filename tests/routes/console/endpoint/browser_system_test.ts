/** An endpoint's page in Chromium: a resend, tests, live updates, and the pane on a phone. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import type { Json } from "../../api/support.ts";
import { faults, withPage } from "../browser/page.ts";
import { inBrowser, type Served, signIn } from "../browser/support.ts";

/** An endpoint that only a resend sends an event to again, and a function that sends it one. */
async function orderDesk({ origin, key, receiver, seeded: { acme } }: Served) {
  async function post(path: string, body: unknown): Promise<Json> {
    const response = await fetch(`${origin}/v1/tenants/${acme.id}${path}`, {
      method: "POST",
      headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    const result = await response.json();
    assert.ok(response.ok, JSON.stringify(result));
    return result;
  }
  const settings = {
    url: `${receiver}/desk`,
    events: ["order.paid"],
    retry_schedule: [6 * 3_600],
    catch_up: false,
  };
  const { id } = await post("/webhooks", settings);
  const pay = async (order_id: string): Promise<string> =>
    (await post(`/owners/${order_id}/events`, { type: "order.paid", data: { order_id } })).event.id;
  return { url: `${origin}/console/endpoints/${id}`, pay, post };
}

const shows = (page: Page, where: string, status: string): Promise<void> =>
  page.locator(`${where} [data-status=${status}]`).waitFor();

inBrowser(
  "resend in Chromium: the portal opens each new attempt and updates every badge, without a reload",
  async (browser, served) => {
    const { url, pay, post } = await orderDesk(served), events: string[] = [];
    Object.assign(served.answer, { status: 500, body: "no such table" });
    for (let i = 0; i < 6; i++) events.push(await pay(`ord_${i}`));
    await withPage(browser, { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      await page.goto((await post("/portal-links", { mode: "manage" })).url);
      await page.getByRole("button", { name: "Open" }).click();
      await page.waitForURL(/endpoints/);
      await page.goto(url);
      await shows(page, "#health", "failing");
      await page.locator(".items [data-status=retrying]").nth(5).waitFor();
      await page.evaluate("window.isSamePage = true");
      const row = `#delivery-${events[2]!.slice("evt_".length)}`;
      await page.locator(`${row} a`).press("Enter");
      await page.locator("#detail:focus").waitFor();
      const resend = page.getByRole("button", { name: "Resend", exact: true });

      Object.assign(served.answer, { status: 422, body: "no such column" });
      await resend.press("Enter");
      await page.locator("#attempt-2 [aria-current]").getByText("422", { exact: true }).waitFor();
      await page.locator("#response").getByText("no such column").waitFor();
      await shows(page, "#detail", "retrying");
      assert.deepEqual(await faults(page, "resend-failed", [["dark", 1366], ["light", 1366]]), []);

      // Neither an older attempt that is open nor paused updates hide the result.
      await page.locator("#attempt-1 a").click();
      await page.locator("#attempt-1 [aria-current]").waitFor();
      await page.getByRole("button", { name: "Live" }).click();
      Object.assign(served.answer, { status: 200, body: null });
      await resend.click();
      await page.locator("#attempt-3 [aria-current]").getByText("200", { exact: true }).waitFor();
      await shows(page, "#detail", "delivered");
      await shows(page, row, "delivered");
      await shows(page, "#health", "healthy");
      await page.locator("#next-attempt").waitFor({ state: "detached" });
      assert.equal(await page.locator(".items [data-status=retrying]").count(), 5);
      assert.deepEqual(served.accepted, [events[2]]);
      assert.equal(await page.evaluate("window.isSamePage"), true);

      await page.getByRole("button", { name: "Copy as curl" }).click();
      assert.match(await page.evaluate("navigator.clipboard.readText()") as string, /^curl .*\/desk.*ord_2/s);
    });
  },
);

inBrowser(
  "endpoint in Chromium: one dialog sends several tests, updates keep what is open and typed, and a phone shows list or pane",
  async (browser, served) => {
    const { url, pay } = await orderDesk(served);
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(url);
      await page.getByRole("link", { name: "Send test" }).click();
      for (const [status, result] of [[401, "failed"], [204, "delivered"], [500, "failed"]] as const) {
        served.answer.status = status;
        await page.getByRole("dialog").getByRole("button", { name: "Send test" }).click();
        await shows(page, "#test-result", result);
      }
      assert.deepEqual(await faults(page, "test-result", [["dark", 390], ["light", 1366]]), []);

      await page.goto(url);
      await page.getByLabel("Search ID or payload").fill("half typed");
      await pay("ord_late");
      await shows(page, ".items", "retrying");
      await page.locator("#incident").waitFor();
      assert.equal(await page.evaluate("document.activeElement.value"), "half typed");
      await shows(page, "#detail", "failed");

      await page.setViewportSize({ width: 390, height: 800 });
      await page.locator("#detail").waitFor({ state: "hidden" });
      await page.getByRole("link", { name: "ord_late" }).click();
      await shows(page, "#detail", "retrying");
      await page.locator(".items").waitFor({ state: "hidden" });
      assert.deepEqual(await faults(page, "pane", [["light", 390]]), []);
      await page.locator("#detail .back").click();
      await page.locator(".items").waitFor();
    });
  },
);
