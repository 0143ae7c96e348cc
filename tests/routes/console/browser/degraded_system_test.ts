/** A receiver rejects one event type: the service as a process, a real SMTP server, and the console in a browser. */
import assert from "node:assert/strict";
import { startSmtp } from "../../../actors/alerts/smtp_server.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";
import { HAS_CHROMIUM, launch, newPage, shoot, signIn } from "./support.ts";

const INVOICE = "invoice.paid";

Deno.test({
  name: "a failing type goes from its first failure to the alert, the fix and the closed incident",
  ignore: !HAS_CHROMIUM,
  // Playwright keeps pipes and timers of its own until the process ends.
  sanitizeOps: false,
  sanitizeResources: false,
  async fn() {
    let isBroken = true;
    await using receiver = startReceiver(({ body }) => isBroken && body.includes(INVOICE) ? 422 : 204);
    await using smtp = await startSmtp();
    await using place = await makePlace({
      PM_SMTP_URL: smtp.url,
      PM_ALLOWED_TARGETS: receiver.target,
      PM_RETRY_SCHEDULE: "1h",
    });
    await using _service = await startService(place.env);
    await using browser = await launch();
    const origin = `http://127.0.0.1:${place.env.PM_PORT}`, call = makeApi(place.env.PM_PORT!, FIRST_KEY);
    const tenant = await makeTenant(call, "acme"),
      { id } = await makeEndpoint(call, tenant, receiver.url("/in"));
    const path = `/v1/webhooks/${id}`, endpoint = () => expecting(200, call("GET", path));
    await call("PUT", `/v1/event-types/${INVOICE}`, { schema: true, example: { n: "1" } });
    await expecting(200, call("PATCH", path, { events: [TYPE, INVOICE] }));
    await call("POST", `${path}/alert-recipients`, { addresses: ["ops@example.com"] });
    const confirmation = await eventually("the confirmation arrives", () => smtp.received[0]);
    await (await fetch(/http\S+confirm\S+/.exec(confirmation.text!)![0], { method: "POST" })).text();
    const sendBoth = async (): Promise<void> => {
      for (const type of [TYPE, INVOICE]) {
        await expecting(201, call("POST", "/v1/events", { tenant, type, data: { n: "1" } }));
      }
    };
    const context = await browser.newContext(),
      dashboard = await newPage(context),
      page = await newPage(context);
    const incident = dashboard.locator("#incidents tr:has([data-status=degraded])");
    const shows = (status: string): Promise<void> =>
      page.locator(`main [data-status=${status}]`).first().waitFor();

    await sendBoth();
    await eventually("the first invoice fails", async () => (await endpoint()).backlog.in_backoff === 1);
    await signIn(dashboard, origin, FIRST_KEY);
    await page.goto(`${origin}/console/endpoints/${id}`);
    await Promise.all([shows("healthy"), shows("retrying")]);
    assert.equal(await incident.count(), 0);

    for (let i = 1; i < 10; i++) await sendBoth();
    const alert = await eventually("the alert arrives", () => smtp.received[1]);
    assert.match(alert.text!, /invoice\.paid[^]*422/);
    await incident.waitFor();
    assert.match(await incident.innerText(), /422[^]*invoice\.paid/);
    await incident.locator("[data-at=aside]", { hasText: /^10$/ }).waitFor();
    await page.goto(/http\S+\/open\S+/.exec(alert.text!)![0]);
    await shows("degraded");
    await shoot(page, "degraded-endpoint");

    isBroken = false;
    await page.getByRole("link", { name: "Send test" }).first().click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Event type").selectOption(INVOICE);
    await dialog.getByRole("button", { name: "Send test" }).click();
    await dialog.locator("[data-status=delivered]").waitFor();
    await page.keyboard.press("Escape");

    await Promise.all([shows("healthy"), incident.waitFor({ state: "detached" })]);
    await eventually("the all-clear arrives", () => smtp.received[2]);
    assert.deepEqual(smtp.received.slice(1).map(({ subject }) => /(\w+):/.exec(subject!)![1]), [
      "degraded",
      "recovered",
    ]);
    await eventually("all invoices are delivered", async () => (await endpoint()).backlog.waiting === 0);
    assert.deepEqual((await endpoint()).failing_types, []);
  },
});
