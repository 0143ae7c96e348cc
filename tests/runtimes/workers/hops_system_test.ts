/** Deliveries under Cloudflare's limit of 16 hops, which `support/platform_limits.ts` imitates. */
import assert from "node:assert/strict";
import { type Answer, expecting, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { type Receiver, startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { type OnWorkers, onWorkers, platform } from "./support/service.ts";

/** A round takes three hops. */
const ROUNDS = 12;
const used = new AsyncDisposableStack();
let service: OnWorkers, receiver: Receiver, looping: string, rounds = 0;

/** @param hopsLeft at the Worker */
const send = (tenant: string, hopsLeft: number, headers: Record<string, string> = {}): Promise<Answer> =>
  service.call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }, {
    "x-hops-left": String(hopsLeft),
    ...headers,
  });

Deno.test.beforeAll(async () => {
  receiver = used.use(startReceiver(async ({ path, headers }) => {
    if (path !== "/on-workers/loop" || ++rounds === ROUNDS) return 204;
    const hopsLeft = Number(headers["x-hops-left"]) - 1;
    return (await send(looping, hopsLeft, { "cf-ew-via": String(hopsLeft) })).status;
  }));
  service = used.use(await onWorkers({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "none" }));
});
Deno.test.afterAll(() => used.disposeAsync());

Deno.test("workers: a receiver on Workers that sends an event for each delivery never runs out of hops", async () => {
  looping = await makeTenant(service.call, "looping");
  await makeEndpoint(service.call, looping, receiver.url("/on-workers/loop"));
  await expecting(201, send(looping, 15));
  await eventually("every round succeeds", () => {
    assert.deepEqual(receiver.arrivals.filter(({ status }) => status >= 300), []);
    return receiver.accepted("/on-workers/loop").length === ROUNDS;
  });
});

Deno.test("D4: an event that arrives with the last hop is delivered at the first attempt, also through senders", async () => {
  const { call, env } = service, tenant = await makeTenant(call, "deep"), endpoints = 7;
  for (let i = 0; i < endpoints; i++) await makeEndpoint(call, tenant, receiver.url(`/on-workers/${i}`));
  // The engine's regular alarm may begin a new chain for one of these events.
  for (const hopsLeft of [1, 2, 1, 2]) {
    const { event } = await expecting(201, send(tenant, hopsLeft));
    await eventually(
      "all endpoints have it",
      () => receiver.accepted().filter(({ id }) => id === event.id).length === endpoints,
    );
  }
  assert.ok((await platform(env)).hopsRefused > 0);
  assert.doesNotMatch(service.workerd.output, /platform_fault/);
});

Deno.test("workers: a request that has no hop left for the engine is told so", async () => {
  const { error } = await expecting(503, send("acme", 0));
  assert.match(error.message, /limit of 16 Workers/);
});
