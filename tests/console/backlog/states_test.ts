/** What the first page, the endpoint's page and the portal's banner say in each state of an outage. */
import assert from "node:assert/strict";
import { NO_ROUTE } from "../../../lib/http/guard/request.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { response } from "../../support/network.ts";
import { inPortal, type Portal, URL } from "./support.ts";

const ESTIMATE = /At the current rate/;

/** 20 events have failed, and have been in backoff for nine minutes. */
async function outage(p: Portal): Promise<void> {
  await p.send(20, 502);
  await p.w.jump(9 * MINUTE_MS);
}

/** From now on pages get the present count, as they do on a large store until its next one is done. */
async function freezeCount({ api, w }: Portal): Promise<void> {
  const counted = await w.done(api.services.backlog.read());
  api.services.backlog.read = () => Promise.resolve(counted);
}

Deno.test(
  "outage pages: failing, then catching up, which needs nobody, then closed",
  inPortal(async (p) => {
    await outage(p);
    assert.match(
      await p.first(),
      /is failing\. 20 events are waiting\..* 1 thing needs you .*Responds with 502/,
    );
    const failing = await p.own();
    assert.match(
      failing,
      /20 events are waiting.* next attempt is due in \d+ min\. All 20 events in backoff are due for their next attempt within \d+ min/,
    );
    assert.match(failing, /The next success starts an automatic catch-up\. Retry now/);
    assert.doesNotMatch(failing, ESTIMATE);

    p.w.net.at(URL, () => p.w.later(4_000, 200));
    await p.w.done(p.w.append(p.tenant));
    await p.w.advance(5_000);
    const first = await p.first();
    assert.match(first, /^1 endpoint is catching up 20 events are waiting/);
    assert.doesNotMatch(first, /failing|needs you/);
    assert.doesNotMatch((await p.visitor.get(`/console/${p.tenant.id}/events`)).text, /class="badge"/);
    assert.match(await p.own(), /Catching up\..* due now\. At the current rate this takes /);

    await p.w.advance(30_000);
    assert.doesNotMatch(await p.first() + await p.own(), /are waiting|atching up|Retry now/);
  }),
);

Deno.test(
  "outage pages: with catch-up off the schedule is shown and no estimate, and Retry now sends all",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { catch_up: false });
    await outage(p);
    await p.send(1, 200);
    for (const page of [await p.first(), await p.own()]) {
      assert.match(page, /next attempt is due in \d+ min.* catch-up is off.* Retry now/);
      assert.doesNotMatch(page, /keeps? failing|At the current rate/);
    }
    assert.match(await p.read(`/console/${p.tenant.id}/endpoints`), /Healthy 20 waiting/);
    const done = await p.submit(`/console/${p.tenant.id}/retry-now`, { webhook_id: p.id });
    assert.match(done, /Started to retry 20 events\./);
    await p.w.advance(5_000);
    assert.equal(p.w.net.to(URL).length, 41);
    assert.match(await p.submit(`/console/endpoints/${p.id}/retry-now`), /No events were in backoff/);
  }),
);

Deno.test(
  "outage pages: an event keeps failing only once it has failed before and after another's success",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: [10, 3_600] });
    await p.send(1, 500);
    assert.match(await p.first(), /^Nothing needs you .*The latest attempt failed \(500\).* Retry now/);
    await p.send(1, 200);
    assert.match(await p.first(), /Waiting for scheduled retries/);
    p.w.net.at(URL, 500);
    await p.w.advance(15_000);
    await p.send(1, 200);
    await p.w.jump(6 * MINUTE_MS);
    assert.match(
      await p.first(),
      /^1 thing needs you .*An event keeps failing \(500\), although others succeed/,
    );
    assert.doesNotMatch(await p.own(), /catch-up|At the current rate/);
  }),
);

Deno.test(
  "outage pages: a throttled, paused or disabled endpoint promises no attempt that it will not get",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: [30, 3_600] });
    p.w.net.at(URL, response(429, "600"));
    await p.w.done(p.w.append(p.tenant, 3));
    await p.w.advance(3_000);
    assert.match(await p.own(), /Throttled until .* next attempt is due in 10 min/);
    for (
      const [change, says] of [
        [{ paused: true }, /Nothing is sent until the endpoint is resumed/],
        [{ enabled: false }, /count as missed/],
      ] as const
    ) {
      await p.call("PATCH", p.base, change);
      const own = await p.own();
      assert.match(own, says);
      assert.doesNotMatch(own + await p.first(), /next attempt|Retry now/);
      const refused = await p.w.done(
        p.visitor.post(`/console/${p.tenant.id}/retry-now`, { webhook_id: p.id }),
      );
      assert.equal(refused.status, 409);
    }
  }),
);

Deno.test(
  "outage pages: at an ordered endpoint the events behind a failed one are counted apart",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { ordering: "owner" });
    await p.send(6, 500);
    assert.match(
      await p.own(),
      /6 events are waiting.* 5 are queued behind an earlier event of the same owner\. Retries keep their schedule\..* use “Retry now”/,
    );
  }),
);

Deno.test(
  "outage pages: a fault on our side is not blamed on the receiver",
  inPortal(async (p) => {
    await p.send(1, 500);
    await p.w.jump(6 * MINUTE_MS);
    p.api.services.guard.ownFaults.note(p.id, { kind: "ours", reason: NO_ROUTE });
    const first = await p.first();
    assert.match(first, /^Deliveries are delayed by a fault on our side/);
    assert.doesNotMatch(first, /needs you|attempt failed/);
  }),
);

Deno.test(
  "outage pages: a count from before the outage is not shown as nothing, and the title agrees with the banner",
  inPortal(async (p) => {
    await freezeCount(p);
    await p.w.advance(100);
    await p.send(6, 502);
    assert.match(
      await p.first(),
      /is failing\. See why.* 1 endpoint is failing Waiting events are not counted yet/,
    );
    const own = await p.own();
    assert.match(own, /Waiting events are not counted yet\. Retry now/);
    assert.match(own, /Failed attempts – not counted yet/); // this world writes no statistics
    assert.match(
      await p.read(`/console/${p.tenant.id}/endpoints?state=failing`),
      /Failing backlog not counted yet/,
    );
    assert.match(
      await p.submit(`/console/endpoints/${p.id}/retry-now`),
      /Started to retry the events in backoff/,
    );
  }),
);

Deno.test(
  "outage pages: an old count of nothing says its age",
  inPortal(async (p) => {
    await freezeCount(p);
    await p.w.jump(2 * MINUTE_MS);
    assert.match(await p.first(), /^No incidents as of 2 min ago/);
    assert.match(await p.own(), /No events were waiting at the last count, 2 min ago/);
  }),
);

Deno.test(
  "outage pages: an old count of a backlog says its age",
  inPortal(async (p) => {
    await p.send(6, 502);
    await freezeCount(p);
    await p.w.jump(40_000);
    assert.match(
      await p.first(),
      /6 events are waiting\. Counted 40 s ago\..* needs you .*backlog was counted 40 s ago/,
    );
    assert.match(await p.own(), /6 events are waiting.* As of the last count, the next .* Counted 40 s ago/);
    await p.send(1, 200);
    assert.doesNotMatch(await p.first(), /Responds with 502|is failing/, "health is not as old as the count");
  }),
);
