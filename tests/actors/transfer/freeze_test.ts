/** A frozen service stands still on every instance until it is thawed, and only the transfer key can do either. */
import assert from "node:assert/strict";
import { realTimers, type TimerId } from "../../../lib/runtime/ports.ts";
import { parseSettings } from "../../../lib/settings/config.ts";
import { Schema } from "../../../lib/store/versions/schema.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { VERSIONS } from "../../../migrations/versions.ts";
import { PROMOTION_ROUTES } from "../../../routes/transfer/promotion.ts";
import { TRANSFER_ROUTES } from "../../../routes/transfer/rows.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { openStore } from "../../support/deno_store.ts";
import { createService } from "../../../service/create_service.ts";
import {
  expecting,
  listAll,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../e2e/process/support/api.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually, within } from "../../support/within.ts";
import { contentsOf, makeJobsDue } from "./rows.ts";
import { World } from "./support.ts";

Deno.test("freeze: every instance stands still, also after a restart, and delivers again when thawed", async () => {
  const answer = Promise.withResolvers<number>();
  let attempts = 0;
  await using receiver = startReceiver(() => attempts++ === 0 ? answer.promise : 204);
  await using world = new World();
  const more = { PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1h" };
  const one = await world.start("a", more), other = await world.start("a", more);
  const tenant = await makeTenant(other.api, "acme"), events = `/v1/tenants/${tenant}/owners/o/events`;
  const event = { type: TYPE, data: { n: "1" } };
  try {
    await makeEndpoint(other.api, tenant, receiver.url("/in"));
    await expecting(201, other.api("POST", events, event));
    await eventually("an attempt is under way", () => attempts === 1);
    await expecting(200, one.transfer("POST", "/v1/store/freeze"));
    await eventually("the other notices", async () => (await other.api("GET", "/v1/tenants")).status === 503);
    assert.ok((await expecting(200, one.transfer("GET", "/v1/store"))).active_instances > 0, "it drains");
  } finally {
    answer.resolve(503);
  }
  await eventually(
    "both stand still",
    async () => (await other.transfer("GET", "/v1/store")).body.active_instances === 0,
  );
  assert.equal(await makeJobsDue(one.file, 1), 1, "the attempt under way was recorded");
  const frozen = await contentsOf(one.file);
  await one.restart();
  for (const { api, service } of [one, other]) {
    const { status, headers, body } = await api("POST", "/v1/events", { ...event, tenant });
    assert.deepEqual([status, headers.get("retry-after")], [503, "5"]);
    assert.match(
      `${body.error.message} ${body.error.fix}`,
      /the store is frozen.*pylota-webhooks store thaw/,
    );
    assert.match((await expecting(200, api("GET", "/health"))).notes[0], /frozen/);
    await expecting(200, api("GET", "/ready"));
    await service.sweep();
    assert.deepEqual([await service.nextDueAt(), service.busy()], [Infinity, false]);
  }
  assert.deepEqual([await contentsOf(one.file), attempts], [frozen, 1]);

  assert.equal((await world.store("thaw", ["--store", one.url])).result.was, "frozen");
  await expecting(200, one.api("GET", "/v1/tenants"));
  await eventually("the other runs", async () => (await other.api("GET", "/v1/tenants")).status === 200);
  await eventually("the retry arrives", () => receiver.accepted().length === 1);
  const actions = (await listAll(one.api, "/v1/audit-events")).map(({ action }) => action);
  assert.deepEqual(actions.filter((action) => /^store\./.test(action)), [
    "store.thawed",
    "store.frozen_for_export",
  ]);
});

Deno.test("freeze: a stop in standby, or while the mode changes, leaves no timer", async () => {
  await using world = new World();
  const pending = new Set<TimerId>();
  const timers = {
    ...realTimers,
    after(ms: number, run: () => void): TimerId {
      const id = realTimers.after(ms, () => (pending.delete(id), run()));
      return pending.add(id), id;
    },
    cancel: (id: TimerId) => (pending.delete(id), realTimers.cancel(id)),
  };
  const serve = async () => ({ port: 1, close: async () => {}, end() {} });
  const host = { ...denoHost(), timers, serve, threads: null, stdout: null };
  const config = parseSettings({ ...world.env, PM_STORE: world.path("a") }, host);
  const headers = { authorization: `Bearer ${world.env.PM_TRANSFER_KEY}` };
  const table = [["freeze", "stopped"], [null, "standby"], ["thaw", "started"], [
    "freeze",
    "started",
  ]] as const;
  for (const [step, event] of table) {
    let onLine = (_line: string): void => {};
    const service = await createService(host, config, { write: (line) => onLine(line) });
    const stopped = Promise.withResolvers<void>();
    if (step === null) stopped.resolve(service.stop());
    else {
      onLine = (line) => void (line.includes(`"event":"${event}"`) && stopped.resolve(service.stop()));
      const request = new Request(`http://a.invalid/v1/store/${step}`, { method: "POST", headers });
      assert.equal((await within("the response", service.fetch(request))).status, 200);
    }
    await within("it stops", stopped.promise);
    assert.equal(pending.size, 0, `${step}, stopped at ${event}`);
  }
});

Deno.test("U1: a frozen store has a version that no release knows, and raising the version does not thaw it", async () => {
  await using world = new World();
  const file = await world.filledFile("a"), { kv } = await openStore(file);
  try {
    const deps = { kv, now: Date.now, release: "9.0.0", versions: VERSIONS, jobShards: 1 };
    const schema = await Schema.open(deps);
    assert.equal((await world.store("freeze", ["--store", file], {})).error, undefined);
    await schema.refresh();
    await schema.raise();
    assert.deepEqual([schema.version, schema.jobShards], [10, 3]);
    assert.ok((await kv.get(storeKeys.schema())).value!.version > 1_000);
    await assert.rejects(Schema.open(deps), /it is frozen for a copy.*pylota-webhooks store thaw/);
    assert.equal((await world.store("thaw", ["--store", file], {})).result.state, "running");
    assert.deepEqual((await kv.get(storeKeys.schema())).value, { version: 10, job_shards: 3 });
  } finally {
    kv.close();
  }
});

Deno.test("store:transfer: no API key has it or can grant it, and the transfer key has nothing else", async () => {
  await using world = new World();
  const a = await world.start("a"), unset = await world.start("b", { PM_TRANSFER_KEY: "" });
  for (const { method, path } of [...TRANSFER_ROUTES, ...PROMOTION_ROUTES]) {
    const refusals = [a.api, unset.transfer].map((call) => expecting(403, call(method, path)));
    for (const { error } of await Promise.all(refusals)) {
      assert.equal(error.details.required, "store:transfer");
    }
    await expecting(401, makeApi(unset.port, null)(method, path));
  }
  const wanted = { name: "more", level: "platform", permissions: ["store:transfer"] };
  await expecting(400, a.api("POST", "/v1/keys", wanted));
  await expecting(401, a.transfer("GET", "/v1/tenants"));
  assert.equal((await expecting(200, a.transfer("GET", "/v1/store"))).state, "running");
  await expecting(409, a.transfer("POST", "/v1/store/export", { transfer_id: "none" }));
  const guesses = await Promise.all(Array.from({ length: 200 }, () => a.api("GET", "/v1/store")));
  assert.ok(guesses.some(({ status }) => status === 429), "guesses are limited");

  const host = denoHost(),
    refused = (key: string) => () => parseSettings({ ...world.env, PM_TRANSFER_KEY: key }, host);
  assert.throws(refused("short"), /PM_TRANSFER_KEY must be 32 to 256/);
  assert.throws(refused(`pmk_test_${"a".repeat(69)}`), /not an API key/);
  assert.throws(refused(world.env.PM_MASTER_KEY!), /PM_TRANSFER_KEY must not be the same as PM_MASTER_KEY/);
});
