/** In Chromium: tables on a phone, and the browser's time zone. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { faults, withPage } from "../browser/page.ts";
import { inBrowser, shoot, signIn } from "../browser/support.ts";

const CELLS_OUT_OF_VIEW = `[...document.querySelectorAll("tbody :is(th, td, .badge), .items li")]
  .filter((cell) => cell.getBoundingClientRect().right > innerWidth).map((cell) => cell.textContent)`;

inBrowser("on a phone every cell of every table is in view, also with long URLs", async (browser, served) => {
  const { acme, endpoints, events } = served.seeded,
    url = `https://hooks.example.com/${"segment".repeat(40)}`;
  for (const row of Object.values(endpoints)) {
    await served.server.services.kv.atomic().set(endpointKeys.endpoint(row.id), {
      ...row,
      url,
      description: null,
    })
      .commit();
  }
  await withPage(browser, { viewport: { width: 390, height: 800 } }, async (page) => {
    await signIn(page, served.origin, served.key);
    for (
      const [name, path] of Object.entries({
        endpoints: "platform/endpoints",
        events: "platform/events",
        type: `${acme.id}/event-types/view/message.received`,
        event: `events/${events[20]!.id}`,
        find: "find?q=segment",
        tenants: "tenants",
      })
    ) {
      await page.goto(`${served.origin}/console/${path}`);
      await shoot(page, `phone-${name}`);
      assert.ok(await page.locator("tbody tr, .items li").count() > 0, name);
      assert.deepEqual(await page.evaluate(CELLS_OUT_OF_VIEW), [], name);
    }
    await page.goto(`${served.origin}/console/${acme.id}/endpoints`);
    assert.deepEqual(await faults(page, "phone-table", [["light", 390]]), []);
  });
});

inBrowser(
  "pages follow the browser's time zone, and are in UTC without JavaScript",
  async (browser, served) => {
    for (const [javaScriptEnabled, zone] of [[true, "Australia/Adelaide"], [false, "UTC"]] as const) {
      await withPage(browser, { timezoneId: "Australia/Adelaide", javaScriptEnabled }, async (page) => {
        await signIn(page, served.origin, served.key);
        await page.getByText(`Times are in ${zone}.`).waitFor();
        await page.context().clearCookies({ name: "pm_zone" });
        await page.goto(`${served.origin}/console/${served.seeded.acme.id}/audit`, { waitUntil: "commit" });
        await page.getByLabel(`From (${zone})`).waitFor();
      });
    }
  },
);
