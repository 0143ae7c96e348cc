/** The console's forms read times, types and pasted ids as the API does, and show what is wrong. */
import assert from "node:assert/strict";
import { signedIn } from "../../console/support.ts";
import { withApi } from "../support.ts";
import { shop } from "./support.ts";

Deno.test(
  "console: forms name a typo, 30 February and a reversed window; a pasted id is found",
  withApi(async (api) => {
    const { key, tenant, endpoint } = await shop(api);
    const page = (await endpoint()).replace("/v1/webhooks", "/console/endpoints");
    const visitor = await signedIn(api, key), events = `/console/${tenant}/events`;
    const shown = [
      [`${page}/cancel?types=order.payed`, /the nearest is &quot;order.paid/],
      [`${page}/resend?what=dead&since=2026-02-30T00:00`, /does not exist/],
      [`${page}/resend?since=2026-02-30T00:00&until=2026-10-09`, /does not exist/],
      [`${events}?type=order.payed`, /the nearest is &quot;order.paid/],
      [`${events}?since=2026-10-09&until=2026-10-08`, /the window is empty/],
      [`${events}?since=2026-10-09`, /name="since"[^>]* value="2026-10-09T00:00"/],
    ] as const;
    for (const [path, words] of shown) assert.ok(words.test((await visitor.get(path)).text), path);
    const found = await visitor.get(`/console/find?q=${encodeURIComponent("customer_42\u200b")}`);
    assert.equal(found.location, `/console/${tenant}`);
  }),
);
