/** The portal in Chromium: embedded in an application's page on another site, on its own, and in the preview. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Frame, Locator, Page } from "playwright-core";
import { Webhook } from "standardwebhooks";
import { portalSnippet } from "../../../../clients/portal_snippet.ts";
import { eventually } from "../../../support/within.ts";
import { faults, withPage } from "../browser/page.ts";
import { inBrowser, newPage, shoot, signIn } from "../browser/support.ts";
import { BRANDING, startApplication, TYPE } from "./application.ts";
import { SERVICE_NAME } from "./support.ts";

const ONE_PIXEL_PNG =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==";
const LONG_TYPE = "order.fulfilment_exception_raised_by_warehouse";
const LOOKS = [["light", 1366], ["dark", 390]] as const;

const link = (at: Frame | Page, name: string): Locator => at.getByRole("link", { name, exact: true }).first();
const button = (at: Frame | Page, name: string): Locator => at.getByRole("button", { name, exact: true });
const testResult = (at: Frame | Page, status: string): Promise<void> =>
  at.locator(`#test-result [data-status=${status}]`).waitFor();

inBrowser(
  "embedded portal: from empty to a verified test delivery in five clicks",
  async (browser, served) => {
    await using app = await startApplication(served);
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/platform/portal`);
      const snippet = await page.locator("#snippet").innerText();
      const frame = (await app.show(page, [await app.customer("retail")], snippet))[0]!;
      let clicks = 0;
      const click = async (target: Locator): Promise<void> => {
        await target.waitFor();
        await frame.waitForLoadState();
        await shoot(page, `embedded-click-${++clicks}`);
        await target.click();
      };
      await click(link(frame, "Add endpoint"));
      await click(frame.getByLabel("URL", { exact: true }));
      await page.keyboard.insertText(`${served.receiver}/first`);
      await click(button(frame, "Add endpoint"));
      await click(frame.locator("[data-copy=secret]"));
      await click(button(frame, "Send test"));
      await testResult(frame, "delivered");
      assert.ok(clicks <= 5);

      await page.getByLabel("Notes").press("Control+V");
      const secret = await page.getByLabel("Notes").inputValue();
      const { body, headers } = served.requests[served.received.indexOf("/first")]!;
      assert.deepEqual((new Webhook(secret).verify(body, headers) as { data: unknown }).data, TYPE.example);
      assert.equal(await frame.locator(".brand, [action$=sign-out]").count(), 0);

      // The test is listed by the type that it sent, and its shortened id is copied whole.
      await link(frame, "Events").press("Enter");
      await frame.locator(".short-id").first().click();
      await page.keyboard.press("Control+C");
      await page.getByLabel("Notes").clear();
      await page.getByLabel("Notes").press("Control+V");
      assert.equal(await page.getByLabel("Notes").inputValue(), headers["webhook-id"]);
      await shoot(page, "embedded-events");
      await link(frame, "account.paid (test)").press("Enter");
      await frame.getByRole("heading", { name: "account.paid (test)" }).waitFor();
    });
  },
);

inBrowser(
  "embedded portal: fits its content, follows the page's mode, and keeps dialogs in view",
  async (browser, served) => {
    await using app = await startApplication(served);
    const tenant = await app.customer("retail"), viewport = { width: 1200, height: 500 };
    const endpoint = { url: `${served.receiver}/in`, events: ["*"], description: "Orders" };
    for (let i = 0; i < 15; i++) await app.call("POST", `/v1/tenants/${tenant}/webhooks`, endpoint);
    await withPage(browser, { colorScheme: "dark", viewport }, async (page) => {
      const frame = (await app.show(page, [tenant]))[0]!;
      const until = (condition: string): Promise<unknown> =>
        eventually(condition, () => frame.evaluate(condition));
      const fits = "Math.abs(innerHeight - document.body.offsetHeight) <= 2";
      const inView = (selector: string): Promise<unknown> =>
        eventually(`${selector} is on the screen, and inside the frame`, async () => {
          const box = (await frame.locator(selector).boundingBox())!,
            outer = (await page.locator("iframe").boundingBox())!;
          return box.y >= 0 && box.y + box.height <= Math.min(viewport.height + 1, outer.y + outer.height);
        });
      await frame.waitForURL(/endpoints$/);
      await until(`${fits} && innerHeight > 900`);
      await until("getComputedStyle(document.body).colorScheme === 'light'");
      await page.evaluate("document.body.className = 'night'");
      await until("getComputedStyle(document.body).colorScheme === 'dark'");

      await frame.getByRole("link", { name: "Orders" }).last().click();
      await frame.waitForURL(/whk_/);
      await inView("h1");
      await until("getComputedStyle(document.body).colorScheme === 'dark'");
      await shoot(page, "embedded-dark");
      // The buttons are now far below the frame's top, as on a long page.
      await frame.evaluate("document.body.style.paddingTop = '1500px'");
      await until(fits);
      await button(frame, "More actions").first().evaluate((element) => element.scrollIntoView(false));
      await button(frame, "More actions").first().press("Enter");
      await inView(":popover-open");
      await link(frame, "Send test").press("Enter");
      await inView("dialog");
      assert.ok(await page.evaluate("scrollY > 1000"), "the dialog came to the reader");
      await page.keyboard.press("Escape");

      await link(frame, "Events").press("Enter");
      await frame.waitForURL(/events$/);
      await until(`${fits} && innerHeight < 600`);
    });
  },
);

inBrowser(
  "embedded portal: two tenants side by side, and only on an allowed origin",
  async (browser, served) => {
    await using app = await startApplication(served);
    const context = await browser.newContext(), page = await newPage(context);
    const tenants = [await app.customer("first"), await app.customer("second")],
      frames = await app.show(page, tenants);
    for (const frame of frames) await frame.waitForURL(/endpoints$/);
    for (const [i, frame] of frames.entries()) {
      await link(frame, "Add endpoint").press("Enter");
      await frame.getByLabel("URL", { exact: true }).fill(`${served.receiver}/${i}`);
      await button(frame, "Add endpoint").press("Enter");
      await frame.locator("#secret").waitFor();
      const { data } = await app.call("GET", `/v1/tenants/${tenants[i]}/webhooks`, undefined);
      assert.deepEqual(data.map(({ url }: { url: string }) => url), [`${served.receiver}/${i}`]);
    }
    const cookies = (await context.cookies()).filter(({ name }) => /^pm_(guest|portal)/.test(name));
    assert.deepEqual(
      cookies.map(({ secure, sameSite, httpOnly }) => [secure, sameSite, httpOnly]),
      Array(3).fill([true, "None", true]),
    );
    await page.goto(`${served.origin}/console`);
    assert.match(page.url(), /sign-in/, "the sessions are for the frames alone");

    await app.call("PUT", "/v1/branding", { ...BRANDING, embed_origins: ["https://northwind.example"] });
    const refused = (await app.show(page, [tenants[0]!]))[0]!;
    await refused.getByText(app.origin).waitFor();
    await shoot(page, "embedded-refused");
    assert.equal(await refused.locator("form").count(), 0);

    const wildcard = app.origin.replace("localhost", "*.shop.localhost");
    await app.call("PUT", "/v1/branding", { ...BRANDING, embed_origins: [wildcard] });
    app.origin = wildcard.replace("*", "acme");
    await link((await app.show(page, [tenants[0]!]))[0]!, "Add endpoint").waitFor();
  },
);

inBrowser(
  "portal on its own: has the application's brand, and leaves the operator signed in",
  async (browser, served) => {
    await using app = await startApplication(served);
    const tenant = await app.customer("retail"), wrong: string[] = [];
    await withPage(browser, {}, async (page) => {
      const look = async (name: string): Promise<void> => {
        await page.waitForLoadState();
        wrong.push(...await faults(page, `portal-${name}`, LOOKS));
        assert.doesNotMatch(await page.content(), SERVICE_NAME, name);
      };
      await signIn(page, served.origin, served.key);
      await page.goto(await app.link(tenant));
      await look("entry");
      await button(page, "Open").click();
      await page.waitForURL(/endpoints$/);
      await look("empty");
      assert.equal(await link(page, "Back to Northwind").getAttribute("href"), BRANDING.back_url);
      assert.equal(await link(page, "Contact support").getAttribute("href"), `mailto:${BRANDING.support}`);
      await link(page, "Add endpoint").click();
      await page.getByLabel("URL", { exact: true }).fill(`${served.receiver}/hook`);
      await look("form");
      await button(page, "Add endpoint").click();
      await page.locator("#secret").waitFor();
      await page.waitForLoadState();
      for (const [status, result] of [[401, "failed"], [204, "delivered"]] as const) {
        served.answer.status = status;
        await button(page, "Send test").click();
        await testResult(page, result);
        await look(result);
      }
      assert.ok(await page.locator("#secret").isVisible(), "the secret stays as long as the page");
      await app.call("PUT", `/v1/tenants/${tenant}/event-types/${LONG_TYPE}`, TYPE);
      await app.call("POST", "/v1/events", { tenant, type: LONG_TYPE, data: {} });
      await link(page, "Events").click();
      await page.getByRole("table").getByRole("link", { name: LONG_TYPE }).click();
      await page.getByRole("heading", { name: LONG_TYPE }).waitFor();
      await look("event");
      await button(page, "Sign out").click();
      await page.waitForURL(/\/portal$/);
      await look("expired");
      await page.goto(`${served.origin}/console`);
      assert.match(page.url(), /platform$/);
    });
    assert.deepEqual(wrong, []);
  },
);

inBrowser(
  "Portal page: the preview shows the branding as it is typed, and the options once saved",
  async (browser, served) => {
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/platform/portal`);
      const preview = page.frames()[1]!, name = page.getByLabel("Name", { exact: true });
      await name.fill("Northwind");
      await page.getByLabel("Colour").fill("#ffd400");
      const logo = { name: "logo.png", mimeType: "image/png", buffer: Buffer.from(ONE_PIXEL_PNG, "base64") };
      await page.getByLabel("Logo file").setInputFiles(logo);
      await preview.locator(".brand", { hasText: "Northwind" }).locator("img").waitFor();
      const ink = "getComputedStyle(document.querySelector('.primary')).color";
      await eventually("black on yellow", async () => await preview.evaluate(ink) === "rgb(0, 0, 0)");

      await link(preview, "Add endpoint").press("Enter");
      await preview.locator("summary", { hasText: "Other destinations" }).press("Enter");
      await preview.getByText("Discord", { exact: true }).waitFor();
      await page.getByLabel("Discord").uncheck();
      await button(page, "Save options").click();
      await preview.getByText("Discord", { exact: true }).waitFor({ state: "detached" });
      await button(page, "Save branding").click();
      await page.locator("#branding .note.ok").waitFor();
      await page.reload();
      assert.equal(await name.inputValue(), "Northwind");
      assert.deepEqual(await faults(page, "portal-page", LOOKS), []);
      assert.match(await page.title(), /Pylota/, "operators keep their own console");
    });
  },
);

inBrowser(
  "embedded portal on a phone: help opens over the form, and the page scrolls to anchors",
  async (browser, served) => {
    await using app = await startApplication(served);
    const tenant = await app.customer("retail"), viewport = { width: 390, height: 750 };
    const endpoint = { url: `${served.receiver}/in`, events: ["*"], description: "Orders" };
    await app.call("POST", `/v1/tenants/${tenant}/webhooks`, endpoint);
    for (let i = 0; i < 30; i++) {
      await app.call("POST", "/v1/events", { tenant, type: "account.paid", data: {} });
    }
    await eventually(
      "all are delivered",
      () => served.received.filter((path) => path === "/in").length === 30,
    );
    await withPage(browser, { viewport }, async (page) => {
      const footer = '<div style="height: 1000px"></div>';
      const frame = (await app.show(page, [tenant], portalSnippet(served.origin) + footer))[0]!;
      async function follow(control: Locator, url: RegExp, target: string): Promise<void> {
        await control.press("Enter");
        await frame.waitForURL(url);
        await eventually(`${target} is in the upper half of the window at ${url}`, async () => {
          const box = await frame.locator(target).boundingBox();
          return box !== null && box.y > -2 && box.y < viewport.height / 2;
        });
      }
      await follow(link(frame, "Add endpoint"), /new$/, "h1");
      await frame.getByText("Advanced", { exact: true }).click();
      await frame.getByLabel("Payload filter").fill('{"a":1}');
      await follow(link(frame, "Docs: Filter syntax"), /new$/, "dialog");
      assert.match(await frame.locator("dialog").innerText(), /\$startsWith/);
      await shoot(page, "embedded-help");
      await link(frame, "Done").press("Enter");
      assert.equal(await frame.getByLabel("Payload filter").inputValue(), '{"a":1}');

      await follow(link(frame, "Cancel"), /endpoints$/, "h1");
      await follow(frame.getByRole("link", { name: "Orders" }), /whk_/, "h1");
      await follow(frame.locator("#deliveries .items a").last(), /#detail/, "#detail");
      await follow(link(frame, "Deliveries"), /#deliveries/, "#deliveries");
      await follow(link(frame, "Older"), /cursor=/, "#deliveries");
      // As "View response" does, this row now loads a new page that opens at the delivery.
      const row = frame.locator("#deliveries .items a").last();
      await row.evaluate((element) => element.removeAttribute("data-into"));
      await follow(row, /#detail/, "#detail");
      await follow(link(frame, "Deliveries"), /#deliveries/, "#deliveries");
      await follow(link(frame, "Retrying"), /status=retrying/, "#deliveries");
      await follow(frame.getByRole("searchbox"), /q=/, "#deliveries");
      await follow(link(frame, "Docs"), /help$/, "h1");
      await follow(frame.locator('.help a[href^="#"]').first(), /help#/, ":target");
    });
  },
);
