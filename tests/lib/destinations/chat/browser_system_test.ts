/** In Chromium: a customer adds Discord in the portal, tests it and edits it, and never sees the URL again. */
import assert from "node:assert/strict";
import { showing, withPage } from "../../../routes/console/browser/page.ts";
import { inBrowser } from "../../../routes/console/browser/support.ts";
import { expecting, makeApi, makeTenant } from "../../../e2e/process/support/api.ts";
import { TOKEN } from "./support.ts";

inBrowser(
  "chat: adding Discord is one form in the portal",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { origin, key, server, receiver, received } = served, call = makeApi(server.port, key);
      const tenant = await makeTenant(call, "north"), shows = showing(page, "chat");
      const link = await expecting(
        201,
        call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" }),
      );
      const press = (name: string) => page.getByRole("button", { name }).click();
      await page.goto(`${origin}/console/portal${new URL(link.url).search}`);
      await press("Open");
      await page.getByRole("link", { name: "Add endpoint" }).first().click();
      await page.getByText("Other destinations").click();
      await page.getByRole("radio", { name: "Discord" }).check();
      await page.getByLabel("URL", { exact: true }).fill(`${receiver}/api/webhooks/1/***`);
      await press("Add endpoint");
      await shows("is masked", "form");
      await page.getByLabel("URL", { exact: true }).fill(`${receiver}/api/webhooks/1/${TOKEN}`);
      await press("Add endpoint");
      await shows("Endpoint added", "added");
      assert.doesNotMatch(await page.content(), new RegExp(`whsec_|${TOKEN}`));
      await page.getByRole("link", { name: "Settings" }).click();
      await press("Save");
      await page.getByText("Saved.").waitFor();
      served.answer.status = 404;
      await page.getByRole("link", { name: "Send test" }).click();
      await press("Send test");
      await shows("webhook or channel not found", "test");
      assert.deepEqual(received, [`/api/v10/webhooks/1/${TOKEN}`]);
      assert.ok(!(await page.content()).includes(TOKEN));
    }),
);
