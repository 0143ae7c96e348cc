/** With deliveries off nothing would be sent, so whatever asks to send again is refused with that cause. */
import assert from "node:assert/strict";
import { attempts, jobs } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { sceneOf, URL } from "../cancel/support.ts";

Deno.test("deliveries off: every resend is refused, and a dry run still counts", () =>
  world(async (w) => {
    const s = await sceneOf(w, { retry_schedule: [36_000] }), { recoveries } = w.first.system;
    w.net.at(URL, 500);
    const [event] = await s.append(), [attempt] = await attempts(w, s.id);
    const started = await recoveries.start(s.id, { what: ["failing"] });
    await w.done(recoveries.change(s.id, started.id, "pause"));
    await s.restart({ deliveries: false });
    const site = await siteOf(w, s.current()),
      base = `/v1/webhooks/${s.id}`,
      app = `/api/v1/app/${s.tenant.id}`;
    const before = await jobs(w), since = new Date(w.now() - 3_600_000).toISOString();
    const requests: [path: string, body?: Record<string, unknown>, method?: string][] = [
      [`${base}/resend`, { status: "all" }],
      [`${base}/replay`, { event_ids: [event!.id] }],
      [`${base}/deliveries/${attempt!.id}/redeliver`],
      [`${base}/recoveries`, {}],
      [`${base}/recoveries/${started.id}`, { state: "running" }, "PATCH"],
      [`${base}/retry-now`],
      [`${app}/msg/${event!.id}/endpoint/${s.id}/resend`],
      [`${app}/endpoint/${s.id}/recover`, { since }],
    ];
    for (const [path, body, method = "POST"] of requests) {
      const response = await w.done(site.ask(method, path, body));
      assert.equal(response.status, 409, `${path} ${JSON.stringify(response.body)}`);
      assert.match(JSON.stringify(response.body), /runs with deliveries off/, path);
    }
    assert.equal(
      (await w.done(site.ok("POST", `${base}/resend`, { status: "all", dry_run: true }))).count,
      1,
    );
    assert.deepEqual(await jobs(w), before);
  }));
