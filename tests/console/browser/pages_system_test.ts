/** Every page of the console in Chromium: no axe violation, no console error, and no sideways scrolling. */
import assert from "node:assert/strict";
import type { EventKey } from "../../../lib/ids.ts";
import { type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { faults, withPage } from "./page.ts";
import { inBrowser, type Served, signIn } from "./support.ts";

function addresses(
  { seeded: { acme, partner, endpoints, attempts, events } }: Served,
): Record<string, string> {
  const retried = attempts.find(({ status }) => status === "failed")!;
  const healthy = `/console/endpoints/${endpoints.healthy.id}`;
  return {
    "sign-in": "/console/sign-in",
    "portal": "/console/portal?token=x",
    "overview-platform": "/console/platform",
    "overview-partner": `/console/${partner}`,
    "overview-tenant": `/console/${acme.id}`,
    "endpoints": `/console/${acme.id}/endpoints`,
    "endpoints-none-fit": `/console/${acme.id}/endpoints?q=nothing`,
    "endpoint-new": `/console/${acme.id}/endpoints/new`,
    "endpoint-healthy": healthy,
    "endpoint-failing": `/console/endpoints/${endpoints.failing.id}`,
    "endpoint-gone": `/console/endpoints/${endpoints.gone.id}?done=saved`,
    "endpoint-settings": `${healthy}/settings`,
    "endpoint-recover": `${healthy}/recover?what=missed&what=dead`,
    "endpoint-cancel": `${healthy}/cancel`,
    "deliveries": `/console/endpoints/${endpoints.failing.id}/deliveries`,
    "deliveries-filtered": `${healthy}/deliveries?status=failed`,
    "deliveries-bad-filter": `${healthy}/deliveries?event_id=%01`,
    "deliveries-none": `/console/endpoints/${endpoints.fresh.id}/deliveries`,
    "endpoint-edit": `${healthy}/edit`,
    "replay": `${healthy}/replay`,
    "replay-counted": `${healthy}/replay?since=2020-01-01T00:00&until=2040-01-01T00:00&status=succeeded`,
    "delivery": `${healthy}/deliveries/${retried.id}`,
    "events": `/console/${acme.id}/events`,
    "event": `/console/events/${events[20]!.id}`,
    "live": `/console/${acme.id}/live`,
    "live-platform": "/console/platform/live",
    "catalogue": `/console/${acme.id}/event-types`,
    "type": `/console/${acme.id}/event-types/view/message.received`,
    "access": `/console/${acme.id}/access`,
    "audit": `/console/${acme.id}/audit`,
    "scopes": "/console/scopes",
    "tenant-new": "/console/tenants/new",
    "dead-letters": "/console/dead-letters",
    "not-found": "/console/nothing",
  };
}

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
      await signIn(page, served.origin, served.key);
      for (const [name, path] of Object.entries(addresses(served))) {
        await page.goto(served.origin + path);
        wrong.push(...await faults(page, name, [["light", 1280], ["dark", 360]]));
      }
    });
    assert.deepEqual(wrong, []);
  },
);
