/** A whole service on a manual clock, with a store read that never returns or commits that fail. */
import assert from "node:assert/strict";
import { checkBackground } from "../../actors/doctor/background.ts";
import { SKIPPABLE } from "../../actors/doctor/finding.ts";
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { parseSettings } from "../../lib/settings/config.ts";
import { StoreError } from "../../lib/store/faults/store_fault.ts";
import { mailKeys } from "../../lib/store/rows/mail.ts";
import { createService } from "../../service/create_service.ts";
import { linesOf } from "../actors/doctor/support.ts";
import { ManualTime } from "../support/manual_time.ts";
import { watch } from "../support/watched_kv.ts";
import { eventually, rest, within } from "../support/within.ts";
import { portableHost } from "./portable_host.ts";

const KEY = mintKey("test", realRandom).text;
const ENV = { PM_FIRST_KEY: KEY, PM_UNKNOWN_TYPES: "register" };

async function start() {
  const time = new ManualTime(), now = () => time.now, kv = watch(await Deno.openKv(":memory:"));
  const { host, given } = portableHost(ENV), lines: string[] = [];
  const drivers = [{ ...host.storage.drivers[0]!, open: async () => ({ kv, checks: 100 }) }];
  Object.assign(host, {
    now,
    clock: now,
    timers: time.group().timers,
    stdout: null,
    storage: { drivers, files: null },
  });
  const service = await createService(host, parseSettings(ENV, host), { write: (line) => lines.push(line) });
  const hang = Promise.withResolvers<void>();
  let hanging = 0;
  return {
    service,
    kv,
    lines,
    hangAt(part: unknown) {
      kv.beforeRead = (key) => key.includes(part as string) ? (hanging++, hang.promise) : undefined;
      return eventually("a read hangs", () => hanging > 0);
    },
    release() {
      kv.beforeRead = null;
      hanging = 0;
      hang.resolve();
      return within("the system is idle", service.system.idle());
    },
    async pass(seconds: number) {
      await rest(() => kv.busy > hanging);
      time.jump(time.now + seconds * 1_000);
      await rest(() => kv.busy > hanging);
    },
    async call(path: string, body?: unknown) {
      const headers = { authorization: `Bearer ${KEY}`, "content-type": "application/json" };
      const init = { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) };
      const request = new Request(`http://service.invalid${path}`, init);
      const response = await within(
        path,
        given.server!.answer(request, { address: "192.0.2.1", secure: false }),
      );
      return `${response.status} ${await response.text()}`;
    },
    offlineDoctor: async () => linesOf(checkBackground(await liveHeartbeats(kv, now))),
    [Symbol.asyncDispose]: () => (hang.resolve(), within("the service stops", service.stop())),
  };
}

Deno.test("V1: a stuck task shows in /health, both doctors, a metric and the log, and blocks no sweep", async () => {
  await using s = await start();
  const hangs = s.hangAt(mailKeys.notifyDues()[0]);
  for (let minute = 0; minute < 3; minute++) {
    const sweep = s.service.sweep();
    await hangs;
    await s.pass(60);
    await within("the cron's run ends", sweep);
  }
  const finding = /failed background tasks: "notifications" has made no progress for 180 s/;
  assert.match(
    await s.call("/health"),
    /^200 .*for 180 s.*"stuck_tasks":\[{"task":"notifications","ms":180000}\]/,
  );
  assert.match(await s.offlineDoctor(), finding);
  assert.match(linesOf(await s.service.services.doctor.examine(new Set(SKIPPABLE))), finding);
  assert.match(s.lines.join("\n"), /"task_stuck","stage":"notifications"/);
  const metrics = await s.call("/metrics");
  assert.deepEqual(metrics.match(/^background_task_stuck.* 1$/gm), [
    'background_task_stuck{task="notifications"} 1',
  ]);
  assert.match(metrics, /^background_task_progress_age_ms{task="retention"} 60000$/m);
  assert.match(await s.call("/ready"), /^200/, "the instance can still accept events");

  await s.release();
  await s.pass(2);
  assert.doesNotMatch(await s.call("/health"), /stuck|progress/);
  assert.match(await s.offlineDoctor(), /^ok background tasks/);
  assert.doesNotMatch(await s.call("/metrics"), /^background_task_stuck.* 1$/m);
});

Deno.test("V1: an instance whose ingestion hangs is not ready, although its store accepts the heartbeat", async () => {
  await using s = await start();
  const send = (owner: string) =>
    s.call("/v1/events", { tenant: "acme", owner, type: "order.paid", data: {} });
  assert.match(await send("first"), /^201/);
  const hangs = s.hangAt("second"), sent = send("second");
  await hangs;
  await s.pass(58);
  assert.match(await s.call("/ready"), /^200/);
  await s.pass(2);
  assert.match(await s.call("/ready"), /^503 .*now: Ingestion is stuck: .* for 60 s/);
  await s.release();
  assert.match(await sent, /^201/);
  await s.pass(2);
  assert.match(await s.call("/ready"), /^200/);
});

const EVENT = { tenant: "acme", owner: "order-1", type: "order.paid", data: {} };

for (const fault of ["full", "refused"] as const) {
  Deno.test(`V1: a store that takes only heartbeats (${fault}) is unready until a probe commits`, async () => {
    await using s = await start();
    assert.match(await s.call("/v1/events", EVENT), /^201/);
    s.kv.beforeCommit = (keys) => keys.length > 1 ? Promise.reject(new StoreError(fault)) : undefined;
    assert.match(await s.call("/v1/events", EVENT), /^503/);
    for (let probe = 0; probe < 3; probe++) {
      await s.pass(3);
      assert.match(await s.call("/ready"), /^503 .*Events cannot be committed/);
    }
    assert.ok((await s.call("/metrics")).includes(`store_unavailable{cause="${fault}"} 1`));
    s.kv.beforeCommit = null;
    await s.pass(3);
    assert.match(await s.call("/ready"), /^200/);
    assert.deepEqual(await Array.fromAsync(s.kv.list({ prefix: ["probe"] })), []);
  });
}

Deno.test("ready: commits that fail for one owner's rows cause one probe, and the instance stays ready", async () => {
  await using s = await start();
  let probeCommits = 0;
  s.kv.beforeCommit = (keys) => {
    if (keys[0]?.[0] === "probe") probeCommits++;
    if (keys.flat().includes(EVENT.owner)) throw new StoreError("refused");
  };
  for (let event = 0; event < 3; event++) {
    assert.match(await s.call("/v1/events", EVENT), /^503/);
    assert.match(await s.call("/ready"), /^200/);
    await s.pass(3);
  }
  assert.equal(probeCommits, 2, "one writes, and one deletes");
});

Deno.test("metrics: a key works through hours without the store, for as long as it stays in use", async () => {
  await using s = await start();
  assert.match(await s.call("/metrics"), /^200/);
  s.kv.beforeRead = () => Promise.reject(new StoreError("refused"));
  for (let scrape = 0; scrape < 12; scrape++) {
    await s.pass(600);
    assert.match(await s.call("/metrics"), /^200/);
  }
  assert.match(await s.call("/v1/tenants"), /^503/);
  await s.pass(3_600);
  assert.match(await s.call("/metrics"), /^503/);
  s.kv.beforeRead = null;
});
