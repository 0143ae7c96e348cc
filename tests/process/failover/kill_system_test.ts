/**
 * What was acknowledged is delivered, whatever happens to the process: kill -9 at random moments under load,
 * or a graceful stop under load. `KILLS=25` kills that often.
 *
 * A kill loses the record of attempts that were answered just before it, and these are sent again. So each
 * kill costs a limited number of repeats, which is always checked. Their share of all deliveries depends on
 * the machine and on the time between kills. Its limit of 2 % is checked with `KILLS` alone, on a machine
 * that does nothing else.
 */
import assert from "node:assert/strict";
import { makeApi } from "../support/api.ts";
import { makePlace, platformKey, startService } from "../support/process.ts";
import { eventually, pause } from "../../support/within.ts";
import { checkAll, makeTenants, startPublishers, undelivered } from "../support/publishers.ts";
import { startReceiver } from "../support/receiver.ts";
import { checkAttempts, jobRows } from "../support/store.ts";

interface Load {
  name: string;
  kills: number;
  /** Pause of each of 32 publishers between its events; 0: as fast as they are acknowledged. */
  everyMs: number;
  /** A kill comes so long after the process answers again. */
  afterMs: [from: number, to: number];
  /** Share of deliveries that may come twice. */
  maxShare: number;
}

const LONG = Deno.env.get("KILLS");
const LOADS: Load[] = [
  { name: "at full speed", kills: 3, everyMs: 0, afterMs: [100, 900], maxShare: 1 },
  {
    name: "at some 250 events a second",
    kills: Number(LONG ?? 3),
    everyMs: 100,
    afterMs: [1_000, 3_000],
    maxShare: LONG === undefined ? 1 : 0.02,
  },
];
/** Attempts that may be answered and not yet recorded: `PM_MAX_IN_FLIGHT`, and two flushes of the recorder. */
const MAX_REPEATS_A_KILL = 512 + 2 * 250;

/** A receiver that refuses one request in twenty, so that retries lie in the store when the process dies. */
function flakyReceiver() {
  let count = 0;
  return startReceiver(() => ++count % 20 === 0 ? 503 : 204);
}

for (const { name, kills, everyMs, afterMs: [from, to], maxShare } of LOADS) {
  Deno.test(`kill: nothing acknowledged is lost over ${kills} kill -9, 32 publishers ${name}`, async () => {
    await using receiver = flakyReceiver();
    await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
    const call = makeApi(place.env.PM_PORT!, await platformKey(place.env));
    let service = await startService(place.env);
    await using _last = { [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
    const tenants = await makeTenants(call, receiver);
    const publishers = await startPublishers(call, tenants, [place.env.PM_PORT!], 32, everyMs);
    const began = performance.now(), starts: number[] = [];
    for (let kill = 0; kill < kills; kill++) {
      await pause(from + Math.random() * (to - from));
      const before = publishers.acknowledged.length;
      await service.end("SIGKILL");
      const at = performance.now();
      service = await startService(place.env);
      starts.push(Math.round(performance.now() - at));
      await eventually("events are acknowledged again", () => publishers.acknowledged.length > before);
    }
    await publishers.stop();
    const stoppedAt = performance.now();
    await eventually("everything arrives", () => undelivered(publishers, receiver).length === 0)
      .catch(() => {});
    const drained = Math.round(performance.now() - stoppedAt);
    const tally = checkAll(publishers, receiver);
    {
      using kv = await Deno.openKv(place.env.PM_STORE);
      await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
    }
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    const rows = await checkAttempts(place.env.PM_STORE!);
    const acknowledged = publishers.acknowledged.length;
    const duplicates = tally.duplicates / tally.deliveries;
    console.log({
      kills,
      acknowledged,
      per_second: Math.round(acknowledged / (stoppedAt - began) * 1_000),
      ...tally,
      twice: `${(duplicates * 100).toFixed(2)} %`,
      rows,
      ready_ms: Math.max(0, ...starts),
      drained_ms: drained,
    });
    assert.ok(tally.duplicates <= kills * MAX_REPEATS_A_KILL, `${tally.duplicates} came twice`);
    assert.ok(duplicates <= maxShare, `${duplicates * 100} % came twice`);
  });
}

Deno.test("kill: SIGTERM under load ends with 0 within 20 s, and nothing is lost or sent twice", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const call = makeApi(place.env.PM_PORT!, await platformKey(place.env));
  let service = await startService(place.env);
  await using _last = { [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
  const publishers = await startPublishers(call, await makeTenants(call, receiver), [place.env.PM_PORT!]);
  await pause(500 + Math.random() * 500);
  const at = performance.now();
  const { code } = await service.end("SIGTERM");
  const ms = Math.round(performance.now() - at);
  assert.equal(code, 0, service.output);
  assert.ok(ms < 20_000, `${ms} ms`);
  await publishers.stop();
  service = await startService(place.env);
  await eventually("everything arrives", () => undelivered(publishers, receiver).length === 0)
    .catch(() => {});
  const tally = checkAll(publishers, receiver);
  assert.equal(tally.duplicates, 0);
  console.log({ acknowledged: publishers.acknowledged.length, ...tally, stop_ms: ms });
});
