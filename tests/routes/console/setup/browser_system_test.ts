/** Setting up an endpoint in a portal that is embedded on another site: Back, reloads, the host's URL, and a lost secret. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { Webhook } from "standardwebhooks";
import { eventually } from "../../../support/within.ts";
import { withPage } from "../browser/page.ts";
import { inBrowser, shoot } from "../browser/support.ts";
import { startApplication } from "../portal/application.ts";

function portalIn(page: Page) {
  const frame = page.frameLocator("iframe");
  const loaded = (): Promise<void> => page.frames()[1]!.waitForLoadState();
  const sees = (selector: string): Promise<void> => frame.locator(selector).first().waitFor().then(loaded);
  async function press(role: "link" | "button", name: string): Promise<void> {
    const target = frame.getByRole(role, { name, exact: true }).first();
    await target.waitFor().then(loaded);
    await target.press("Enter");
  }
  async function add(url: string): Promise<void> {
    await frame.getByLabel("URL", { exact: true }).fill(url);
    await press("button", "Add endpoint");
  }
  const go = (steps: number): Promise<unknown> => page.evaluate(`history.go(${steps})`);
  return { frame, sees, press, add, go, secret: () => frame.locator("code#secret").innerText() };
}

inBrowser(
  "embedded setup: Back and a reload keep the secret, and Back returns from a refused form",
  async (browser, served) => {
    await using app = await startApplication(served);
    const tenant = await app.customer("retail");
    await withPage(browser, {}, async (page) => {
      const { frame, sees, press, add, go, secret } = portalIn(page);
      async function leaveAndReturnTo(selector: string): Promise<void> {
        await press("link", "Docs");
        await sees("article.help");
        await go(-1);
        await sees(selector);
      }
      await app.show(page, [tenant]);
      await press("link", "Add endpoint");
      await add("ftp://127.0.0.1/");
      await sees("#url-error");
      await leaveAndReturnTo("#url");
      await add(`${served.receiver}/in`);
      const first = await secret(), payload = frame.locator("#payload"), typed = '{\n "total": 1.50\n}';
      await leaveAndReturnTo("code#secret");

      await payload.fill("edited");
      await frame.getByLabel("Event type").selectOption("webhook.test");
      await eventually("the example is loaded", async () => (await payload.inputValue()).includes("hello"));
      await payload.fill("{ total: 1 }");
      await press("button", "Send test");
      await sees("#payload-error");
      await shoot(page, "setup-refused");
      assert.equal(await payload.inputValue(), "{ total: 1 }");
      await payload.fill(typed);
      await press("link", "Flask");
      await sees("[aria-current]:text('Flask')");
      await press("button", "Send test");
      await sees("#test-result [data-status=delivered]");
      const { body, headers } = served.requests[served.received.indexOf("/in")]!;
      new Webhook(first).verify(body, headers);
      assert.ok(body.endsWith(`"data":${typed}}`), body);

      await page.frames()[1]!.evaluate("document.body.replaceChildren(), location.reload()");
      await sees("#test-result [data-status=delivered]");
      assert.deepEqual([await secret(), await payload.inputValue()], [first, typed]);

      // The URL of "Pause" has no page of its own.
      await press("link", "View endpoint");
      await press("button", "More actions");
      await frame.locator("[action$=pause] [name=csrf]").evaluate((input) => input.remove());
      await press("button", "Pause");
      await sees("h1:text('Not allowed')");
      await leaveAndReturnTo("#endpoint-url");
    });
  },
);

for (const createdBy of ["HTML", "a script"] as const) {
  inBrowser(
    `embedded portal: the host's URL keeps the page of a frame from ${createdBy}`,
    async (browser, served) => {
      await using app = await startApplication(served);
      const tenant = await app.customer("retail");
      app.keepPageInUrl(tenant, createdBy);
      const start = `${app.origin}/?tab=a%20b`;
      await withPage(browser, {}, async (page) => {
        const { frame, sees, press, add, go, secret } = portalIn(page);
        async function isAt(value: string, selector: string): Promise<void> {
          const url = start + (value && `&page=${value}`);
          await eventually(
            `the URL is ${url}`,
            () => page.url().replace(/whk_\w+/, "ID").replace(/%3F.*(q%3Dinv).*/, "%3F$1") === url,
          );
          await sees(selector);
          await eventually(
            "the frame has heard from the host",
            () => page.frames()[1]!.evaluate("hostKeepsHistory").catch(() => false),
          );
        }
        const stops = [
          ["", ".shortcuts"],
          ["/endpoints/new", "#url"],
          ["/endpoints/ID/setup", "code#secret"],
          ["/endpoints/ID/setup%3Fframework%3Dflask", "[aria-current]:text('Flask')"],
          ["/events", "[type=search]"],
          ["/events%3Fq%3Dinv", "[type=search][value=inv]"],
        ] as const;
        const reaches = (stop: number): Promise<void> => isAt(...stops[stop]!);
        await page.goto(`${start}&page=//other.example/`);
        await reaches(0);
        await press("link", "Add endpoint");
        await reaches(1);
        await add("ftp://127.0.0.1/");
        await sees("#url-error");
        await add(`${served.receiver}/in`);
        await reaches(2);
        const first = await secret(), shared = page.url();
        await page.reload();
        await reaches(2);
        assert.equal(await secret(), first);
        await press("link", "Flask");
        await reaches(3);
        await press("link", "Events");
        await reaches(4);
        await frame.locator("[type=search]").fill("inv");
        await page.keyboard.press("Enter");
        await reaches(5);
        for (const stop of [4, 3, 2, 1, 0]) await go(-1).then(() => reaches(stop));
        for (const stop of [1, 2, 3, 4, 5]) await go(1).then(() => reaches(stop));
        await page.evaluate(`history.pushState(null, "", "${start}&page=/help")`);
        await isAt("/help", "article.help");

        // The first page loads twice in a new time zone. The URL's page wins over the link's `next`.
        app.keepPageInUrl(tenant, createdBy, "&next=/event-types");
        await withPage(browser, { timezoneId: "Asia/Tokyo" }, async (other) => {
          await other.goto(shared);
          await portalIn(other).sees("#receiver");
          assert.equal(await portalIn(other).frame.locator("code#secret").count(), 0);
          await portalIn(other).press("button", "Send test");
          await portalIn(other).press("link", "View request");
          await other.waitForURL(/%3Fevent%3Devt_\w+%23detail$/);
          await other.reload();
          await portalIn(other).sees("#detail:target");
          await other.goto(start);
          await other.waitForURL(`${start}&page=/event-types`);
        });
      });
    },
  );
}

inBrowser(
  "embedded portal: lose a secret and replace it, with no failed delivery",
  async (browser, served) => {
    await using app = await startApplication(served);
    const tenant = await app.customer("retail"),
      body = { url: `${served.receiver}/in`, events: ["account.paid"], description: "Orders" };
    const { id, secret: deployed } = await app.call("POST", `/v1/tenants/${tenant}/webhooks`, body);
    served.answer.secret = deployed;
    async function delivers(): Promise<void> {
      const { event } = await app.call("POST", "/v1/events", { tenant, type: "account.paid", data: {} });
      await eventually(
        "the event arrives",
        () => served.requests.some(({ headers }) => headers["webhook-id"] === event.id),
      );
      assert.equal(served.accepted.length, served.requests.length);
    }
    // The first new secret is lost with its browser.
    for (const isLost of [true, false]) {
      await withPage(browser, {}, async (page) => {
        const { frame, sees, press, secret } = portalIn(page);
        await app.show(page, [tenant]);
        await frame.getByRole("link", { name: "Orders" }).press("Enter");
        await press("button", "More actions");
        await press("link", "Setup");
        await sees(":text('If you lose it, rotate it')");
        await press("link", "Rotate secret…");
        await press("button", "Rotate secret");
        const fresh = await secret();
        await sees(
          isLost ? ":text('The old secret also signs until')" : ":text('and the one before it until')",
        );
        await delivers();
        if (!isLost) {
          served.answer.secret = fresh;
        }
      });
    }
    await delivers();
    await app.call("POST", `/v1/webhooks/${id}/rotate-secret`, {
      secret: served.answer.secret,
      overlap_hours: 0,
    });
    await delivers();
    served.answer.secret = deployed;
    assert.equal((await app.call("POST", `/v1/webhooks/${id}/test`, {})).http_status, 401);
  },
);
