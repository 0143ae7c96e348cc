/**
 * The console in Chromium. Every page in light and dark must be without an axe violation or a console error,
 * and a picture of it is kept for people. Forms, keyboard, live parts and copying are used as a person does,
 * and all of it again without JavaScript.
 *
 * Without a Chromium on the machine the tests say how to get one and count as ignored.
 */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { violations, withPage } from "./page.ts";
import { inBrowser, newPage, type Served, shoot, signIn } from "./support.ts";

function addresses(
  { seeded: { acme, partner, endpoints, attempts, events } }: Served,
): Record<string, string> {
  const retried = attempts.find(({ status }) => status === "failed")!;
  const healthy = `/console/endpoints/${endpoints.healthy.id}`;
  return {
    "sign-in": "/console/sign-in",
    "portal": "/console/portal?token=x",
    "overview-platform": "/console/platform",
    "overview-partner": `/console/${partner}`,
    "overview-tenant": `/console/${acme.id}`,
    "endpoints": `/console/${acme.id}/endpoints`,
    "endpoints-none-fit": `/console/${acme.id}/endpoints?q=nothing`,
    "endpoint-new": `/console/${acme.id}/endpoints/new`,
    "endpoint-healthy": healthy,
    "endpoint-failing": `/console/endpoints/${endpoints.failing.id}`,
    "endpoint-gone": `/console/endpoints/${endpoints.gone.id}?done=saved`,
    "endpoint-settings": `${healthy}/settings`,
    "endpoint-recover": `${healthy}/recover?what=missed&what=dead`,
    "endpoint-cancel": `${healthy}/cancel`,
    "deliveries": `/console/endpoints/${endpoints.failing.id}/deliveries`,
    "deliveries-filtered": `${healthy}/deliveries?status=failed`,
    "deliveries-bad-filter": `${healthy}/deliveries?event_id=%01`,
    "deliveries-none": `/console/endpoints/${endpoints.fresh.id}/deliveries`,
    "endpoint-edit": `${healthy}/edit`,
    "replay": `${healthy}/replay`,
    "replay-counted": `${healthy}/replay?since=2020-01-01T00:00&until=2040-01-01T00:00&status=succeeded`,
    "delivery": `${healthy}/deliveries/${retried.id}`,
    "events": `/console/${acme.id}/events`,
    "event": `/console/events/${events[20]!.id}`,
    "live": `/console/${acme.id}/live`,
    "live-platform": "/console/platform/live",
    "catalogue": `/console/${acme.id}/catalogue`,
    "type": `/console/${acme.id}/catalogue/message.received`,
    "access": `/console/${acme.id}/access`,
    "audit": `/console/${acme.id}/audit`,
    "scopes": "/console/scopes",
    "dead-letters": "/console/dead-letters",
    "not-found": "/console/nothing",
  };
}

for (const colorScheme of ["light", "dark"] as const) {
  inBrowser(
    `console in Chromium: every page in ${colorScheme} is without an axe violation`,
    async (browser, served) => {
      const letter = served.server.services.ids.next("deadLetter");
      const job = { v: 1, kind: "fanout", events: [served.server.services.ids.ulid()], throws: 13 };
      await served.server.services.kv.atomic()
        .set(jobKeys.deadLetter(letter), { id: letter, job, error: "TypeError", created_at: Date.now() })
        .commit();
      const wrong: string[] = [];
      await withPage(browser, {
        colorScheme,
        viewport: { width: 1280, height: 900 },
        reducedMotion: "reduce",
      }, async (page) => {
        await signIn(page, served.origin, served.key);
        for (const [name, path] of Object.entries(addresses(served))) {
          await page.goto(served.origin + path);
          await shoot(page, `${name}-${colorScheme}`);
          wrong.push(...(await violations(page)).map((text) => `${name}: ${text}`));
        }
      });
      assert.deepEqual(wrong, []);
    },
  );
}

inBrowser("console in Chromium: on a phone nothing is wider than the screen", async (browser, served) => {
  await withPage(browser, { viewport: { width: 360, height: 740 } }, async (page) => {
    await signIn(page, served.origin, served.key);
    for (const [name, path] of Object.entries(addresses(served))) {
      await page.goto(served.origin + path);
      const width = await page.evaluate("document.documentElement.scrollWidth") as number;
      assert.ok(width <= 360, `${name} is ${width} px wide`);
      await shoot(page, `${name}-phone`);
    }
  });
});

/** From creating an endpoint to deleting it. Used with the script and without. */
async function lifeOfAnEndpoint(page: Page, served: Served): Promise<void> {
  const { origin, seeded: { acme }, receiver } = served;
  await signIn(page, origin, served.key);
  await page.goto(`${origin}/console/${acme.id}/endpoints`);
  await page.getByRole("link", { name: "New endpoint" }).click();
  await page.getByLabel("Address", { exact: true }).fill("https://10.0.0.1/hook");
  await page.getByRole("button", { name: "Create the endpoint" }).click();
  await page.getByRole("alert").getByText("Address:").waitFor();
  await page.getByLabel("Address", { exact: true }).fill(`${receiver}/life`);
  await page.getByLabel("Description", { exact: true }).fill("Made in a browser");
  await page.getByRole("button", { name: "Create the endpoint" }).click();
  await page.getByText(/^whsec_/).waitFor();
  await page.getByRole("link", { name: "To the endpoint" }).click();
  await page.getByRole("heading", { level: 1, name: "Made in a browser" }).waitFor();

  await page.getByRole("button", { name: "Send a test" }).click();
  await page.getByText("The receiver answered 204").waitFor();
  assert.equal(served.received.filter((path) => path === "/life").length, 1);
  await page.goBack();

  await page.getByText("More", { exact: true }).click();
  await page.getByRole("button", { name: "Disable" }).click();
  await page.getByText("Disabled. Nothing is delivered").waitFor();
  await page.getByRole("button", { name: "Enable" }).click();
  await page.getByText("Enabled. New events are delivered").waitFor();

  await page.getByRole("button", { name: "Pause deliveries" }).click();
  await page.getByText("Paused. Nothing is sent").waitFor();
  await page.getByRole("button", { name: "Go on" }).click();
  await page.getByText("It goes on").waitFor();

  await page.getByText("More", { exact: true }).click();
  await page.getByRole("link", { name: "Replay" }).click();
  await page.getByLabel("Whose state").selectOption("");
  await page.getByRole("button", { name: "Count them" }).click();
  await page.getByRole("button", { name: "Replay 40 events" }).click();
  await page.waitForURL(/\/replays\//);
  for (let tries = 0; !await page.getByText("All were tried").isVisible(); tries++) {
    assert.ok(tries < 100, "the replay ends");
    await page.getByRole("link", { name: "Refresh" }).click();
  }
  assert.equal(served.received.filter((path) => path === "/life").length, 41);
  await page.getByRole("link", { name: "To the endpoint" }).click();

  await page.getByRole("link", { name: "Deliveries" }).click();
  await page.getByRole("button", { name: "Deliver again" }).click();
  await page.getByText("Queued to be delivered again").waitFor();

  await page.getByRole("link", { name: "Settings" }).click();
  await page.getByRole("button", { name: "Rotate the secret" }).click();
  await page.getByText(/^whsec_/).waitFor();
  await page.getByRole("link", { name: "To the endpoint" }).click();
  await page.getByRole("link", { name: "Settings" }).click();
  await page.getByText("Delete this endpoint").click();
  await page.getByRole("button", { name: "Delete for good" }).click();
  await page.waitForURL(/\/endpoints\?done=deleted/);
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
}

inBrowser(
  "console in Chromium: an endpoint's life, from creating it to deleting it",
  async (browser, served) => {
    await withPage(browser, {}, (page) => lifeOfAnEndpoint(page, served));
  },
);

inBrowser("console in Chromium: all of it without JavaScript", async (browser, served) => {
  await withPage(browser, { javaScriptEnabled: false }, (page) => lifeOfAnEndpoint(page, served));
});

inBrowser(
  "console in Chromium: a portal link signs in once, in a browser of its own",
  async (browser, served) => {
    const { origin, seeded: { acme } } = served;
    let url = "";
    await withPage(browser, {}, async (page) => {
      await signIn(page, origin, served.key);
      await page.goto(`${origin}/console/${acme.id}/access`);
      await page.getByRole("button", { name: "Make a link" }).click();
      url = (await page.locator("#link").textContent())!;
      await shoot(page, "access-made-light");
    });
    await withPage(browser, {}, async (page) => {
      await page.goto(url);
      await page.getByRole("button", { name: "Open" }).click();
      await page.getByRole("heading", { name: "Nothing needs you" }).waitFor();
      assert.equal(await page.getByRole("link", { name: "Customer access" }).count(), 0);
      await page.goto(`${origin}/console/${acme.id}/endpoints`);
      assert.equal(await page.getByRole("link", { name: "New endpoint" }).count(), 0);
      await shoot(page, "portal-endpoints-light");
    });
    const again = await browser.newContext();
    const page = await newPage(again);
    await page.goto(url);
    await page.getByRole("heading", { name: "This visit is over" }).waitFor();
    await again.close();
  },
);

inBrowser(
  "console in Chromium: the live tail shows an event within seconds, and Pause stops it",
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
      await page.goto(`${origin}/console/${acme.id}/live`);
      await append("seen-live");
      await page.clock.runFor(2_000);
      await page.getByText("seen-live").waitFor();
      await page.getByRole("button", { name: "Pause" }).click();
      await page.getByRole("status").getByText("Paused").waitFor();
      await append("while-paused");
      const asked: string[] = [];
      page.on("request", (request) => void asked.push(request.url()));
      await page.clock.runFor(20_000);
      assert.deepEqual(asked, []);
      await page.getByRole("button", { name: "Resume" }).click();
      await page.getByText("while-paused").waitFor();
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
      await page.getByLabel("Type", { exact: true }).focus();
      await page.keyboard.type("order.paid");
      await page.keyboard.press("Enter");
      await page.waitForURL(/type=order.paid/);
      await page.goto(`${origin}/console/events/${events[0]!.id}`);
      await page.locator("[data-copy=pretty]").focus();
      await page.keyboard.press("Enter");
      await page.getByText("Copied").waitFor();
      assert.match(await page.evaluate("navigator.clipboard.readText()") as string, /"type": "order.paid"/);
    });
  },
);
