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
  "tls in Chromium: a DER file is refused, a UTF-16 file is saved, and the page warns",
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
      const save = async (buffer: Buffer): Promise<void> => {
        const form = page.getByRole("form", { name: "Certificates settings" });
        await form.getByLabel("Certificate", { exact: true }).clear();
        await form.getByLabel("Certificate from a file").setInputFiles({
          name: "client",
          mimeType: "text/plain",
          buffer,
        });
        await eventually(
          "the file is loaded",
          () => page.evaluate("document.getElementById('client_certificate').value !== ''"),
        );
        await form.getByRole("button", { name: "Save" }).click();
      };
      const call = makeApi(served.server.port, served.key);
      const link = await expecting(
        201,
        call("POST", `/v1/tenants/${row.tenant_id}/portal-links`, { mode: "manage" }),
      );
      await page.goto(`${served.origin}/console/portal${new URL(link.url).search}`);
      await page.getByRole("button", { name: "Open" }).click();
      await page.waitForURL(/\/ten_/);
      await page.goto(`${served.origin}/console/endpoints/${row.id}/settings/certificates`);
      await save(new X509Certificate(cert).raw);
      await page.getByRole("link", { name: /is binary/ }).waitFor();
      assert.deepEqual(await faults(page, "tls refused", [["light", 390]]), []);
      await save(Buffer.from(`\ufeff${key}${cert}`, "utf16le"));
      await page.getByText(/expires in 12 days/).waitFor();
      assert.deepEqual(await faults(page, "tls saved", [["light", 1280], ["dark", 390]]), []);
    });
  },
);
