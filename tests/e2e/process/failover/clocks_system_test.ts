/** Two machines of a service whose clocks differ. */
import assert from "node:assert/strict";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { eventually, pause } from "../../../support/within.ts";
import { makeApi, makeEndpoint, makeTenant, TYPE } from "../support/api.ts";
import { FIRST_KEY, spawnDeno, startService, statusOf, wordsOf } from "../support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { startReceiver } from "../support/receiver.ts";
import { SECRETS } from "../support/remote_place.ts";

/** Runs before the service. */
const AHEAD = `data:text/javascript,const { now } = Date; Date.now = () => now() + 20_000;`;
const EVENTS = 5;
/** Longer than the other instance needs to look for signs of life. */
const SLOW_MS = 4_000;

Deno.test(
  "store in PostgreSQL: an instance whose clock is 20 s ahead takes no work from another that lives",
  { ignore: whyNoPostgres !== null },
  async () => {
    await using server = await PgServer.start();
    await using receiver = startReceiver(async () => (await pause(SLOW_MS), 204));
    const env = { ...SECRETS, PM_STORE: server.url(), PM_LOG: "warn", PM_ALLOWED_TARGETS: receiver.target };
    const right = { ...env, PM_PORT: String(freePort()) }, wrong = { ...env, PM_PORT: String(freePort()) };
    const call = makeApi(right.PM_PORT, FIRST_KEY);
    const [run, ...rest] = wordsOf("start");
    await using _wrong = spawnDeno([run!, "--preload", AHEAD, ...rest], wrong);
    await using _right = await startService(right);
    await eventually(
      "the other is ready",
      async () => await statusOf(`http://127.0.0.1:${wrong.PM_PORT}/ready`) === 200,
    );
    const tenant = await makeTenant(call, "producer");
    await makeEndpoint(call, tenant, receiver.url("/"));
    for (let n = 0; n < EVENTS; n++) {
      await call("POST", `/v1/tenants/${tenant}/owners/order-1/events`, { type: TYPE, data: { n: `${n}` } });
    }
    await eventually("all come", () => receiver.arrivals.length >= EVENTS);
    await pause(SLOW_MS); // what was taken twice comes by now
    assert.equal(receiver.arrivals.length, EVENTS);
  },
);
