/** The Resend and Cancel dialogs in Chromium, against a real receiver. */
import assert from "node:assert/strict";
import type { Locator, Page } from "playwright-core";
import type { Json } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { faults, withPage } from "../browser/page.ts";
import { inBrowser, type Served, signIn } from "../browser/support.ts";

/** An endpoint with one delivered event, and with three of `lot.sold` and two of `lot.listed` that are retrying. */
async function afterOutage({ origin, key, receiver, answer }: Served) {
  const call = async (method: string, path: string, body: object): Promise<Json> => {
    const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
    const response = await fetch(`${origin}/v1${path}`, { method, headers, body: JSON.stringify(body) });
    assert.ok(response.ok, path);
    return await response.json();
  };
  for (const type of ["lot.sold", "lot.listed"]) await call("PUT", `/event-types/${type}`, {});
  const { id: tenant } = await call("PUT", "/tenants/auctions", {});
  const settings = { url: receiver, events: ["lot.*"], retry_schedule: [3_600], catch_up: false };
  const { id } = await call("POST", `/tenants/${tenant}/webhooks`, settings);
  const reaches = (status: string, events: number) =>
    eventually(
      `${events} are ${status}`,
      async () => (await call("POST", `/webhooks/${id}/resend`, { status, dry_run: true })).count === events,
    );
  const send = async (type: string): Promise<string> =>
    (await call("POST", "/events", { tenant, type, data: {} })).event.id;
  await send("lot.sold");
  await reaches("delivered", 1);
  answer.status = 500;
  const retrying = await Promise.all(
    ["sold", "sold", "sold", "listed", "listed"].map((end) => send(`lot.${end}`)),
  );
  await reaches("retrying", 5);
  answer.status = 204;
  return { url: `${origin}/console/endpoints/${id}`, retrying, reaches, send };
}

const buttonFor = (page: Page, events: number): Locator => page.locator(`#dialog [data-count="${events}"]`);

inBrowser(
  "resend in Chromium: the count follows the fields, and exactly those events arrive",
  async (browser, served) => {
    const { url, retrying, reaches, send } = await afterOutage(served);
    await withPage(browser, {}, async (page) => {
      const dialog = page.getByRole("dialog"),
        open = () => page.getByRole("link", { name: "Resend…" }).first().click();
      const resend = async (events: number): Promise<string[]> => {
        served.accepted.length = 0;
        await buttonFor(page, events).press("Enter");
        await page.locator(`[data-resend="done"][data-delivered="${events}"]`).waitFor();
        return served.accepted.toSorted();
      };
      await signIn(page, served.origin, served.key);
      await page.goto(url);
      await open();
      await buttonFor(page, 5).waitFor();
      assert.deepEqual(await faults(page, "resend-dialog", [["light", 1280]]), []);
      await dialog.getByLabel("All events").check();
      await buttonFor(page, 6).waitFor();
      await dialog.getByLabel("Time range").selectOption("custom");
      await dialog.locator("#until").fill("2020-01-01T00:00");
      assert.ok(await buttonFor(page, 0).isDisabled());
      await dialog.getByLabel("Time range").selectOption("1h");
      await dialog.getByLabel("Undelivered events").check();
      await dialog.getByLabel("Event type").selectOption("lot.sold");
      assert.deepEqual(await resend(3), retrying.slice(0, 3).sort());
      await open();
      assert.deepEqual(await resend(2), retrying.slice(3).sort());

      // These are more than the dialog counts before it opens.
      await Promise.all(Array.from({ length: 74 }, () => send("lot.sold")));
      await reaches("delivered", 80);
      await open();
      await dialog.locator("#count-all", { hasText: /^80$/ }).waitFor();
    });
  },
);

inBrowser(
  "cancel in Chromium: without scripts, events are counted, then cancelled, and the rest stay",
  async (browser, served) => {
    const { url, reaches } = await afterOutage(served);
    await withPage(browser, { javaScriptEnabled: false }, async (page) => {
      const count = async (types: string): Promise<void> => {
        await page.getByLabel("Several types").fill(types);
        await page.getByRole("button", { name: "Update count" }).click();
      };
      await signIn(page, served.origin, served.key);
      await page.goto(url);
      await page.getByRole("button", { name: "More actions" }).first().click();
      await page.locator('.menu a[href$="/cancel"]').click();
      await page.getByText("More filters").click();
      await count("lot.solt");
      await page.locator("#types-error", { hasText: "lot.sold" }).waitFor();
      await count("endpoint.failing");
      assert.ok(await buttonFor(page, 0).isDisabled());
      await count("lot.sold");
      await buttonFor(page, 3).click();
      await page.locator("#resends").getByRole("status").waitFor();
    });
    await reaches("cancelled", 3);
    await reaches("retrying", 2);
    assert.equal(served.accepted.length, 1);
  },
);
