/** A service on a file whose machine's clock steps. */
import assert from "node:assert/strict";
import { rewindRows } from "../../../actors/clock/rewind_rows.ts";
import { retain } from "../../../actors/delivery/retention/retain.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { realIds, realRandom } from "../../../lib/runtime/ports.ts";
import { openStore } from "../../support/deno_store.ts";
import { inFolder } from "../../support/folder.ts";
import { hosted } from "../../support/hosted.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { eventually } from "../../support/within.ts";
import { assertSurvivesAYearAhead, YEAR_MS } from "./support.ts";
import { clockKeys } from "../../../lib/store/rows/clock.ts";

Deno.test("K1: a restart with a clock that is a year ahead loses nothing, and the correction needs none", async () => {
  await using h = await hosted();
  await assertSurvivesAYearAhead(h, async (ms) => {
    if (ms > 0) await h.stop();
    h.errorMs = ms;
    if (ms > 0) await h.start();
  });
  assert.match(h.log.join("\n"), /"clock_stepped","ms":-3153\d{7},"result":"followed"/);
});

Deno.test("K1: an event that is dated before its endpoint arrives, also through an instance that saw no step", async () => {
  await using h = await hosted();
  const endpoint = await h.endpoint("shop"), key = ["endpoint", endpoint];
  await h.stop();
  [h.errorMs, h.env.PM_DELIVERIES] = [-YEAR_MS, "off"];
  await h.start();
  const ids = await h.send("shop"), created_at = h.service.system.now() + 1;
  await h.stop();
  {
    using kv = await Deno.openKv(h.env.PM_STORE);
    await kv.set(key, { ...(await kv.get(key)).value, created_at });
    await kv.delete(clockKeys.clock());
  }
  [h.errorMs, h.env.PM_DELIVERIES] = [0, "on"];
  await h.start();
  await h.arrive(ids);
});

Deno.test("K1: after 40 days off, retention deletes once the horizon has caught up", async () => {
  await using h = await hosted();
  const [id] = await h.send("shop");
  await h.stop();
  h.errorMs = 40 * DAY_MS;
  await h.start();
  for (const [ms, status] of [[20 * MINUTE_MS, 200], [17 * HOUR_MS, 404]]) {
    h.skippedMs += ms;
    await retain(h.service.system);
    assert.equal((await h.call("GET", `/v1/events/${id}`)).status, status);
  }
});

Deno.test("K1: rows from a clock that was ahead get times that hold up nothing, and other rows stay", async () => {
  using kv = await Deno.openKv(":memory:");
  const now = Date.now(), then = now + YEAR_MS, soon = now + 10 * MINUTE_MS;
  const cases = [
    [["session", "ahead"], { created_at: then, expires_at: then + HOUR_MS }, {
      created_at: now,
      expires_at: now + HOUR_MS,
    }],
    [["portal_link", "long"], { created_at: now, expires_at: then }],
    [["tenant_purge", "t"], { due: then }, { due: soon }],
    [["erasing", "t", "e"], then, soon],
    [["alert_queue", "t", "ahead"], [{ created_at: now, due: then }], [{ created_at: now, due: now }]],
    [["alert_queue", "t", "retry"], [{ created_at: now, due: soon }]],
    [["alert_history", "t", "e"], { failing: [1, then] }, { failing: [1, now] }],
    [["catch_up", "e", "run"], { until: then, not_before: then }, { until: now, not_before: now }],
    [["health", "e"], { failing_since: then, last_success_at: 1 }, {
      failing_since: now,
      last_success_at: 1,
    }],
    [["endpoint", "e"], { created_at: 1, tls: { expires_at: then } }],
  ];
  for (const [key, value] of cases) await kv.set(key, value);
  const units = await Array.fromAsync(
    rewindRows({ kv, now: () => now, ids: realIds(), jobs: { shards: 1 } }),
  );
  const written = new Map(
    units.flatMap((unit) => unit?.writes ?? []).map(({ key, value }) => [key.join(), value]),
  );
  for (const [key, , expected] of cases) assert.deepEqual(written.get(key.join()), expected, key.join());
});

Deno.test("K1: a service on Deno removes a file's expired rows itself, by the horizon", () =>
  inFolder(async (folder) => {
    const time = new ManualTime(), { timers } = time.group();
    const ports = {
      timers,
      now: Date.now,
      clock: () => performance.now(),
      ids: realIds(),
      random: realRandom,
    };
    const { kv, takeOverExpiry } = await openStore(`${folder}/pm.db`, ports), start = Date.now();
    using _ = { [Symbol.dispose]: () => kv.close() };
    takeOverExpiry({ now: Date.now, horizon: () => start + 2 * HOUR_MS });
    const operation = kv.atomic().set(["a", "later"], 1, { expireIn: 3 * HOUR_MS }).set(["a", "never"], 1);
    for (let n = 0; n < 250; n++) operation.set(["a", n], 1, { expireIn: HOUR_MS });
    await operation.commit();
    time.jump(time.now + MINUTE_MS);
    const left = () => Array.fromAsync(kv.list({ prefix: ["a"] }), ({ key }) => key[1]);
    await eventually("the expired rows are gone", async () => (await left()).length <= 2);
    assert.deepEqual(await left(), ["later", "never"]);
  }));
