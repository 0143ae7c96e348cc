/** In Chromium: a customer sets channels in the portal, and sees them on events and in a trace. */
import assert from "node:assert/strict";
import { showing, withPage } from "../../../routes/console/browser/page.ts";
import { inBrowser } from "../../../routes/console/browser/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";

inBrowser(
  "channels: the portal's form saves them, its list filters by one, and a trace names them",
  (browser, { origin, key, server, receiver }) =>
    withPage(browser, {}, async (page) => {
      const call = makeApi(server.port, key), tenant = await makeTenant(call, "north");
      const { id } = await makeEndpoint(call, tenant, `${receiver}/erp`), shows = showing(page, "channels");
      const send = async (channels: string[]): Promise<string> =>
        (await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" }, channels })))
          .event.id;
      const saved = async () => (await expecting(200, call("GET", `/v1/webhooks/${id}`))).channels;
      const field = page.getByLabel("Channels", { exact: true }), long = "x".repeat(128);
      async function save(text: string): Promise<void> {
        await field.fill(text);
        await field.press("Enter");
      }
      const { url } = await expecting(
        201,
        call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" }),
      );
      const { pathname, search } = new URL(url);
      await page.goto(origin + pathname + search);
      await page.getByRole("button").click();
      await page.waitForURL((at) => at.pathname !== pathname);

      await page.goto(`${origin}/console/endpoints/${id}/settings/events`);
      await save("eu, münchen");
      await shows('"münchen" may only contain', "refused");
      await save(` eu,${long} , `);
      await page.waitForURL(/done=saved/);
      assert.deepEqual(await saved(), ["eu", long]);

      const [, inEu, inUs] = [await send([]), await send(["eu", long]), await send(["us", "shop_7"])];
      await page.goto(`${origin}/console/events/${inUs}`);
      await shows("The event has none of this endpoint's channels.", "trace");
      await page.getByText("us, shop_7").waitFor();
      await page.goto(`${origin}/console/${tenant}/events`);
      await page.getByRole("button", { name: "Filter" }).click();
      await page.getByLabel("Channel", { exact: true }).fill("eu");
      await page.getByRole("button", { name: "Apply" }).click();
      await page.waitForURL(/channel=eu/);
      assert.ok((await page.locator(".row-link").getAttribute("href"))!.endsWith(`/events/${inEu}`));

      await page.goto(`${origin}/console/endpoints/${id}/settings/events`);
      assert.equal(await field.inputValue(), `eu, ${long}`);
      await page.getByRole("button", { name: "Test filter" }).click();
      await page.getByText(/^1 of the last \d+ events would have passed/).waitFor();
      await save("");
      await page.waitForURL(/done=saved/);
      assert.equal(await saved(), null);
    }),
);
