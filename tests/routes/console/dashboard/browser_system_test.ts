/** From the sign-in to the cause of an outage, on a desk and on a phone, by keyboard and without JavaScript. */
import assert from "node:assert/strict";
import { SAID, seedOutage } from "../outage.ts";
import { seedOutboxes } from "../outboxes.ts";
import { faults, type Look, withPage } from "../browser/page.ts";
import { inBrowser, type Served, signIn } from "../browser/support.ts";

const pages = ({ seeded: { acme } }: Served, hooli: string): Record<string, string> => ({
  "now": "/console/platform",
  "now-tenant": `/console/${hooli}`,
  "now-calm": `/console/${acme.id}`,
  "endpoints-all": "/console/platform/endpoints",
  "endpoints-failing": "/console/platform/endpoints?state=failing",
  "attempts": "/console/platform/attempts",
  "find": "/console/find?q=hooli",
  "find-nothing": "/console/find?q=nobody",
  "system": "/console/system",
});

const LOOKS: Look[] = [["light", 390], ["light", 1440], ["dark", 1440]];
const LOOKS_OF_NOW: Look[] = [...LOOKS, ["dark", 360], ["light", 820], ["dark", 1920]];

inBrowser(
  "dashboard in Chromium: light and dark, from 360 to 1,920 px, nothing is wider than the screen and axe finds nothing",
  async (browser, served) => {
    const { hooli } = await seedOutage(served.server.services), wrong: string[] = [];
    await seedOutboxes(served.server.services);
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      for (const [name, path] of Object.entries(pages(served, hooli))) {
        await page.goto(served.origin + path);
        wrong.push(...await faults(page, name, name === "now" ? LOOKS_OF_NOW : LOOKS));
      }
    });
    assert.deepEqual(wrong, []);
  },
);

inBrowser(
  "dashboard in Chromium: the cause is on the first page, and its endpoint one click away",
  async (browser, served) => {
    const { fulfilment } = await seedOutage(served.server.services);
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.locator("#incidents tbody tr").nth(4).waitFor();
      await page.getByText(SAID).waitFor();
      await page.getByRole("link", { name: "Acme Retail", exact: true }).click();
      await page.waitForURL(`**/console/endpoints/${fulfilment.id}`);
    });
  },
);

inBrowser(
  "dashboard in Chromium: on a phone the first incident is on the first screen",
  async (browser, served) => {
    await seedOutage(served.server.services);
    await withPage(browser, { viewport: { width: 390, height: 664 } }, async (page) => {
      await signIn(page, served.origin, served.key);
      const first = page.locator("#incidents tbody tr").first();
      const { y, height } = (await first.boundingBox())!;
      assert.ok(y + height < 664, `the row ends at ${y + height} px`);
      const endpoints = page.getByRole("link", { name: "Endpoints", exact: true });
      assert.equal(await endpoints.isVisible(), false);
      await page.getByRole("button", { name: "Menu" }).click();
      await endpoints.click();
      await page.getByRole("heading", { level: 1, name: "Endpoints" }).waitFor();
    });
  },
);

inBrowser(
  "dashboard in Chromium: the table, the tab and the badge follow what happens",
  async (browser, served) => {
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.locator("#incidents:not(:has(table))").waitFor();
      await seedOutage(served.server.services);
      await page.waitForLoadState();
      await page.locator("#incidents tbody tr").nth(4).waitFor();
      assert.match(await page.title(), /^Dashboard \(5\)/);
      assert.match((await page.locator("#needs").textContent())!, /^5/);
    });
  },
);

for (const javaScriptEnabled of [true, false]) {
  inBrowser(
    `dashboard in Chromium: one search finds an endpoint from any page ${
      javaScriptEnabled ? "by keyboard" : "without JavaScript"
    }`,
    async (browser, served) => {
      const { ledger } = await seedOutage(served.server.services);
      await withPage(browser, { javaScriptEnabled }, async (page) => {
        await signIn(page, served.origin, served.key);
        if (javaScriptEnabled) await page.keyboard.press("/");
        else await page.getByRole("button", { name: "Search everything" }).click();
        await page.keyboard.type("ledger");
        await page.keyboard.press("Enter");
        await page.waitForURL(`**/console/endpoints/${ledger.id}`);
      });
    },
  );
}
