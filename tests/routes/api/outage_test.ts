/** T1: an endpoint times out, and every place that people or machines look at says how much waits for it and since when. */
import assert from "node:assert/strict";
import { measure } from "../../../actors/gauges.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { showBacklog } from "../../../routes/api/endpoints/backlog.ts";
import { iso } from "../../../routes/server/schemas.ts";
import { checkBacklog } from "../../../actors/doctor/backlog.ts";
import { HASH_KEY } from "../../support/isolate.ts";
import { endpointRow, health } from "../../support/rows.ts";
import { seriesOf } from "../../support/scrape.ts";
import { type World, world } from "../../support/world.ts";
import { serve } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const EVENTS = sized(620, 2_790), EVENTS_TEXT = sized("620", "2,790"), AT_ONCE = 310, MISSED = 3;
const url = (name: string) => `https://${name}.example.com/in`;

/** Whether an alert of `ops/alerts.yml` fires. Its expression is made of terms such as `(gauge and on …) > number`. */
async function fires(alert: string, valueOf: (gauge: string) => number): Promise<boolean> {
  const rules = await Deno.readTextFile(new URL("../../../ops/alerts.yml", import.meta.url));
  const expression = new RegExp(`- alert: ${alert}\\n +expr: (?:>-)?([^]+?)(?:unless|for:)`).exec(rules)![1]!;
  const terms = [...expression.matchAll(/\((\w+) and on .*\) > (\d+)/g)];
  assert.ok(terms.length > 0, expression);
  return terms.every(([, gauge, bound]) => valueOf(gauge!) > Number(bound));
}

const servicesOf = ({ first: { system, metrics } }: World) =>
  serve(system, {
    hashKey: HASH_KEY,
    keyPepper: HASH_KEY,
    log: { debug() {}, info() {}, warn() {}, error() {} },
    metrics,
  }).services;

/** `backlog` of an endpoint, as the API answers it. */
async function backlogOf(w: World, endpoint: EndpointId) {
  const services = servicesOf(w);
  return showBacklog(
    services,
    await w.done(services.backlog.read()),
    await endpointRow(w, endpoint),
    await health(w, endpoint),
  );
}

const doctor = async (w: World) =>
  (await checkBacklog(w.store, await w.done(w.first.system.backlog.read()))).map((
    { status, found },
  ) => [status, found]);

Deno.test("T1: an endpoint that times out shows in the metrics, in the alert and in the doctor's words", () =>
  world(async (w) => {
    const services = servicesOf(w);
    const gauge = (name: string) => seriesOf(services.metrics.render(), name)[""]!;
    const tenant = await w.tenant(), hangs = await w.endpoint(tenant, url("hangs"));
    await w.endpoint(tenant, url("well"));

    assert.deepEqual(await doctor(w), [
      ["ok", "no event waits for an endpoint"],
      ["ok", "no endpoint has missed an event"],
    ]);
    await w.done(measure(services));
    assert.ok(!await fires("WebhooksWaiting", gauge) && !await fires("WebhooksMissed", gauge));

    w.net.at(url("hangs"), "hang");
    const start = w.now();
    for (let n = 0; n < EVENTS; n += AT_ONCE) await w.done(w.append(tenant, AT_ONCE));
    await w.advance(30 * SECOND_MS);
    await w.jump(20 * MINUTE_MS);
    await w.done(measure(services));
    assert.equal(gauge("webhook_waiting_events"), EVENTS);
    assert.equal(gauge("webhook_waiting_oldest_age_ms"), w.now() - start);
    assert.equal(gauge("outbox_undispatched_events"), 0);
    assert.ok(await fires("WebhooksWaiting", gauge));
    const [[status, found]] = await doctor(w) as [[string, string]];
    assert.equal(status, "warning");
    assert.equal(
      found,
      `${EVENTS_TEXT} events wait for 1 endpoint, the oldest since 00:00 UTC. ${hangs.id} at hangs.example.com: ${EVENTS_TEXT}`,
    );

    assert.deepEqual(await backlogOf(w, hangs.id), {
      waiting: EVENTS,
      in_backoff: 0,
      due: EVENTS,
      next_attempt_at: iso(w.now()),
      counted_at: iso(w.now()),
      catching_up: false,
      oldest_waiting_at: iso(start),
      catch_up_seconds: null,
      limited_by: {
        code: "receiver_hangs",
        concurrency: 1,
        explanation: "The receiver does not respond. It gets few requests until it responds to one.",
      },
      missed: 0,
      missed_since: null,
    });

    const missed = (await w.append(tenant, MISSED)).map(({ key }) => recoveryKeys.missed(hangs.id, key));
    for (const key of missed) await w.store.set(key, true);
    await w.done(measure(services));
    assert.equal(gauge("webhook_missed_events"), MISSED);
    assert.ok(await fires("WebhooksMissed", gauge));
    assert.match(
      (await doctor(w))[1]![1]!,
      /^3 events were missed by 1 endpoint, the oldest of 00:20 UTC\. whk_/,
    );
    for (const key of missed) await w.store.delete(key);
    w.net.at(url("hangs"), 200);
  }));

Deno.test("backlog: what waits takes as long as the endpoint's pace says", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const endpoint = await w.endpoint(tenant, url("slow"), { max_per_second: 2 });
    assert.equal((await backlogOf(w, endpoint.id)).catch_up_seconds, 0);
    await w.done(w.append(tenant, 100));
    await w.advance(41_600); // a row that is worked on keeps all its deliveries until the last one is done: now one is through
    const { waiting, catch_up_seconds } = await backlogOf(w, endpoint.id);
    assert.equal(waiting, 100 - w.net.received.length);
    assert.ok(waiting > 0);
    assert.equal(catch_up_seconds, Math.ceil(waiting / 2));
  }));
