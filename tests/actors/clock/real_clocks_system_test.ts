/** Real programs whose clock libfaketime steps. */
import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { makeApi } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { SECRETS } from "../../e2e/process/support/remote_place.ts";
import { hosted } from "../../support/hosted.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually } from "../../support/within.ts";
import { assertSurvivesAYearAhead, YEAR_MS } from "./support.ts";

const LIBRARY = readdirSync("/usr/lib").map((folder) => `/usr/lib/${folder}/faketime/libfaketimeMT.so.1`)
  .find(existsSync);

function fakeClock() {
  const folder = Deno.makeTempDirSync();
  Deno.chmodSync(folder, 0o755);
  const set = (ms) => {
    Deno.writeTextFileSync(`${folder}/next`, `+${ms / 1_000}\n`, { mode: 0o644 });
    Deno.renameSync(`${folder}/next`, `${folder}/offset`);
  };
  set(0);
  const env = {
    ...{ LD_PRELOAD: LIBRARY, FAKETIME_TIMESTAMP_FILE: `${folder}/offset`, FAKETIME_CACHE_DURATION: "1" },
    ...{ FAKETIME_DONT_FAKE_MONOTONIC: "1", FAKETIME_FORCE_MONOTONIC_FIX: "0", NO_FAKE_STAT: "1" },
  };
  return { set, env, [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }) };
}

Deno.test("K1: PostgreSQL's clock a year ahead deletes nothing, and dates no later event", {
  ignore: whyNoPostgres !== null || !LIBRARY,
}, async () => {
  using clock = fakeClock();
  await using server = await PgServer.start({ env: clock.env });
  await using h = await hosted({ ...SECRETS, PM_STORE: server.url() });
  await assertSurvivesAYearAhead(h, async (ms) => {
    clock.set(ms);
    if (ms === 0) return;
    await eventually("the running service sees the step", () => h.log.join().includes("clock_stepped"));
    // Expired rows are removed at each start.
    await h.stop();
    await h.start();
  });
});

Deno.test(
  "K1: a process that starts a year ahead keeps its idempotency keys, and sweeps after the correction",
  {
    ignore: !LIBRARY,
  },
  async () => {
    using clock = fakeClock();
    await using place = await makePlace({
      ...clock.env,
      PM_UNKNOWN_TYPES: "register",
      PM_REQUESTS_PER_MINUTE: "0",
    });
    const call = makeApi(place.env.PM_PORT, FIRST_KEY);
    const send = async () =>
      (await call("POST", "/v1/events", { tenant: "a", type: "order.paid", data: {} }, {
        "idempotency-key": "k",
      })).body.event.id;
    await using earlier = await startService(place.env);
    const id = await send();
    assert.match(id, /^evt_/);
    await earlier.end("SIGTERM");
    clock.set(YEAR_MS);
    await using service = await startService(place.env);
    assert.equal(await send(), id);
    clock.set(0);
    await service.says(/clock_stepped/);
    const correctedAt = performance.now();
    await eventually("a sweep runs", async () => {
      const sinceMs = performance.now() - correctedAt, { text } = await call("GET", "/metrics");
      return Number(/progress_age_ms{task="sweep"} (\d+)/.exec(text)?.[1]) < sinceMs;
    });
    assert.equal(await send(), id);
  },
);
