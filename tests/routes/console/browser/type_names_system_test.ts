/** The longest type name fits a phone on every page that shows one. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { LONGEST_NAME, REAL_NAMES } from "../../../support/type_names.ts";
import { eventually } from "../../../support/within.ts";
import { withPage } from "./page.ts";
import { inBrowser, shoot, signIn } from "./support.ts";

/** The state badges that the edge of their table's box cuts through. */
const CUT_STATES = `[...document.querySelectorAll(".scroll .badge")].filter((pill) => {
  const { left, right } = pill.getBoundingClientRect(), edge = pill.closest(".scroll").getBoundingClientRect().right;
  return left < edge && right > edge;
}).map((pill) => pill.textContent)`;

inBrowser(
  "browser: a type name of 256 characters makes no page wider than its window, and no state is cut off",
  async (browser, served) => {
    const { origin, key, receiver, seeded: { acme: { id: tenant } } } = served;
    const call = async (method: string, path: string, body?: unknown): Promise<Json> => {
      const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
      const response = await fetch(origin + path, { method, headers, body: JSON.stringify(body) });
      assert.ok(response.ok, path);
      return await response.json();
    };
    for (const name of [...REAL_NAMES, LONGEST_NAME]) await call("PUT", `/v1/event-types/${name}`, {});
    await call("PUT", "/v1/event-types/order.old", { deprecated: true });
    await call("PUT", "/v1/event-types/order.payed", {
      archived: true,
      group: "g".repeat(256),
      feature_flags: ["beta", "f".repeat(256)],
      schemas: { 1: { type: "object" }, 2: { required: ["id"], examples: [{ id: 1 }] } },
    });
    await call("PUT", "/v1/branding", { name: "Shop" });
    const { id } = await call("POST", `/v1/tenants/${tenant}/webhooks`, {
      url: `${receiver}/in`,
      events: [LONGEST_NAME],
    });
    const idle = await call("POST", `/v1/tenants/${tenant}/webhooks`, {
      url: `${receiver}/idle`,
      events: [LONGEST_NAME],
    });
    await call("PATCH", `/v1/webhooks/${idle.id}`, { paused: true });
    await call("POST", `/v1/tenants/${tenant}/webhooks`, { url: `${receiver}/new`, events: ["push"] });
    const { event } = await call("POST", "/v1/events", { tenant, type: LONGEST_NAME, data: {} });
    const endpoint = `/console/endpoints/${id}`;
    await withPage(browser, {}, async (page) => {
      await signIn(page, origin, key);
      const attempt = await eventually<Json>(
        "the event is delivered",
        async () => (await call("GET", `/v1/webhooks/${id}/deliveries`)).data[0],
      );
      const pages = {
        catalogue: `/console/${tenant}/event-types`,
        type: `/console/${tenant}/event-types/view/${LONGEST_NAME}`,
        archived: `/console/${tenant}/event-types/view/order.payed`,
        endpoints: `/console/${tenant}/endpoints`,
        events: `/console/${tenant}/events`,
        event: `/console/events/${event.id}`,
        start: `/console/${tenant}/verify?endpoint=${id}`,
        audit: "/console/platform/audit",
        endpoint,
        settings: `${endpoint}/settings`,
        delivery: `${endpoint}/deliveries/${attempt.id}`,
        transformation: `${endpoint}/settings/transformation`,
        docs: "/docs/event-types",
      };
      const tooWide: string[] = [];
      for (const [name, path] of Object.entries(pages)) {
        assert.equal((await page.goto(origin + path))!.status(), 200, name);
        for (const width of [390, 1280]) {
          await page.setViewportSize({ width, height: 800 });
          await shoot(page, `type-names-${name}-${width}`);
          const wide = await page.evaluate("document.documentElement.scrollWidth") as number;
          if (wide > width) tooWide.push(`${name}: ${wide} px in ${width}`);
          for (const state of await page.evaluate(CUT_STATES) as string[]) {
            tooWide.push(`${name}: ${state} is cut off`);
          }
        }
      }
      assert.deepEqual(tooWide, []);
    });
  },
);
