/** The ways out of an outage in Chromium: from what is wrong to everything delivered. The numbers agree with a count over the store. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import type { EndpointId } from "../../../../lib/ids.ts";
import { NOTHING } from "../../../../actors/delivery/stats/backlog.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../../lib/store/rows/endpoints.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { eventually } from "../../../support/within.ts";
import { faults, withPage } from "./page.ts";
import { inBrowser, type Served, shoot, signIn } from "./support.ts";

async function call({ origin, key }: Served, method: string, path: string, body: unknown) {
  const response = await fetch(`${origin}/v1${path}`, {
    method,
    headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  const answer = await response.json();
  assert.ok(response.ok, JSON.stringify(answer));
  return answer;
}

/** An endpoint at the test's receiver, at a path of its own. */
async function endpointAt(served: Served, path: string, description: string): Promise<EndpointId> {
  const { seeded: { acme }, receiver } = served;
  const body = { url: `${receiver}${path}`, events: ["order.paid"], description };
  return (await call(served, "POST", `/tenants/${acme.id}/webhooks`, body)).id;
}

async function pay(served: Served, orders: number): Promise<void> {
  for (let i = 0; i < orders; i++) {
    const data = { order_id: `ord_${i}` },
      path = `/tenants/${served.seeded.acme.id}/owners/order-${i}/events`;
    await call(served, "POST", path, { type: "order.paid", data });
  }
}

const backlogOf = async ({ server }: Served, endpoint: EndpointId) =>
  (await server.services.backlog.read()).endpoints.get(endpoint) ?? NOTHING;

/** How many rows there are in the store. */
async function counted({ server }: Served, prefix: Deno.KvKey): Promise<number> {
  return (await Array.fromAsync(server.services.kv.list({ prefix }))).length;
}

const linkTo = (page: Page, endpoint: EndpointId) =>
  page.locator(`main a[href="/console/endpoints/${endpoint}"]`).first();

const arrived = ({ received }: Served, path: string) => received.filter((one) => one === path).length;

const undelivered = async (page: Page): Promise<number> =>
  Number(await page.locator('#incident dt:text-is("Undelivered") + dd').textContent());

inBrowser(
  "endpoint in Chromium: one click from the sign-in a failing one says why, and a resend delivers all once it is repaired",
  async (browser, served) => {
    const endpoint = await endpointAt(served, "/broken", "Order desk");
    Object.assign(served.answer, {
      status: 500,
      body: '{"message":"relation \\"webhook_events\\" does not exist"}',
    });
    await pay(served, 12);
    const { kv } = served.server.services;
    await eventually("all have failed", async () => {
      const { value } = await kv.get<HealthRow>(endpointKeys.health(endpoint));
      return value?.consecutive_failures === 12 && (await backlogOf(served, endpoint)).waiting === 12;
    });
    await withPage(browser, {}, async (page) => {
      await signIn(page, served.origin, served.key);
      await linkTo(page, endpoint).click();
      await page.locator("#incident[data-cause=failing]").getByText(
        '500 relation "webhook_events" does not exist',
      ).waitFor();
      assert.equal(await undelivered(page), 12);
      await shoot(page, "story-failing-light");

      const refused = arrived(served, "/broken"); // more than 12 if their first retry was due by now
      Object.assign(served.answer, { status: 204, body: null });
      await page.getByRole("link", { name: "Resend…" }).click();
      await page.getByRole("button", { name: "Resend 12 events" }).click();
      await page.locator("#health [data-status=healthy]").waitFor();
      await eventually("none waits", async () => (await backlogOf(served, endpoint)).waiting === 0);
      assert.equal(arrived(served, "/broken"), refused + 12);
      await shoot(page, "story-recovered-light");
    });
  },
);

inBrowser(
  "endpoint in Chromium: two clicks from the sign-in one that is off says why, and once enabled gets all it missed",
  async (browser, served) => {
    const endpoint = await endpointAt(served, "/off", "Order desk"), { kv } = served.server.services;
    Object.assign(served.answer, { status: 410 });
    await pay(served, 1);
    const isOff = async () =>
      (await kv.get<EndpointRow>(endpointKeys.endpoint(endpoint))).value?.enabled === false;
    await eventually("the service disables it", isOff);
    await pay(served, 12);
    await eventually("all were missed", async () => (await backlogOf(served, endpoint)).missed === 12);
    assert.equal(await counted(served, recoveryKeys.missedOf(endpoint)), 12);
    Object.assign(served.answer, { status: 204 });
    await withPage(browser, { javaScriptEnabled: false }, async (page) => {
      await signIn(page, served.origin, served.key);
      // The seeded endpoint that is off misses the events, too: both are one incident.
      await page.locator('#incidents a[href$="incident=off"]').click();
      await linkTo(page, endpoint).click();
      await page.locator("#incident[data-cause=disabled] .http").getByText("410").waitFor();
      assert.equal(await undelivered(page), 13);
      assert.equal(arrived(served, "/off"), 1);
      await page.getByRole("button", { name: "Enable" }).click();
      await page.getByRole("link", { name: "Resend…" }).click();
      await page.getByRole("button", { name: /^Resend 1[23] events/ }).click(); // the first one's retry may have come
      await eventually("all arrive", () => arrived(served, "/off") === 14);
      await eventually(
        "none is missed",
        async () => await counted(served, recoveryKeys.missedOf(endpoint)) === 0,
      );
    });
  },
);

inBrowser(
  "endpoint in Chromium: an order is chosen in the form, a stopped owner is an incident, and one click lets it go on",
  async (browser, served) => {
    const endpoint = await endpointAt(served, "/ledger", "Ledger"),
      own = `${served.origin}/console/endpoints/${endpoint}`;
    await withPage(browser, { javaScriptEnabled: false }, async (page) => {
      const look = async (name: string) => {
        for (const width of [360, 1280]) {
          await page.setViewportSize({ width, height: 900 });
          await shoot(page, `order-${name}-${width}`);
          assert.ok(await page.evaluate("document.documentElement.scrollWidth") as number <= width, name);
        }
      };
      await signIn(page, served.origin, served.key);
      await page.goto(`${own}/settings/delivery`);
      await page.getByLabel("Ordering", { exact: true }).selectOption("owner");
      await page.getByLabel("After a failed event").selectOption("stop");
      await look("form");
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByText("Saved.").waitFor();

      await call(served, "PATCH", `/webhooks/${endpoint}`, { enabled: false });
      for (let i = 0; i < 3; i++) await pay(served, 2);
      await eventually("they wait", async () => (await backlogOf(served, endpoint)).waiting === 4);
      await call(served, "PATCH", `/webhooks/${endpoint}`, { enabled: true });
      const { data: [last] } = await call(
        served,
        "GET",
        `/tenants/${served.seeded.acme.id}/events?type=order.paid`,
        undefined,
      );
      await page.goto(`${served.origin}/console/events/${last.id}`);
      await page.getByText(/Waits for evt_/).waitFor();
      await look("trace");
      await eventually("it is an incident", async () => {
        await page.goto(`${served.origin}/console`);
        return await page.locator("#incidents").getByText(/2 owners/).isVisible();
      });
      await linkTo(page, endpoint).click();
      await look("owners");
      const act = (owner: string, name: string) =>
        page.locator("#owners tr", { hasText: owner }).getByRole("button", { name }).click();
      await act("order-0", "Skip");
      await eventually("the later ones arrive", () => arrived(served, "/ledger") === 2);
      await act("order-1", "Resend");
      await eventually("all of the other owner arrive", () => arrived(served, "/ledger") === 5);
    });
  },
);

inBrowser(
  "endpoint in Chromium: its pages are without an axe violation on a phone and on a wide screen, light and dark",
  async (browser, served) => {
    const { seeded: { endpoints: { healthy, failing, gone }, attempts }, server: { services } } = served;
    await services.kv.atomic().set(recoveryKeys.missed(gone.id, attempts[0]!.event), true).commit();
    const retried = attempts.find(({ status }) => status === "failed")!, wrong: string[] = [];
    const pages = {
      "opened-gone": gone.id,
      "opened-deliveries": `${failing.id}/deliveries`,
      "opened-delivery": `${healthy.id}/deliveries/${retried.id}`,
      "opened-cancel": `${healthy.id}/cancel?types=order.paid`,
    };
    await withPage(browser, { reducedMotion: "reduce" }, async (page) => {
      await signIn(page, served.origin, served.key);
      for (const [name, path] of Object.entries(pages)) {
        await page.goto(`${served.origin}/console/endpoints/${path}`);
        // From the last one, because an open menu covers what is below it.
        for (const summary of (await page.locator("summary:visible").all()).reverse()) await summary.click();
        wrong.push(...await faults(page, name, [["light", 360], ["light", 1920], ["dark", 1920]]));
      }
    });
    assert.deepEqual(wrong, []);
  },
);
