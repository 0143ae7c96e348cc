/** A customer's first debugging job, in the portal: the service, a real receiver and a browser. */
import assert from "node:assert/strict";
import { expecting } from "../../../e2e/process/support/api.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";
import { HAS_CHROMIUM, launch, newPage, shoot } from "./support.ts";

const RIGHT = "/integrations/tallyport/v1", WRONG = "/integrations/talyport/v1";

Deno.test({
  name: "a customer finds why one invoice failed, corrects the URL, and sees it arrive",
  ignore: !HAS_CHROMIUM,
  // Playwright keeps pipes and timers of its own until the process ends.
  sanitizeOps: false,
  sanitizeResources: false,
  async fn() {
    await using receiver = startReceiver(({ path }) => path === RIGHT ? 204 : 404);
    await using h = await hosted({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1h" });
    await using browser = await launch();
    const id = await h.endpoint("acme", {
      url: receiver.url(RIGHT),
      events: ["*"],
      description: "Bookkeeping",
    });
    const path = `/v1/webhooks/${id}`;
    const send = (invoice: string) =>
      expecting(
        201,
        h.call("POST", "/v1/events", { tenant: "acme", type: "invoice.paid", data: { invoice } }),
      );
    await send("inv_1041");
    await eventually("the first invoice arrives", async () => (await h.get(path)).status === "healthy");
    await expecting(200, h.call("PATCH", path, { url: receiver.url(WRONG) }));
    const { event } = await send("inv_1042");
    await eventually("the second invoice fails", async () => (await h.get(path)).backlog.in_backoff === 1);

    const page = await newPage(await browser.newContext());
    const follow = (name: string): Promise<void> => page.getByRole("link", { name }).first().click();
    await page.goto(
      (await expecting(201, h.call("POST", "/v1/tenants/acme/portal-links", { mode: "manage" }))).url,
    );
    await page.locator("form button").click();
    await follow("Events");
    await page.locator("main [name=q]").fill("inv_1042");
    await page.keyboard.press("Enter");
    await page.waitForURL(/inv_1042/);
    await follow("invoice.paid");
    await page.getByText("404", { exact: true }).first().waitFor();
    await follow("Bookkeeping");
    assert.match(await page.locator("#incident").innerText(), /The URL was changed at[^]*tallyport[^]*404/);
    await shoot(page, "change-before-incident");

    await follow("Undo…");
    assert.equal(await page.getByLabel("URL", { exact: true }).inputValue(), receiver.url(RIGHT));
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("Saved.").waitFor();
    await follow("Deliveries");
    await page.locator("#detail", { hasText: "inv_1042" }).locator("[data-status=delivered]").first()
      .waitFor();
    await page.locator("#incident").waitFor({ state: "detached" });
    assert.equal(receiver.accepted().filter((one) => one.id === event.id).length, 1);
    await follow("History");
    assert.match(await page.locator(".audit-entry").first().innerText(), /talyport[^]*tallyport/);
  },
});
