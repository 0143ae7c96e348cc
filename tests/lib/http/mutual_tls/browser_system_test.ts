/** The TLS forms of the portal in Chromium, with certificates chosen as files. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { eventually } from "../../../support/within.ts";
import { createEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { faults, withPage } from "../../../routes/console/browser/page.ts";
import { inBrowser } from "../../../routes/console/browser/support.ts";
import { inDays, issue } from "./certificates.ts";

inBrowser(
  "tls in Chromium: a DER file is refused, a PEM file is saved, and the page warns",
  async (browser, served) => {
    const { cert, key } = issue("orders.example.com", {
      issuer: issue("Acme Issuing CA"),
      until: inDays(12),
    });
    const { row } = await createEndpoint(
      served.server.services,
      { level: "tenant", tenant: served.seeded.acme.id },
      { url: "https://hooks.example.com/in", events: ["*"], tls: { ca: issue("Acme Root CA").cert } },
      null,
    );
    await withPage(browser, {}, async (page) => {
      const form = page.getByRole("form", { name: "Certificates settings" });
      const load = (buffer: Buffer): Promise<void> =>
        form.getByLabel("Certificate from a file").setInputFiles({
          name: "client",
          mimeType: "text/plain",
          buffer,
        });
      const call = makeApi(served.server.port, served.key);
      const link = await expecting(
        201,
        call("POST", `/v1/tenants/${row.tenant_id}/portal-links`, { mode: "manage" }),
      );
      await page.goto(`${served.origin}/console/portal${new URL(link.url).search}`);
      await page.getByRole("button", { name: "Open" }).click();
      await page.waitForURL(/\/ten_/);
      await page.goto(`${served.origin}/console/endpoints/${row.id}/settings/certificates`);
      await load(new X509Certificate(cert).raw);
      await form.getByRole("alert").getByText(/is binary.* Save it as PEM/).waitFor();
      assert.deepEqual(await faults(page, "tls refused", [["light", 390]]), []);
      await load(Buffer.from(`\ufeff${key}${cert}`));
      await eventually(
        "the file is loaded",
        () => page.evaluate("document.getElementById('client_certificate').value !== ''"),
      );
      await form.getByRole("button", { name: "Save" }).click();
      await page.getByText(/expires in 12 days/).waitFor();
      assert.deepEqual(await faults(page, "tls saved", [["light", 1280], ["dark", 390]]), []);
    });
  },
);
