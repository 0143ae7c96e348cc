/** In Chromium: a filter is tried in the form, saved, and named by a trace. */
import assert from "node:assert/strict";
import { showing, withPage } from "../../routes/console/browser/page.ts";
import { inBrowser, signIn } from "../../routes/console/browser/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";

inBrowser(
  "filter: the form counts which of the last 1,000 events would have passed",
  (browser, { origin, key, server, receiver, untimed }) =>
    withPage(browser, {}, async (page) => {
      const call = makeApi(server.port, key),
        tenant = await makeTenant(call, "north"),
        path = `/v1/tenants/${tenant}/owners/o/events`;
      const order = (amount: number) => ({
        type: TYPE,
        data: { n: "1", amount, country: amount % 2 ? "de" : "us" },
      });
      for (let from = 0; from < 1_100; from += 100) {
        await expecting(
          201,
          call("POST", `${path}/batch`, { events: Array.from({ length: 100 }, (_, i) => order(from + i)) }),
        );
      }
      const { id } = await makeEndpoint(call, tenant, `${receiver}/erp`), shows = showing(page, "filter");
      const saved = async () => (await expecting(200, call("GET", `/v1/webhooks/${id}`))).filter;
      const filter = { amount: { $gte: 300 }, country: { $in: ["de", "fr"] } };
      async function tryOut(text: string): Promise<void> {
        await page.getByLabel("Payload filter", { exact: true }).fill(text);
        await page.getByRole("button", { name: "Test filter" }).click();
      }
      await signIn(page, origin, key);
      for (const form of [`${tenant}/endpoints/new`, `endpoints/${id}/settings/events`]) {
        await page.goto(`${origin}/console/${form}`);
        if (form.endsWith("new")) await page.getByText("Advanced").click();
        await tryOut('{ "amount": { "$gtee": 1 } }');
        await shows("Did you mean $gte?", "refused");
        // A try-out ends after some seconds with what it has. On a busy machine that would be fewer events.
        await untimed(async () => {
          await tryOut(JSON.stringify(filter));
          await page.getByText("would have passed").waitFor();
        });
        await shows("400 of the last 1,000 events would have passed", "tried");
        await page.getByText('200 left out by {"amount":{"$gte":300}}').waitFor();
      }
      assert.equal(await saved(), null);
      await page.getByLabel("Channels", { exact: true }).press("Enter");
      await page.waitForURL(/done=saved/);
      assert.deepEqual(await saved(), filter);
      const { event } = await expecting(201, call("POST", path, order(500)));
      await page.goto(`${origin}/console/events/${event.id}`);
      await shows('{"country":{"$in":["de","fr"]}}', "trace");

      await page.goto(`${origin}/console/endpoints/${id}/settings/events`);
      await page.getByLabel("Payload filter", { exact: true }).fill(
        '{ "data.country": "DE", "amount": "7" }',
      );
      await page.getByRole("button", { name: "Save", exact: true }).click();
      await page.locator("#filter[aria-invalid]").waitFor();
      assert.deepEqual(await saved(), filter);
      await page.getByRole("button", { name: "Test filter" }).click();
      await shows("The filter may not match.", "warned");
      await page.getByRole("button", { name: "Save with this filter" }).click();
      await page.getByText("The filter may not match.").waitFor({ state: "detached" });
      assert.deepEqual(await saved(), { country: "de", amount: 7 });
    }),
);
