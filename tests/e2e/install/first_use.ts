/** What a user does with the command that they have just installed. */
import assert from "node:assert/strict";
import type { Browser } from "playwright-core";
import { newPage, signIn } from "../../routes/console/browser/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../process/support/api.ts";
import { portOf } from "../process/support/process.ts";
import { startReceiver } from "../process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { assertServesAssets } from "../process/support/served_assets.ts";
import type { Machine } from "./machine.ts";

/** A key, the service, an event, its verified delivery, the console and the docs. @returns what `serve` wrote to stderr */
export async function firstUse(machine: Machine, command: string, browser: Browser): Promise<string> {
  await using receiver = startReceiver();
  const created = await machine.expect(command, ["keys", "create", "--level", "platform", "--json"]);
  const key = JSON.parse(created.stdout).secret;
  await Deno.stat(`${machine.home}/data/pm.db`);
  await using service = machine.start(command, ["serve", "--port", "0"], {
    PM_ALLOWED_TARGETS: receiver.target,
  });
  const port = await portOf(service), origin = `http://127.0.0.1:${port}`;

  const call = makeApi(port, key), tenant = await makeTenant(call, "acme");
  const endpoint = await makeEndpoint(call, tenant, receiver.url("/in"));
  receiver.secrets.set("/in", endpoint.secret);
  const { event } = await expecting(
    201,
    call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }),
  );
  const { id, error } = await eventually("the delivery arrives", () => receiver.arrivals[0]);
  assert.deepEqual({ id, error }, { id: event.id, error: null });
  // The sandbox's thread is a file of its own in the package.
  await expecting(200, call("PUT", `/v1/webhooks/${endpoint.id}/transformation`, { ready: "slack" }));

  const context = await browser.newContext(), page = await newPage(context), faults: string[] = [];
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("response", (response) => response.status() >= 400 && faults.push(response.url()));
  await signIn(page, origin, key);
  await page.goto(`${origin}/console/${tenant}/events`);
  await page.locator(`a[href="/console/events/${event.id}"]`).click();
  await page.getByRole("main").getByText(receiver.target).filter({ visible: true }).first().waitFor();
  await page.goto(`${origin}/docs`);
  await page.getByRole("main").getByRole("link", { name: "servers", exact: true }).click();
  await page.getByRole("heading", { level: 1, name: /^Deploy/ }).waitFor();
  await context.close();
  assert.deepEqual(faults, []);
  await assertServesAssets(origin);

  const { code, stderr } = await service.end("SIGTERM");
  assert.equal(code, 0, service.output);
  assert.match(service.output, /"event":"stopped"/);
  return stderr;
}
