/** In Chromium: what the form of a new endpoint keeps, the picker of types, and the dialogs. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { expecting, makeApi, makeEndpoint, makeTenant } from "../../../e2e/process/support/api.ts";
import { eventually } from "../../../support/within.ts";
import { faults, type Look, withPage } from "../browser/page.ts";
import { inBrowser, type Served, signIn } from "../browser/support.ts";

const LOOKS: Look[] = [["dark", 390], ["light", 1366]];
const TYPES = {
  "invoice.paid": { description: "An invoice was paid.", example: { amount: 1840 } },
  "parcel.sent": { description: "It left the warehouse.", example: { carrier: "north-post" } },
};

async function setUp({ server, key }: Served) {
  const call = makeApi(server.port, key), tenant = await makeTenant(call, "north");
  for (const [name, body] of Object.entries(TYPES)) await call("PUT", `/v1/event-types/${name}`, body);
  const endpoints = async () => (await expecting(200, call("GET", `/v1/tenants/${tenant}/webhooks`))).data;
  return { call, tenant, endpoints };
}

for (const javaScriptEnabled of [true, false]) {
  inBrowser(
    `add endpoint: secrets survive a change of kind, a filter test and an error, scripts ${
      javaScriptEnabled ? "on" : "off"
    }`,
    (browser, served) =>
      withPage(browser, { javaScriptEnabled }, async (page) => {
        const { tenant, endpoints } = await setUp(served);
        const field = (label: string) => page.getByLabel(label, { exact: true });
        const press = (name: string) => page.getByRole("button", { name }).click();
        await signIn(page, served.origin, served.key);
        await page.goto(`${served.origin}/console/${tenant}/endpoints/new`);
        assert.deepEqual(await page.locator("main label[for]:visible").allTextContents(), [
          "URL",
          "Description",
        ]);
        await page.getByRole("checkbox", { name: "invoice.paid" }).check();
        await page.getByText("Advanced").click();
        await field("Authentication").selectOption("bearer");
        await field("Token").fill("typed-token");
        assert.ok(await field("Client secret").isHidden());
        assert.ok(await field("Amazon SQS").isHidden());
        await page.getByText("Other destinations").click();
        await field("Amazon SQS").check();
        await page.getByText("Chosen: Amazon SQS").waitFor();
        await field("Secret access key").fill("typed-key");
        assert.ok(await field("Token").isHidden() && await field("Bucket").isHidden());
        await field("Webhook").check();
        await press("Test filter");
        await page.locator("#content [role=status]").waitFor();
        await press("Add endpoint");
        await page.locator("#url-error").waitFor();
        assert.equal(await field("Secret access key").inputValue(), "typed-key");
        if (javaScriptEnabled) assert.deepEqual(await faults(page, "add refused", LOOKS), []);
        await field("URL").fill(`${served.receiver}/kept`);
        await field("URL").press("Enter");
        await press("Send test");
        const { headers } = await eventually("the test arrives", () => served.requests[0]);
        assert.deepEqual([headers.authorization, (await endpoints())[0].events], ["Bearer typed-token", [
          "invoice.paid",
        ]]);
        if (javaScriptEnabled) {
          await page.locator("#test-result [data-status=delivered]").waitFor();
          assert.deepEqual(await faults(page, "add done", LOOKS), []);
        }
      }),
  );
}

inBrowser(
  "the picker searches descriptions, and the example follows the ticked type",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { tenant } = await setUp(served),
        boxes = page.locator("[data-item]:visible input"),
        all = page.locator("[name=all]");
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/${tenant}/endpoints/new`);
      await page.getByLabel("Search event types").fill("Warehouse");
      assert.equal(await boxes.getAttribute("value"), "parcel.sent");
      await boxes.check();
      await page.locator("#example").getByText("north-post").waitFor();
      assert.ok(!await all.isChecked());
      await all.check();
      assert.ok(!await boxes.isChecked());
    }),
);

inBrowser(
  "a customer's search opens the folded built-in types",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { call, tenant } = await setUp(served), box = page.locator('[value="endpoint.failing"]');
      const link = await expecting(
        201,
        call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" }),
      );
      await page.goto(`${served.origin}/console/portal${new URL(link.url).search}&next=/endpoints/new`);
      await page.getByRole("button", { name: "Open" }).click();
      await page.getByLabel("Search event types").fill("warehouse");
      assert.ok(await box.isHidden() && await page.getByText("Built-in", { exact: true }).isHidden());
      await page.getByLabel("Search event types").fill("failing");
      await box.check();
      assert.deepEqual(await faults(page, "more types", LOOKS), []);
    }),
);

inBrowser(
  "the secret is rotated and the endpoint deleted in dialogs",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { call, tenant, endpoints } = await setUp(served), dialog = page.getByRole("dialog");
      const { id } = await makeEndpoint(call, tenant, `${served.receiver}/in`),
        base = `${served.origin}/console/endpoints/${id}`;
      await signIn(page, served.origin, served.key);
      await page.goto(`${base}/settings/signing`);
      await page.getByRole("link", { name: "Rotate secret…" }).click();
      await dialog.getByLabel("The current secret expires").selectOption("0");
      await dialog.getByLabel("Signing secret").fill("short");
      await page.keyboard.press("Enter");
      await dialog.locator("#own_secret[aria-invalid]").clear();
      await dialog.getByRole("button", { name: "Rotate secret" }).click();
      const secret = await page.locator("code#secret").innerText();
      await page.waitForLoadState();
      assert.deepEqual(await faults(page, "rotated", LOOKS), []);
      await call("POST", `/v1/webhooks/${id}/test`);
      const { body, headers } = served.requests.at(-1)!;
      new Webhook(secret).verify(body, headers);
      assert.equal(
        headers["webhook-signature"]!.split(" ").length,
        1,
        "the chosen overlap survives the error",
      );

      await call("POST", `/v1/webhooks/${id}/rotate-secret`, {});
      await page.getByRole("link", { name: "Rotate secret…" }).click();
      await dialog.waitFor();
      await dialog.getByText("From an earlier rotation").waitFor();
      assert.deepEqual(await faults(page, "rotate again", LOOKS), []);

      await page.goto(`${base}/settings`);
      await page.getByRole("link", { name: "Delete endpoint…" }).click();
      await dialog.waitFor();
      assert.equal((await endpoints()).length, 1);
      await dialog.getByRole("button", { name: "Delete endpoint" }).click();
      await page.waitForURL(/done=deleted/);
      assert.deepEqual(await endpoints(), []);
    }),
);
