/** The runtime is a seam: the whole service runs on a host that is not Deno's. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { readHours } from "../support/hours.ts";
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { parseSettings } from "../../lib/settings/config.ts";
import { createService } from "../../service/create_service.ts";
import { runService } from "../../service/run_service.ts";
import { eventually, within } from "../support/within.ts";
import { portableHost } from "./portable_host.ts";

const KEY = mintKey("test", realRandom).text;
const ENV = { PM_FIRST_KEY: KEY };
const HOOK = "https://hooks.example.com/in";

type Portable = ReturnType<typeof portableHost>;

/** A request as the host's HTTP server passes it on. */
async function call({ given }: Portable, method: string, path: string, body: unknown) {
  const headers = { authorization: `Bearer ${KEY}`, "content-type": "application/json" };
  const request = new Request(`http://service.invalid${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  const response = await given.server!.answer(request, { address: "192.0.2.1", secure: true });
  const answer = await response.json();
  assert.ok(response.ok, JSON.stringify(answer));
  return answer;
}

/** Creates an endpoint and sends it one event. @returns the endpoint */
async function sendEvent(portable: Portable, { paused = false } = {}) {
  const tenant = await call(portable, "PUT", "/v1/tenants/acme", { name: "Acme" });
  await call(portable, "PUT", "/v1/event-types/order.paid", {
    description: "Paid.",
    schema: { type: "object" },
    example: {},
  });
  const endpoint = await call(portable, "POST", `/v1/tenants/${tenant.id}/webhooks`, {
    url: HOOK,
    events: ["*"],
  });
  if (paused) await call(portable, "PATCH", `/v1/webhooks/${endpoint.id}`, { paused });
  await call(portable, "POST", "/v1/events", {
    tenant: "acme",
    type: "order.paid",
    data: { order_id: "ord_1" },
  });
  return endpoint;
}

Deno.test("host: on a host without threads, files or sockets, an event is delivered and signed", async () => {
  const portable = portableHost(ENV), { host, network, given } = portable;
  network.name("hooks.example.com", () => ({ a: ["93.184.216.99"], aaaa: [] }));
  const service = await createService(host, parseSettings(ENV, host));
  try {
    const { secret } = await sendEvent(portable);
    const { address, body, headers } = await eventually("the delivery", () => network.to(HOOK)[0]);
    assert.equal(address, "93.184.216.99", "the host's resolver gave the address");
    const event = new Webhook(secret).verify(body, headers) as { type: string; data: unknown };
    assert.deepEqual([event.type, event.data], ["order.paid", { order_id: "ord_1" }]);
  } finally {
    await within("the service stops", service.stop());
  }
  assert.equal(given.server, null, "its server is closed");
  assert.match(given.log, /"event":"started".*"store":"simulated"[^]*"event":"stopped"/);
});

Deno.test("host: without background timers, a sweep lasts until the attempts under way have ended", async () => {
  const portable = portableHost(ENV), { host, network } = portable;
  const answer = Promise.withResolvers<number>();
  network.at(HOOK, answer.promise);
  const lifetime = { backgroundTimers: false, maxSweepMs: 60_000 } as const;
  const service = await createService({ ...host, lifetime }, parseSettings(ENV, host));
  try {
    await sendEvent(portable);
    await eventually("the attempt is under way", () => network.open === 1);
    // The receiver answers only when the chores are done, which is all that a sweep waits for elsewhere.
    const { sweep } = service.system;
    service.system.sweep = () => sweep().finally(() => setTimeout(answer.resolve, 0, 200));
    await within("the sweep ends", service.sweep());
    assert.equal(network.open, 0);
  } finally {
    answer.resolve(200);
    await within("the service stops", service.stop());
  }
});

for (const [waiting, settings] of [["parked delivery", { paused: true }], ["retry", {}]]) {
  Deno.test(`host: an instance that lives for one sweep samples a ${waiting} of an earlier instance`, async () => {
    const portable = portableHost(ENV), { network } = portable;
    const host = { ...portable.host, lifetime: { backgroundTimers: false, maxSweepMs: 60_000 } };
    network.at(HOOK, 500);
    const earlier = await createService(host, parseSettings(ENV, host));
    const { id } = await sendEvent(portable, settings)
      .finally(() => within("the delivery waits", earlier.system.idle()))
      .finally(() => within("the earlier instance stops", earlier.stop()));
    const service = await createService(host, parseSettings(ENV, host));
    try {
      await within("the sweep ends", service.sweep());
      const hours = await readHours(service.system.kv, id, Date.now());
      assert.deepEqual(hours.flatMap(({ backlog }) => backlog ?? []).filter((n) => n !== null), [1]);
    } finally {
      await within("the service stops", service.stop());
    }
  });
}

Deno.test("D3: a host that cannot pin a socket starts only when the settings ask for fetch", async () => {
  const host = { ...portableHost(ENV).host, pinnedDialer: null };
  await assert.rejects(createService(host, parseSettings(ENV, host)), /PM_HTTP_TRANSPORT must be fetch/);
  const service = await createService(host, parseSettings({ PM_HTTP_TRANSPORT: "fetch" }, host));
  await within("the service stops", service.stop());
});

Deno.test("host: a store that the host has no driver for is refused, and its URL is not shown", async () => {
  const { host } = portableHost(ENV), url = "postgres://user:hunter2@db.example.com/shop";
  const refusal = (error: Error) =>
    /PM_STORE must be one of: simulated/.test(error.message) && !error.message.includes("hunter2");
  assert.throws(() => parseSettings({ PM_STORE: url }, host), refusal);
  await assert.rejects(createService(host, { ...parseSettings({}, host), store: url }), refusal);
});

Deno.test("host: as a process the service registers its cron at once, and a signal stops it with code 0", async () => {
  const { host, given, exitCode } = portableHost(ENV);
  runService(host);
  // Deno Deploy reads the schedule from the top level of the entry point, before anything is awaited.
  const registered = given.crons.map(({ name, schedule }) => [name, schedule]);
  const signal = await eventually("it listens for signals", () => given.signal);
  try {
    assert.deepEqual(registered, [["sweep", "* * * * *"]]);
    await within("the sweep ends", given.crons[0]!.run());
  } finally {
    signal();
    assert.equal(await within("the process ends", exitCode), 0);
  }
  assert.match(given.log, /"event":"stopped"/);
});
