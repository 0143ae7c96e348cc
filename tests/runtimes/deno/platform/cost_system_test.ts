/**
 * What the service asks of a store that is far away and bills by the read. An append waits for few calls one
 * after another. An application that nobody uses reads little.
 */
import assert from "node:assert/strict";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { repairKeys } from "../../../../lib/store/rows/repair.ts";
import type { RetentionRow } from "../../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { IDLE_MS } from "../../../support/platform/platform.ts";
import { eventually } from "../../../support/within.ts";
import { deploy } from "./deployed.ts";
import { checkEvents, eventOf, startWorld } from "./world.ts";
import type { Call } from "../../../support/kv_connect/ledger.ts";
import type { KvConnect } from "../../../support/kv_connect/server.ts";
import { startServer } from "../../../../main.ts";
import { parseConfig } from "../../../../runtimes/deno/config.ts";
import { noNames } from "../../../support/no_names.ts";

const MAX_IDLE_READ_UNITS = 12;

/** The round trips of an append, each with the calls that go side by side. A call is named by one of its keys. */
const ROUND_TRIPS = {
  first: [["read key"], ["read seq", "read tenant"], [
    "read event_type",
    "read event_type",
    "read event_type",
    "read tenant",
  ], ["set ev"]],
  next: [["read seq"], ["set ev"]],
};

/**
 * Runs `work` while the store answers the given round trips alone, each once all of its calls have come. So `work`
 * never ends if it needs another round trip, or makes the calls of one after each other. Other calls wait for its end.
 */
async function inRoundTrips(store: KvConnect, trips: string[][], work: () => Promise<unknown>) {
  const held = new Map<Call, () => void>();
  store.gate = (call) =>
    // A sign of life or a claim must not take the room of the append's commit.
    call.call === "write" && !call.keys.includes("set ev") &&
      call.keys.some((key) => / (heartbeat|job)$/.test(key))
      ? Promise.resolve()
      : new Promise((resolve) => held.set(call, resolve));
  const release = (calls: Call[]) => calls.forEach((call) => (held.get(call)!(), held.delete(call)));
  const named = (name: string) => [...held.keys()].filter(({ keys }) => keys.includes(name));
  const working = work();
  working.catch(() => {}); // it is awaited below
  try {
    for (const [i, names] of trips.entries()) {
      await eventually(
        `round trip ${i + 1}: ${names}`,
        () => names.every((name) => named(name).length >= names.filter((other) => other === name).length),
      );
      for (const name of names) release(named(name));
    }
    await working;
  } finally {
    store.gate = null;
    release([...held.keys()]);
  }
}

Deno.test("an append waits for 4 round trips to the store, and for 2 once the process is warm", async () => {
  await using world = await startWorld();
  await world.service.end("SIGTERM");
  // Its clock stands still, so that no cache expires between the two appends.
  const now = Date.now(), host = { resolver: noNames, now: () => now };
  const cold = await startServer(parseConfig(world.env), { host, write() {} });
  await using _stop = { [Symbol.asyncDispose]: () => cold.stop() };
  for (const [what, trips] of Object.entries(ROUND_TRIPS)) {
    await inRoundTrips(world.store, trips, () => eventOf(world.append(what)));
  }
});

Deno.test(`an idle application that only the cron wakes reads ${MAX_IDLE_READ_UNITS} units a minute at most`, async () => {
  await using receiver = startReceiver();
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  const { platform, store, tenant } = app;
  await checkEvents(tenant, new Map([["1", await eventOf(tenant.append("1"))]]));
  const minute = async () => {
    await eventually("nothing runs", () => platform.instances.every(({ process }) => process.ended));
    store.reset();
    assert.equal(await platform.cron(), true);
    await eventually("it is ended", () => platform.instances.every(({ process }) => process.ended));
  };
  // The hourly pass over what is old is no part of a minute. On a new store it is due at once.
  using kv = await Deno.openKv(store.url);
  const pass: RetentionRow = { phase: "tenants", after: null, due: Date.now() + HOUR_MS };
  await kv.set(storeKeys.retention(), pass);
  await kv.set(repairKeys.progress(), { cursor: "", due: pass.due, lines_due: pass.due });
  await minute(); // may find something left to do
  platform.idleMs = IDLE_MS;
  await minute();
  const { families } = store.ledger, { readUnits } = store.ledger.total();
  // Old rows, dropped deliveries, open incidents, delays and stalled lines are looked for every ten minutes by the clock.
  const tenth = ["place", "delayed", ...families.retention ? ["retention", "repair", "incident"] : []]
    .reduce((sum, family) => sum + (families[family]?.readUnits ?? 0), 0);
  // An instance writes its heartbeat at start and deletes it at the end. On a busy machine it lives to write more.
  const laterBeats = Math.max(0, families.instance.writes - 2);
  assert.ok(
    readUnits - tenth - laterBeats <= MAX_IDLE_READ_UNITS,
    `${readUnits}: ${JSON.stringify(families)}`,
  );
});
