/** The console in Chromium: forms, keyboard, live parts and copying, as a person uses them, and without JavaScript. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { eventually } from "../../../support/within.ts";
import { withPage } from "./page.ts";
import { inBrowser, newPage, type Served, shoot, signIn } from "./support.ts";

/** From creating an endpoint to deleting it. Used with the script and without. */
async function lifeOfAnEndpoint(page: Page, served: Served, hasScript: boolean): Promise<void> {
  const { origin, seeded: { acme }, receiver } = served;
  await signIn(page, origin, served.key);
  await page.goto(`${origin}/console/${acme.id}/endpoints`);
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const open = (name: string) => page.getByRole("link", { name, exact: true }).click();
  const sent = (requests: number) =>
    eventually(
      `${requests} requests arrive`,
      () => served.received.filter((path) => path === "/life").length === requests,
    );
  await open("Add endpoint");
  await page.getByLabel("URL", { exact: true }).fill("ftp://hooks.example.com/in");
  await press("Add endpoint");
  await page.locator("#url[aria-invalid]").waitFor();
  await page.getByLabel("URL", { exact: true }).fill(`${receiver}/life`);
  await page.getByLabel("Description", { exact: true }).fill("Made in a browser");
  await press("Add endpoint");
  await page.getByText(/^whsec_/).waitFor();
  await open("View endpoint");
  await page.getByRole("heading", { level: 1, name: "Made in a browser" }).waitFor();
  const own = page.url();

  await open("Send test");
  await press("Send test");
  await page.locator("#test-result [data-status=delivered]").waitFor();
  await sent(1);
  await open("Done");

  for (
    const [action, status, undo] of [["Disable", "disabled", "Enable"], [
      "Pause",
      "paused",
      "Resume",
    ]] as const
  ) {
    await press("More actions");
    await press(action);
    await page.locator(`#health [data-status=${status}]`).waitFor();
    await press(undo);
    await page.locator("#health [data-status=new]").waitFor();
  }

  await open("Resend…");
  await page.getByRole("radio", { name: "All events" }).check();
  if (!hasScript) await press("Update count");
  await press("Resend 40 events");
  await page.locator("[data-resend]").waitFor();
  await eventually("the resend ends", async () => {
    if (!hasScript) await page.reload();
    return await page.locator("[data-resend=done]").isVisible();
  });
  await sent(41);

  await page.getByRole("link", { name: "order-1040" }).click();
  // With the script, the resend's response arrives while the dialog is loading.
  const clicked = Promise.withResolvers<void>();
  if (hasScript) {
    await page.route(/\/events\/\w+\/resend/, (route) => clicked.promise.then(() => route.continue()));
    await page.route(/\/rotate/, async (route) => {
      clicked.resolve();
      await page.locator("#endpoint form[aria-busy]").waitFor({ state: "detached" });
      await route.continue();
    });
  }
  await press("Resend");
  await press("More actions");
  await open("Rotate secret…");
  await sent(42);
  await press("Rotate secret");
  await page.getByText(/^whsec_/).waitFor();
  await page.goto(own);
  await press("More actions");
  await open("Delete…");
  await press("Delete endpoint");
  await page.waitForURL(/\/endpoints\?done=deleted/);
  await page.locator("[popovertarget=account]").click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
}

inBrowser(
  "console in Chromium: an endpoint's life, from creating it to deleting it",
  async (browser, served) => {
    await withPage(browser, {}, (page) => lifeOfAnEndpoint(page, served, true));
  },
);

inBrowser("console in Chromium: all of it without JavaScript", async (browser, served) => {
  await withPage(browser, { javaScriptEnabled: false }, (page) => lifeOfAnEndpoint(page, served, false));
});

inBrowser(
  "console in Chromium: a portal link signs in once, in a browser of its own",
  async (browser, served) => {
    const { origin, seeded: { acme } } = served;
    let url = "";
    await withPage(browser, {}, async (page) => {
      await signIn(page, origin, served.key);
      await page.goto(`${origin}/console/${acme.id}/portal`);
      await page.getByRole("button", { name: "Get link" }).click();
      url = (await page.locator("#link").textContent())!;
      await shoot(page, "access-made-light");
    });
    await withPage(browser, {}, async (page) => {
      await page.goto(url);
      await page.getByRole("button", { name: "Open" }).click();
      await page.locator("[data-status=failing]").first().waitFor();
      assert.equal(await page.getByRole("link", { name: "Portal", exact: true }).count(), 0);
      await page.goto(`${origin}/console/${acme.id}/endpoints`);
      assert.equal(await page.getByRole("link", { name: "Add endpoint" }).count(), 0);
      await shoot(page, "portal-endpoints-light");
    });
    const again = await browser.newContext();
    const page = await newPage(again);
    await page.goto(url);
    await page.getByRole("heading", { name: "This session has expired" }).waitFor();
    await again.close();
  },
);

inBrowser(
  "console in Chromium: the platform's events show a new one within seconds, unless Live is off",
  async (browser, served) => {
    const { origin, key, seeded: { acme } } = served;
    const append = async (order: string) => {
      const response = await fetch(`${origin}/v1/tenants/${acme.id}/owners/${order}/events`, {
        method: "POST",
        headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
        body: JSON.stringify({ type: "order.paid", data: { order_id: order } }),
      });
      assert.equal(response.status, 201, await response.text());
    };
    await withPage(browser, {}, async (page) => {
      await signIn(page, origin, key);
      await page.clock.install(); // before the page sets its interval
      await page.goto(`${origin}/console/platform/events`);
      await append("seen-live");
      await page.clock.runFor(2_000);
      await page.getByText("seen-live").first().waitFor();
      await page.getByRole("button", { name: "Live", pressed: true }).click();
      await append("while-paused");
      const asked: string[] = [];
      page.on("request", (request) => void asked.push(request.url()));
      await page.clock.runFor(20_000);
      await page.evaluate("0"); // what the page has asked for is reported before this returns
      assert.deepEqual(asked, []);
      await page.getByRole("button", { name: "Live", pressed: false }).click();
      await page.getByText("while-paused").first().waitFor();
    });
  },
);

inBrowser(
  "console in Chromium: by keyboard alone: skip link, sign-in, filters, copy",
  async (browser, served) => {
    const { origin, key, seeded: { acme, events } } = served;
    await withPage(browser, { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      await page.goto(`${origin}/console/sign-in`);
      await page.keyboard.press("Tab");
      await page.keyboard.press("Tab");
      await page.keyboard.type(key);
      await page.keyboard.press("Enter");
      await page.waitForURL(/platform/);
      await page.keyboard.press("Tab");
      assert.equal(await page.evaluate("document.activeElement.textContent"), "Skip to the content");
      await page.keyboard.press("Enter");
      assert.equal(await page.evaluate("document.activeElement.id"), "main");
      await page.goto(`${origin}/console/${acme.id}/events`);
      await page.getByLabel("Search events").focus();
      for (const key of ["Tab", "Enter", "Tab"]) await page.keyboard.press(key); // to the first filter
      await page.keyboard.type("order.paid");
      await page.keyboard.press("Enter");
      await page.waitForURL(/type=order.paid/);
      await page.goto(`${origin}/console/events/${events[0]!.id}`);
      await page.clock.pauseAt(Date.now() + HOUR_MS); // "Copied" is shown for two seconds
      await page.locator("[data-copy=pretty]").focus();
      await page.keyboard.press("Enter");
      await page.getByText("Copied").waitFor();
      assert.match(await page.evaluate("navigator.clipboard.readText()") as string, /"type": "order.paid"/);
    });
  },
);
