/** The end of an outage in Chromium: the backlog arrives and the open pages follow, without a click. */
import assert from "node:assert/strict";
import { NOTHING } from "../../../../actors/delivery/stats/backlog.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { eventually } from "../../../support/within.ts";
import { faults, type Look, withPage } from "../browser/page.ts";
import { inBrowser, newPage, signIn } from "../browser/support.ts";

const EVENTS = 300;
const LOOKS: Look[] = [["light", 390], ["dark", 1280]];

inBrowser(
  "catch-up in Chromium: after one success 300 events in backoff arrive once each, and the incident closes, with no click",
  async (browser, served) => {
    const { origin, key, server: { services } } = served;
    async function post(path: string, body: unknown, method = "POST") {
      const response = await fetch(`${origin}/v1${path}`, {
        method,
        headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
        body: JSON.stringify(body),
      });
      const result = await response.json();
      assert.ok(response.ok, JSON.stringify(result));
      return result;
    }
    await post("/event-types/order.paid", { description: "An order was paid." }, "PUT");
    const tenant = await post("/tenants", { slug: "initech", name: "Initech" });
    const { id } = await post(`/tenants/${tenant.id}/webhooks`, {
      url: `${served.receiver}/orders`,
      events: ["order.paid"],
      description: "Order desk",
      retry_schedule: [6 * 3_600], // only a catch-up can bring a retry within the test
    });
    const pay = async (order: number): Promise<string> =>
      (await post(`/tenants/${tenant.id}/owners/order-${order}/events`, {
        type: "order.paid",
        data: { order_id: `ord_${order}` },
      })).event.id;
    // The pages use the endpoint's own count. That of the whole service may lag behind them.
    const backlog = async () => (await services.backlog.read(id)).endpoints.get(id) ?? NOTHING;

    served.answer.status = 502;
    const events = await Promise.all(Array.from({ length: EVENTS }, (_, order) => pay(order)));
    // A minute of waiting: an endpoint that is down gets five attempts a second.
    await eventually("all have failed", () => served.received.length >= EVENTS, 4 * MINUTE_MS);
    await eventually("all wait in backoff", async () => (await backlog()).in_backoff === EVENTS);

    let failedRequests = 0;
    await withPage(browser, {}, async (first) => {
      await signIn(first, origin, key);
      await first.goto(`${origin}/console/${tenant.id}`);
      const incident = first.locator("#incidents tr", { hasText: "Order desk" });
      assert.match(
        await incident.innerText(),
        /Failing.*502.*300\s+in \d h.*Resend/s,
      );
      const own = await newPage(first.context());
      await own.goto(`${origin}/console/endpoints/${id}`);
      await own.locator("#incident dd").getByText("300", { exact: true }).waitFor();
      assert.deepEqual([
        ...await faults(first, "outage-first", LOOKS),
        ...await faults(own, "outage-own", LOOKS),
      ], []);

      failedRequests = served.received.length; // the probes of the outage are among them
      served.answer.status = 204;
      events.push(await pay(EVENTS));

      await incident.waitFor({ state: "detached" });
      assert.equal(await first.locator("#needs").textContent(), "");
      await own.getByRole("region", { name: "Delivery status" }).waitFor({ state: "detached" });
      await own.locator("#health").getByText("Healthy").waitFor();
    });
    assert.equal((await backlog()).waiting, 0);
    assert.deepEqual(served.accepted.toSorted(), events.toSorted());
    assert.equal(served.received.length, failedRequests + EVENTS + 1);
  },
);
