/** What people are told about an endpoint that falls behind, or that fails a few requests of a burst. */
import assert from "node:assert/strict";
import { backlogLines } from "../../../../../cli/commands/webhooks/backlog_lines.ts";
import { SECOND_MS } from "../../../../../lib/limits.ts";
import { HOOK, scene } from "../../../alerts/support.ts";
import { signedIn } from "../../../../routes/console/support.ts";

Deno.test(
  "bottleneck: the API, the command and the console say what limits an endpoint, until it has caught up",
  scene(async ({ w, site, tenant, endpoint }) => {
    const path = `/v1/webhooks/${endpoint.id}`;
    await site.ok("PATCH", path, { max_per_second: 1 });
    await w.append(tenant, 16);
    await w.advance(12 * SECOND_MS);
    const { backlog } = await site.ok("GET", path), words = /rate limit is reached\. Raise or remove/;
    assert.equal(backlog.limited_by.code, "max_per_second");
    assert.match(new Map(backlogLines(backlog)).get("limited by"), words);
    const visitor = await w.done(signedIn(site, site.token));
    assert.match((await w.done(visitor.get(`/console/endpoints/${endpoint.id}`))).text, words);
    await w.advance(6 * SECOND_MS);
    assert.equal((await site.ok("GET", path)).backlog.limited_by, undefined);
  }),
);

Deno.test(
  "health: the scattered failures of a burst are no outage, although they end before all its successes",
  scene(async (s) => {
    const { w, tenant, mail } = s, slow = Promise.withResolvers();
    await s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, { retry_schedule: [3_600] });
    await s.subscribe();
    await w.append(tenant, 100);
    await w.advance(SECOND_MS);
    let n = 0;
    w.net.at(HOOK, () => ++n % 4 === 0 ? 500 : slow.promise);
    await w.append(tenant, 60);
    await w.advance(SECOND_MS);
    slow.resolve(200);
    assert.deepEqual([n, mail.alerts()], [60, []]);
  }),
);
