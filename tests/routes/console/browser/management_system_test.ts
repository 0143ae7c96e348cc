/**
 * What only a browser shows of the forms for tenants, event types and API keys. Their behaviour is tested in
 * `tests/routes/console/management/`.
 */
import assert from "node:assert/strict";
import { seedOutboxes } from "../outboxes.ts";
import { faults, type Look, withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

const ALL_LOOKS: Look[] = [["light", 390], ["dark", 390], ["dark", 1280], ["light", 1280]];
const LOOKS = Deno.env.get("SCREENSHOTS") === "1" ? ALL_LOOKS : ALL_LOOKS.slice(0, 1);

inBrowser(
  "console in Chromium: a refused schema keeps its lines, and a new key is copied and created once",
  async (browser, { origin, key, seeded: { acme } }) => {
    await withPage(browser, { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      const shows = async (text: string | RegExp, name: string): Promise<void> => {
        await page.locator("main").getByText(text).first().waitFor();
        await page.waitForLoadState();
        assert.deepEqual(await faults(page, `management-${name}`, LOOKS), []);
      };
      const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
      const field = (label: string) => page.getByLabel(label, { exact: true });
      await page.emulateMedia({ reducedMotion: "reduce" });
      await signIn(page, origin, key);

      await page.goto(`${origin}/console/platform/event-types/new`);
      await field("Name").fill("invoice.paid");
      await field("Schema").fill('\n{"type": object}');
      await press("Add event type");
      await shows(/line 2, column 10/, "new-type");
      assert.equal(await field("Schema").inputValue(), '\n{"type": object}');

      await page.goto(`${origin}/console/platform/keys/new`);
      await field("Name").fill("Billing service");
      await field("One tenant").check();
      await field("Tenant").selectOption(acme.id);
      await field("Custom").check();
      await page.getByRole("checkbox", { name: "events:write" }).check();
      await page.getByRole("checkbox", { name: "events:read" }).check();
      await shows("Custom", "new-key");
      await press("Add key");
      await shows("events:read, events:write", "key");
      await press("Copy");
      await page.getByText("Copied").waitFor();
      assert.equal(
        await page.evaluate("navigator.clipboard.readText()"),
        await page.locator("#secret").textContent(),
      );
      await page.reload();
      await page.getByText("No second key was created").waitFor();
      await page.goto(`${origin}/console/platform/keys`);
      await shows("Billing service", "keys");
    });
  },
);

inBrowser(
  "console in Chromium: a rejected event opens on a phone, and System shows an outbox's",
  async (browser, { origin, key, server, seeded: { acme } }) => {
    await seedOutboxes(server.services);
    const events = ["ord_1", "ord_2"].map((owner) => ({ tenant: acme.id, owner, type: "no.such", data: 1 }));
    const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
    await (await fetch(`${origin}/v1/events/batch`, {
      method: "POST",
      headers,
      body: JSON.stringify({ events }),
    })).text();
    await withPage(browser, { viewport: { width: 390, height: 800 } }, async (page) => {
      await signIn(page, origin, key);
      await page.goto(`${origin}/console/platform/events/rejected`);
      await page.getByRole("link", { name: "ord_1" }).click();
      await page.locator("#detail").getByText("ord_1").waitFor();
      assert.deepEqual(await faults(page, "management-rejected", LOOKS), []);
      await page.goto(`${origin}/console/system`);
      await page.getByText("Correct or drop").first().click();
      assert.deepEqual(await faults(page, "management-system", LOOKS), []);
    });
  },
);
