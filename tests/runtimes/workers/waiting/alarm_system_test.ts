/** What the engine's alarm does by itself. The cases wait for the same minute, so they run at once. */
import assert from "node:assert/strict";
import { expecting, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually, PATIENCE_MS, pause } from "../../../support/within.ts";
import { type OnWorkers, onWorkers, platform } from "../support/service.ts";

/** Longer than it takes to fall asleep and to be evicted, also when chores wake the engine in between. */
const RETRY_S = 70;
const slowly = (what, look, ms = PATIENCE_MS) => eventually(what, look, ms, () => pause(500));

/** Sends one event whose first attempt fails, and goes on when the engine sleeps without a timer. */
async function withRetryWaiting(
  before: (service: OnWorkers) => Promise<unknown>,
  asleep: (service: OnWorkers, retried: () => Promise<unknown>) => Promise<void>,
): Promise<void> {
  let status = 500;
  await using receiver = startReceiver(() => status);
  await using service = await onWorkers({
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCHEDULE: `${RETRY_S}s`,
  });
  const { call, env } = service, tenant = await makeTenant(call, "acme");
  receiver.secrets.set("/in", (await makeEndpoint(call, tenant, receiver.url("/in"))).secret);
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await eventually("the first attempt fails", () => receiver.arrivals.length === 1);
  status = 204;
  await before(service);
  await slowly("the engine leaves no timer", async () => (await platform(env)).timers === 0);
  await asleep(service, async () => {
    await slowly("the retry arrives", () => receiver.accepted().length > 0, RETRY_S * 1_000 + PATIENCE_MS);
    assert.deepEqual(receiver.arrivals.map(({ status, error }) => [status, error]), [[500, null], [
      204,
      null,
    ]]);
  });
}

const afterEviction = () =>
  withRetryWaiting(async () => {}, async ({ env }, retried) => {
    const before = await platform(env);
    await retried();
    const after = await platform(env);
    assert.ok(after.constructed.Engine > before.constructed.Engine, "it was evicted");
    assert.equal(after.requests.Engine, before.requests.Engine);
  });

const afterRestart = () =>
  withRetryWaiting(async () => {}, async (service, retried) => {
    await service.restart();
    await retried();
    assert.equal((await platform(service.env)).requests.Engine, undefined);
  });

async function afterLostAlarm(): Promise<void> {
  let status = 500;
  await using receiver = startReceiver(() => status);
  await using service = await onWorkers({
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCHEDULE: "30s,30s,30s",
  });
  const { call, env } = service, tenant = await makeTenant(call, "acme");
  await makeEndpoint(call, tenant, receiver.url("/in"));
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  const { alarms } = await platform(env, { loseAlarms: true });
  await slowly("the last alarm has come", async () => (await platform(env)).alarms > alarms);
  await call("GET", "/health"); // its response waits until the alarm is durably gone
  await service.restart();
  status = 204;
  await pause(40_000);
  assert.deepEqual([receiver.accepted(), (await platform(env)).alarms], [[], 0]);
  await platform(env, { cron: true });
  await slowly("the retry arrives", () => receiver.accepted().length > 0);
}

async function afterSenderFault(): Promise<void> {
  const held = Promise.withResolvers<number>();
  await using receiver = startReceiver(({ path }) => path.startsWith("/slow") ? held.promise : 204);
  using _release = { [Symbol.dispose]: () => held.resolve(204) };
  await using service = await onWorkers({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "none" });
  const { call, env } = service, tenant = await makeTenant(call, "acme"), endpoints: string[] = [];
  // The engine sends four of them itself.
  for (let i = 0; i < 7; i++) {
    endpoints.push((await makeEndpoint(call, tenant, receiver.url(`/slow${i}`))).id);
  }
  await platform(env, { sendersThrow: true });
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await service.workerd.says(/(?:"reason":"platform_fault"[^]*){3}/);
  await platform(env, { sendersThrow: false });
  held.resolve(204);
  await slowly("all arrive", () => receiver.accepted().length === endpoints.length);
  for (const id of endpoints) {
    const attempts = () => expecting(200, call("GET", `/v1/webhooks/${id}/deliveries`));
    const { data } = await eventually(
      "it is recorded",
      () => attempts().then((list) => list.data.length > 0 && list),
    );
    assert.deepEqual(data.map(({ attempt, status }) => [attempt, status]), [[1, "succeeded"]]);
  }
}

async function withCountersAsleep(): Promise<void> {
  await using receiver = startReceiver(({ path }) => path === "/gone" ? 410 : 204);
  await using service = await onWorkers({ PM_ALLOWED_TARGETS: receiver.target });
  const { call, env } = service, tenant = await makeTenant(call, "acme");
  const scrape = async (): Promise<string[]> => (await call("GET", "/metrics")).text.split("\n");
  const startTime = (await scrape()).find((line) => line.startsWith("process_start_time_seconds"))!;
  for (const path of ["/gone", "/in"]) {
    await expecting(
      201,
      call("POST", `/v1/tenants/${tenant}/webhooks`, { url: receiver.url(path), events: [TYPE] }),
    );
  }
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await slowly("the engine sleeps", async () => (await platform(env)).timers === 0);
  const kept = [
    startTime,
    'webhook_disabled_total{reason="gone"} 1',
    'webhook_delivery_latency_ms_bucket{event_class="other",first_attempt="succeeded",le="+Inf"} 1',
  ];
  const afterSleep = await scrape();
  assert.deepEqual(kept.filter((line) => afterSleep.includes(line)), kept);
  await service.restart();
  const afterCrash = await scrape();
  assert.deepEqual(kept.filter((line) => afterCrash.includes(line)), []);
}

const CASES = {
  "metrics continue after a sleep, and begin anew after a crash": withCountersAsleep,
  "an idle engine leaves no timer and is evicted, and a retry comes by the alarm alone": afterEviction,
  "a retry comes by the alarm alone after kill -9": afterRestart,
  "the cron trigger brings a retry whose alarm was lost": afterLostAlarm,
  "D4: a sender's fault uses no attempt, and the delivery comes again": afterSenderFault,
};

Deno.test("workers: with no request to wake the engine", async (t) => {
  const running = Object.entries(CASES).map(([name, run]) => [name, run()] as const);
  await Promise.allSettled(running.map(([, result]) => result));
  for (const [name, result] of running) await t.step(name, () => result);
});
