/** What each metric of the pipeline counts: things happen a known number of times, and the scrape says so. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { refused, response } from "../../support/network.ts";
import { changeEvent, jobs } from "../../support/rows.ts";
import { countedOf } from "../../support/scrape.ts";
import { type World, world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in";
const OTHER = "https://other.example.com/in";

const counted = (w: World, name: string) => countedOf(w.first.metrics.render(), name);

/** An event of a mailbox. An application's own event of the same name is no mail. */
const appendMail = (w: World, tenant: TenantRow, type: string) =>
  w.first.system.owners.run(
    { kind: "mailbox", tenant: tenant.id, id: "box" },
    (tx) => tx.append({ type, data: {} }),
  );

/** Leaps to just past the next retry. */
async function toNext(w: World): Promise<void> {
  const [next] = await jobs(w);
  await w.jump(Math.max(0, next!.due - w.now()) + 1);
}

async function untilDone(w: World): Promise<void> {
  await w.settle();
  for (let leaps = 0; (await jobs(w)).length > 0; leaps++) {
    assert.ok(leaps < 100, "retries end");
    await toNext(w);
  }
}

Deno.test("webhook_attempts_total: every attempt once, by its result, also tests and those that make no request", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { catch_up: false });
    const answers: Record<string, number | typeof refused> = {
      paid: 200,
      lost: 500,
      moved: 301,
      away: refused,
    };
    w.net.at(URL, ({ body }) => answers[JSON.parse(body).data.answer] ?? 204);
    const events = await w.append(
      tenant,
      ["paid", "paid", "paid", "lost", "lost", "moved", "away"].map((answer) => ({ data: { answer } })),
    );
    await w.settle();
    const first = {
      'result="succeeded"': 3,
      'result="status_5xx"': 2,
      'result="redirect"': 1,
      'result="connect"': 1,
    };
    assert.deepEqual(counted(w, "webhook_attempts_total"), first);

    await w.done(w.first.system.deliveries.test(id));
    assert.deepEqual(counted(w, "webhook_attempts_total"), { ...first, 'result="succeeded"': 4 }, "a test");

    await changeEvent(w.store, events[5]!.key, { body: null });
    await w.jump(40 * SECOND_MS);
    const second = {
      'result="succeeded"': 4,
      'result="status_5xx"': 4,
      'result="redirect"': 1,
      'result="connect"': 2,
      'result="event_unavailable"': 1,
    };
    assert.deepEqual(counted(w, "webhook_attempts_total"), second, "a payload that is gone");

    await w.done(updateEndpoint(w.first.system, id, { enabled: false }, null));
    await untilDone(w);
    const last = { ...second, 'result="endpoint_disabled"': 3 };
    assert.deepEqual(counted(w, "webhook_attempts_total"), last, "what waited for a disabled endpoint");
    assert.deepEqual(counted(w, "webhook_dead_total"), {}, "no 13th attempt failed");
  }));

Deno.test("webhook_dead_total: deliveries whose 13th attempt failed, by the class of their event", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.endpoint(tenant, URL, { catch_up: false }); // or two failing events would get probes, too
    w.net.at(URL, 500);
    await appendMail(w, tenant, "message.received");
    await w.settle();
    for (let k = 1; k <= 12; k++) {
      assert.deepEqual(counted(w, "webhook_attempts_total"), { 'result="status_5xx"': k });
      assert.deepEqual(counted(w, "webhook_dead_total"), {});
      await toNext(w);
    }
    assert.deepEqual(counted(w, "webhook_dead_total"), { 'event_class="inbound"': 1 });
    await appendMail(w, tenant, "message.quarantined");
    await w.append(tenant, [{ type: "message.received" }]);
    await untilDone(w);
    assert.deepEqual(counted(w, "webhook_attempts_total"), { 'result="status_5xx"': 39 });
    assert.deepEqual(counted(w, "webhook_dead_total"), {
      'event_class="inbound"': 2,
      'event_class="other"': 1,
    });
  }));

Deno.test("webhook_disabled_total: endpoints that the service disabled, by reason, and none that a person did", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    for (const url of [URL, OTHER]) {
      await w.endpoint(tenant, url);
      w.net.at(url, 410);
    }
    const failing = await w.endpoint(tenant, "https://failing.example.com/in");
    w.net.at(failing.url, 500);
    await w.store.set(endpointKeys.health(failing.id), {
      consecutive_failures: 99,
      failing_since: w.now() - 25 * HOUR_MS,
      last_success_at: null,
      last_failure_at: w.now(),
    });
    const fine = await w.endpoint(tenant, "https://fine.example.com/in");
    await w.append(tenant, 3);
    await w.settle();
    await w.done(updateEndpoint(w.first.system, fine.id, { enabled: false }, null));
    assert.deepEqual(counted(w, "webhook_disabled_total"), { 'reason="gone"': 2, 'reason="failing"': 1 });
  }));

Deno.test("webhook_delivery_latency_ms: from the event to its first success, once a delivery, and no replay or test", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    const latency = (part: string) => counted(w, `webhook_delivery_latency_ms_${part}`);
    w.net.at(URL, (_, nth) => nth === 2 ? 503 : w.later(120, 200));
    const mail = await appendMail(w, tenant, "message.received");
    await w.advance(SECOND_MS);
    const inbound = 'event_class="inbound",first_attempt="succeeded"';
    assert.deepEqual([latency("count"), latency("sum")], [{ [inbound]: 1 }, { [inbound]: 120 }]);
    const { [`${inbound},le="100"`]: below, [`${inbound},le="250"`]: above } = latency("bucket");
    assert.deepEqual([below ?? 0, above], [0, 1]);

    const [order] = await w.append(tenant, [{ type: "message.received" }]);
    await w.advance(MINUTE_MS);
    const [, , again] = w.net.received, retried = 'event_class="other",first_attempt="failed"';
    const sums = { [inbound]: 120, [retried]: again!.at + 120 - order!.occurred_at };
    assert.ok(sums[retried]! > 27 * SECOND_MS, "the wait for the retry counts");
    assert.deepEqual([latency("count"), latency("sum")], [{ [inbound]: 1, [retried]: 1 }, sums]);

    await w.done(w.first.system.resender.replay(id, { event_ids: [mail.id, order!.id] }));
    const tested = w.first.system.deliveries.test(id);
    await w.advance(MINUTE_MS);
    await tested;
    assert.equal(w.net.received.length, 6);
    assert.deepEqual([latency("count"), latency("sum")], [{ [inbound]: 1, [retried]: 1 }, sums]);
  }));

Deno.test("outbox_undispatched_age_ms: from an event's commit to its fan-out, by the kind of its owner", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.endpoint(tenant, URL);
    await w.first.system.flow.pump.stop();
    await w.append(tenant, 2);
    const domain: OwnerRef = { kind: "domain", tenant: tenant.id, id: w.first.ids.next("domain") };
    await w.first.system.owners.run(domain, (tx) => tx.append({ type: "domain.created", data: {} }));
    await w.advance(700);
    assert.deepEqual(counted(w, "outbox_undispatched_age_ms_count"), {});
    w.first.system.flow.pump.start();
    await w.settle();
    const owners = (custom: number, domain: number) => ({
      'owner="custom"': custom,
      'owner="domain"': domain,
    });
    assert.deepEqual(counted(w, "outbox_undispatched_age_ms_count"), owners(2, 1));
    assert.deepEqual(counted(w, "outbox_undispatched_age_ms_sum"), owners(1_400, 700));
  }, { hotHandOff: false }));

Deno.test("webhook_ssrf_blocked_total: attempts that the guard refused, tests too, and no other failure", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    await w.endpoint(tenant, OTHER);
    w.net.at(OTHER, response(500));
    w.net.name("hooks.example.com", () => ({ a: ["10.0.0.1"], aaaa: [] }));
    assert.deepEqual(counted(w, "webhook_ssrf_blocked_total"), { "": 0 });
    await w.append(tenant, 2);
    await w.settle();
    await w.done(w.first.system.deliveries.test(id));
    assert.deepEqual(counted(w, "webhook_ssrf_blocked_total"), { "": 3 });
    const results = { 'result="ssrf_blocked"': 3, 'result="status_5xx"': 2 };
    assert.deepEqual(counted(w, "webhook_attempts_total"), results);
  }));
