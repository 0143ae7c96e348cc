/** The dashboard and the portal's list of endpoints in each state of an outage. */
import assert from "node:assert/strict";
import { healthOfTenants } from "../../../../actors/incidents/tenant_health.ts";
import { NO_ROUTE } from "../../../../lib/http/guard/request.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { response } from "../../../support/network.ts";
import { inPortal, type Portal, URL } from "../backlog/support.ts";
import { incidentsOn } from "../incidents.ts";
import { signedIn } from "../support.ts";

async function look(p: Portal) {
  const path = `/console/${p.tenant.id}`, operator = await signedIn(p.api, (await p.api.key()).secret);
  const page = await p.w.done(incidentsOn(operator, path)), { text } = await p.w.done(p.visitor.get(path));
  return {
    ...page,
    states: page.rows.map(({ status, events }) => [status, events]),
    banners: Array.from(text.matchAll(/data-incident="(\w+)"/g), ([, status]) => status),
    badge: /data-status="(\w+)"/.exec(text)![1],
  };
}

/** From now on pages get the present count, as they do on a large store until its next one is done. */
async function freezeCount({ api, w }: Portal): Promise<void> {
  const counted = await w.done(api.services.backlog.read());
  api.services.backlog.read = () => Promise.resolve(counted);
}

Deno.test(
  "dashboard: failing, then recovering, which needs nobody, then closed",
  inPortal(async (p) => {
    await p.send(20, 502);
    await p.w.jump(9 * MINUTE_MS);
    const failing = await look(p);
    assert.deepEqual([failing.states, failing.needs, failing.banners], [[["failing", 20]], 1, ["failing"]]);
    assert.match(`${failing.rows[0].cause} ${failing.rows[0].next}`, /^502 .* in \d+ min$/);
    assert.equal(parseInt(failing.figures.undelivered), 20);

    p.w.net.at(URL, () => p.w.later(4_000, 200));
    await p.w.done(p.w.append(p.tenant));
    await p.w.advance(9_500);
    const { rows, needs, banners, badge } = await look(p);
    assert.deepEqual([rows[0].status, badge, needs, banners], ["recovering", "recovering", 0, []]);
    assert.ok(rows[0].events < 20);

    await p.w.advance(30_000);
    const closed = await look(p);
    assert.deepEqual([closed.states, closed.badge], [[], "healthy"]);
  }),
);

Deno.test(
  "dashboard: with catch-up off, old retries stay an incident until they are resent",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { catch_up: false });
    await p.send(20, 502);
    await p.w.jump(9 * MINUTE_MS);
    await p.send(1, 200);
    await p.w.done(p.api.services.backlog.sample());
    const { states, rows } = await look(p);
    assert.deepEqual(states, [["degraded", 20]]);
    assert.match(rows[0].html, /wait for a retry/);
    await p.submit(/href="([^"]+resend)"/.exec(rows[0].html)![1]);
    await p.w.advance(5_000);
    assert.deepEqual([p.w.net.to(URL).length, (await look(p)).states], [41, []]);
  }),
);

for (const [ordering, states] of [[null, []], ["owner", [["degraded", 3]]]]) {
  Deno.test(
    `dashboard: one bad event is an incident only if it holds up others, ordering ${ordering}`,
    inPortal(async (p) => {
      if (ordering) await p.call("PATCH", p.base, { ordering, catch_up: false });
      await p.send(1, 500);
      await p.send(2, 200);
      await p.w.jump(6 * MINUTE_MS);
      await p.w.done(p.api.services.backlog.sample());
      const page = await look(p);
      assert.deepEqual(page.states, states);
      assert.equal(
        (await p.w.done(healthOfTenants(p.api.services, { level: "platform" }))).troubled.length,
        states.length,
      );
      assert.equal(page.figures.undelivered, ordering ? "3 1 retrying · 2 pending" : "1 1 retrying");
    }),
  );
}

Deno.test(
  "dashboard: a throttled, paused or disabled endpoint promises no attempt that it will not get",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: [30, 3_600] });
    p.w.net.at(URL, response(429, "600"));
    await p.w.done(p.w.append(p.tenant, 3));
    await p.w.advance(3_000);
    for (
      const [change, ...expected] of [[{ description: "Shop" }, "degraded", "in 10 min", "resend"], [
        { paused: true },
        "paused",
        "–",
        "resume",
      ], [{ enabled: false }, "disabled", "–", "enable"]]
    ) {
      await p.call("PATCH", p.base, change);
      await p.w.advance(3_000);
      const [{ status, next, html }] = (await look(p)).rows;
      assert.deepEqual([status, next, /whk_\w+\/(\w+)"/.exec(html)![1]], expected);
    }
    assert.match((await look(p)).figures.undelivered, /\b3 failed/);
  }),
);

Deno.test(
  "dashboard: a fault on our side is not blamed on the receiver",
  inPortal(async (p) => {
    await p.send(1, 500);
    await p.w.jump(6 * MINUTE_MS);
    p.api.services.guard.ownFaults.note(p.id, { kind: "ours", reason: NO_ROUTE });
    const { states, needs, rows } = await look(p);
    assert.deepEqual([states, needs], [[["pending", 1]], 0]);
    assert.doesNotMatch(rows[0].cause, /500/);
    assert.ok((await p.first()).includes(NO_ROUTE));
  }),
);

Deno.test(
  "dashboard: a count from before the outage hides no incident, and is not shown as 0",
  inPortal(async (p) => {
    await freezeCount(p);
    await p.w.advance(100);
    await p.send(6, 502);
    const { states, banners, figures } = await look(p);
    assert.deepEqual([states, banners, figures.undelivered[0]], [[["failing", null]], ["failing"], "–"]);
  }),
);

Deno.test(
  "dashboard: an old count says its age, and health is not as old as the count",
  inPortal(async (p) => {
    await p.send(6, 502);
    await freezeCount(p);
    await p.w.jump(40_000);
    assert.match((await look(p)).text, /Counted 40 s ago/);
    await p.send(1, 200);
    const { states, text } = await look(p);
    assert.deepEqual(states, []);
    assert.match(text, /Counted 4\d s ago/);
  }),
);

for (const size of [2, 51]) {
  Deno.test(
    `dashboard: ${size} endpoints that fail alike at one host are one incident, with one Resend`,
    inPortal(async (p) => {
      await p.call("PATCH", `/v1/tenants/${p.tenant.id}`, { policy: { max_endpoints: size } });
      for (let i = 1; i < size; i++) {
        await p.w.endpoint(p.tenant, `${URL}${i}`, { retry_schedule: [3_600] });
        p.w.net.at(`${URL}${i}`, 502);
      }
      await p.send(5, 502);
      const { states, rows } = await look(p);
      assert.deepEqual(states, [["failing", 5 * size]]);
      const dialog = await p.w.done(p.visitor.get(/href="([^"]+resend[^"]+)"/.exec(rows[0].html)![1]));
      assert.match(dialog.text, new RegExp(`events of ${size} endpoints`));
    }),
  );
}
