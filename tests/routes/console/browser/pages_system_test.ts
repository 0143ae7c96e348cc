/** Every page in Chromium: no axe violation, console error, outside request or sideways scrolling, and every control takes the focus. */
import assert from "node:assert/strict";
import type { EventKey } from "../../../../lib/ids.ts";
import { type Job, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { consoleRows } from "../../../../routes/console/rows.ts";
import { faults, withPage } from "./page.ts";
import { inBrowser, type Served, signIn } from "./support.ts";

/** The pages of the route table, and their states that have other markup. Redirects and downloads are no pages. */
function paths({ seeded: { acme, partner, endpoints, events } }: Served): string[] {
  const ids = {
    scope: acme.id,
    webhook_id: endpoints.healthy.id,
    event_id: events[20].id,
    name: "order.paid",
  };
  const healthy = `/endpoints/${endpoints.healthy.id}`;
  return [
    ...consoleRows.filter(({ method }) => method === "GET")
      .map(({ path }) => path.replace(/\{(\w+)\}/g, (whole, name) => ids[name] ?? whole))
      .filter((path) => !/\{|\/(export|replay|recover|deliveries)$/.test(path)),
    ...[
      "/sign-in",
      "/portal?token=x",
      "/nothing",
      `/${partner}`,
      "/platform/events",
      "/platform/portal",
      `/${acme.id}/endpoints?q=nothing`,
      `${healthy}?status=failed`,
      `${healthy}?event_id=%01`,
      `${healthy}?event=${events[21].id}#detail`,
      ...["failing", "gone", "fresh"].map((name) => `/endpoints/${endpoints[name].id}`),
    ].map((path) => `/console${path}`),
  ];
}

/** The visible controls that take no focus or are out of the tab order. Further charts repeat the first one's links. */
const UNREACHABLE =
  `[...document.querySelectorAll("a[href], button, input, select, textarea, summary, [data-copy]")]
  .filter((one) => one.checkVisibility({ visibilityProperty: true }) && !one.matches(":disabled, [aria-hidden], #latency-chart a, #backlog-chart a"))
  .filter((one) => (one.focus({ preventScroll: true }), one.tabIndex < 0 || document.activeElement !== one))
  .map((one) => one.outerHTML.slice(0, 120))`;

inBrowser(
  "console in Chromium: every page is without an axe violation and fits the screen, light and wide, dark on a phone",
  async (browser, served) => {
    const letter = served.server.services.ids.next("deadLetter");
    const job: Job = {
      v: 1,
      kind: "fanout",
      events: [served.server.services.ids.ulid() as EventKey],
      throws: 13,
    };
    await served.server.services.kv.atomic()
      .set(jobKeys.deadLetter(letter), { id: letter, job, error: "TypeError", created_at: Date.now() })
      .commit();
    const wrong: string[] = [];
    await withPage(browser, {}, async (page) => {
      page.on("request", (request) => request.url().startsWith(served.origin) || wrong.push(request.url()));
      await signIn(page, served.origin, served.key);
      for (const path of paths(served)) {
        await page.goto(served.origin + path);
        wrong.push(...await faults(page, path, [["light", 1366], ["dark", 360]]));
        wrong.push(...(await page.evaluate(UNREACHABLE)).map((control) => `${path}: no focus on ${control}`));
      }
    });
    assert.deepEqual(wrong, []);
  },
);
