/** Retry now, the `catch_up` setting and the backlog's figures, through the API and the portal. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { URL_OK, withApi } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { world } from "../../../support/world.ts";
import { endpointOf } from "./support.ts";

Deno.test("T1: the backlog says what waits in backoff and when, and retry now is audited and uses no attempt", () =>
  world(async (w) => {
    const e = await endpointOf(w, { catch_up: false }), site = await siteOf(w, w.first);
    const path = `/v1/webhooks/${e.id}`, backlog = async () => (await site.ok("GET", path)).backlog;
    await e.fail(12);
    await e.mend();
    const due = Math.min(...(await e.log()).map((row) => row.next_attempt_at ?? Infinity));
    assert.deepEqual({ ...await backlog(), oldest_waiting_at: null }, {
      ...{ waiting: 12, in_backoff: 12, due: 0, catching_up: false, catch_up_seconds: null },
      ...{ oldest_waiting_at: null, missed: 0, missed_since: null },
      next_attempt_at: new Date(due).toISOString(),
      counted_at: new Date(w.now()).toISOString(),
    });

    await site.ok("PATCH", path, { max_per_second: 1 });
    assert.equal((await site.ok("POST", `${path}/retry-now`)).count, 12);
    await w.advance(2.5 * SECOND_MS);
    const { catching_up, catch_up_seconds, waiting, in_backoff } = await backlog();
    assert.deepEqual([catching_up, catch_up_seconds, in_backoff < waiting], [true, waiting, true]);
    await w.advance(12 * SECOND_MS);
    const [last] = (await site.ok("GET", `${path}/deliveries`)).data;
    assert.deepEqual([last.status, last.attempt, last.early, last.scheduled_attempts], [
      "succeeded",
      2,
      true,
      1,
    ]);
    assert.deepEqual([(await backlog()).waiting, (await backlog()).catching_up], [0, false]);
    assert.equal((await site.ok("GET", "/v1/audit-events?action=webhook.retried")).data[0].subject, e.id);

    for (
      const [patch, why] of [[{ paused: true }, /is paused/], [{ enabled: false }, /is disabled/]] as const
    ) {
      await site.ok("PATCH", path, patch);
      const { status, body } = await site.ask("POST", `${path}/retry-now`);
      assert.equal(status, 409);
      assert.match(body.error.message, why);
    }
  }));

Deno.test(
  "portal: a customer switches catch-up off and on in the endpoint's form",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "acme");
    const call = async (method: string, path: string, body?: object) =>
      (await api.call(method, path, { key, body })).body;
    const { id, catch_up } = await call("POST", `/v1/tenants/${tenant}/webhooks`, {
      url: URL_OK,
      events: ["*"],
    });
    assert.equal(catch_up, true);
    const visitor = new Visitor(api), base = `/console/endpoints/${id}`;
    await visitor.enter((await call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" })).url);
    for (
      const [text, value, shown] of [["off", false, /selected>Keep the retry schedule/], [
        "",
        true,
        /selected>Retry as soon/,
      ]] as const
    ) {
      await visitor.post(`${base}/settings/delivery`, { catch_up: text });
      assert.equal((await call("GET", `/v1/webhooks/${id}`)).catch_up, value);
      assert.match((await visitor.get(`${base}/settings/delivery`)).text, shown);
    }
    assert.match(
      (await call("PATCH", `/v1/webhooks/${id}`, { catch_up: "no" })).error.message,
      /true or false/,
    );
  }),
);
