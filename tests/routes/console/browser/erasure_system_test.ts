/** Erasing an event's payload and an owner's in Chromium. */
import assert from "node:assert/strict";
import { faults, type Look, withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

const LOOKS: Look[] = Deno.env.get("SCREENSHOTS") === "1"
  ? [["light", 390], ["dark", 390], ["light", 1280], ["dark", 1280]]
  : [["light", 390]];

inBrowser("console in Chromium: payloads are erased after a confirmation", async (browser, served) => {
  const { origin, key } = served, tenant = served.seeded.acme.id, owner = "users/Zoë 7";
  for (const n of [1, 2]) {
    const response = await fetch(`${origin}/v1/events`, {
      method: "POST",
      headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
      body: JSON.stringify({ tenant, owner, type: "order.paid", data: { order_id: `ord_${n}` } }),
    });
    assert.ok(response.ok, await response.text());
  }
  await withPage(browser, {}, async (page) => {
    const shows = async (text: string, name: string) => {
      await page.getByText(text).first().waitFor();
      await page.waitForLoadState();
      assert.deepEqual(await faults(page, `erase-${name}`, LOOKS), []);
    };
    const list = `${origin}/console/${tenant}/events?${new URLSearchParams({ owner_id: owner })}`;
    await signIn(page, origin, key);
    await page.goto(list);
    await page.locator('#events a[href^="/console/events/"]').first().click();
    await page.getByRole("button", { name: "More actions" }).click();
    await shows("Erase this payload", "event");
    await page.getByRole("link", { name: "Erase this payload" }).click();
    await shows("This cannot be undone", "confirm-event");
    await page.getByRole("button", { name: "Erase permanently" }).click();
    await page.getByText("The payload was erased", { exact: true }).waitFor();
    await page.goto(list);
    await shows("payload erased", "list");
    await page.getByRole("link", { name: "Erase payloads" }).click();
    await shows("This cannot be undone", "confirm-owner");
    await page.getByRole("button", { name: "Erase permanently" }).click();
    await shows("Erased the payloads of 2 events", "status");
  });
});
