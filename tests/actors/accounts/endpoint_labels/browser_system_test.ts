/** A tenant's settings, an endpoint's labels and a revealed secret in Chromium. */
import assert from "node:assert/strict";
import { createEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { faults, withPage } from "../../../routes/console/browser/page.ts";
import { inBrowser, signIn } from "../../../routes/console/browser/support.ts";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";

const LOOKS = [["dark", 390]] as const;

inBrowser(
  "labels in Chromium: an open form keeps newer metadata, and the policy allows a reveal",
  async (browser, served) => {
    const tenant = served.seeded.acme.id, call = makeApi(served.server.port, served.key);
    const { row, secret } = await createEndpoint(served.server.services, { level: "tenant", tenant }, {
      url: "https://hooks.example.com/in",
      events: ["*"],
      external_id: "billing",
      metadata: { plan: "pro", note: "two\nlines" },
      headers: { "x-route": "blue", authorization: "Bearer hidden" },
    }, null);
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/${tenant}/settings`);
      await page.getByLabel("Signing secrets and header values").selectOption("true");
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByText("Saved.").waitFor();
      assert.deepEqual(await faults(page, "tenant settings", LOOKS), []);

      await page.goto(`${served.origin}/console/endpoints/${row.id}/settings`);
      const metadata = { plan: "newer" };
      await expecting(200, call("PATCH", `/v1/webhooks/${row.id}`, { metadata }));
      assert.deepEqual(await faults(page, "labels form", LOOKS), []);
      await page.getByRole("button", { name: "Save", exact: true }).click();
      await page.waitForURL(/done=saved/);
      assert.deepEqual((await expecting(200, call("GET", `/v1/webhooks/${row.id}`))).metadata, {
        ...metadata,
        note: "two\nlines",
      });

      await page.goto(`${served.origin}/console/endpoints/${row.id}/settings/signing`);
      assert.deepEqual(await faults(page, "labels settings", LOOKS), []);
      await page.getByRole("button", { name: "Reveal secret" }).click();
      await page.getByText(secret).waitFor();
      assert.deepEqual(await faults(page, "secret revealed", LOOKS), []);
    });
  },
);
