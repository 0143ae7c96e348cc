/** `pylota-webhooks doctor --api` against the service in workerd, with Cloudflare's limits imitated. */
import assert from "node:assert/strict";
import { examineOverApi } from "../../../cli/doctor/over_api.ts";
import { MAX_STORAGE_BYTES } from "../../../runtimes/workers/platform.ts";
import { linesOf } from "../../actors/doctor/support.ts";
import { type Env, FIRST_KEY, makePlace } from "../../e2e/process/support/process.ts";
import { eventually } from "../../support/within.ts";
import { onWorkers, platform, spawnOnWorkers, startOnWorkers } from "./support/service.ts";
import { lineWith } from "../../support/command_line.ts";

async function examine({ PM_PORT }: Env, ...skip: string[]): Promise<string> {
  const env = { PYLOTA_URL: `http://127.0.0.1:${PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  return linesOf(await examineOverApi(lineWith(env), new Set(skip)));
}

Deno.test("doctor on Workers: senders keep requests independent; their failure and a full object are found", async () => {
  await using workers = await onWorkers({ PM_HASH_KEY: btoa("h".repeat(32)) });
  const { env } = workers, lines = await examine(env);
  assert.match(lines, /^ok concurrency: \d+ quick requests? ended while 12 others hung/m);
  assert.match(lines, /^ok room: /m);
  assert.doesNotMatch(lines, /^failed/m);
  const { queued, constructed, deepestHop } = await platform(env);
  assert.deepEqual([queued, constructed.Sender], [0, 2]);
  assert.ok(deepestHop <= 3, `${deepestHop} hops, where Worker, engine and sender are three`);
  const forged = `/doctor/receiver/quick.${Date.now()}.${"0".repeat(16)}.${"0".repeat(32)}`;
  assert.equal((await workers.call("POST", forged)).status, 400);

  await platform(env, { sendersThrow: true, extraBytes: 0.8 * MAX_STORAGE_BYTES });
  assert.match(await examine(env), /^failed concurrency: 8 of the probe's requests could not be sent/m);
  await eventually(
    "the engine has seen its size",
    async () => /^warning room: .* Shorten retention/m.test(await examine(env, "concurrency")),
  );
});

Deno.test("doctor on Workers: the concurrency check fails when all objects share six connections", async () => {
  await using place = await makePlace();
  await using _ = await startOnWorkers(
    place.env,
    "tests/runtimes/workers/support/shared_connections_worker.ts",
  );
  assert.match(
    await examine(place.env),
    /^failed concurrency: only 6 of 12 hanging requests were open at once/m,
  );
  assert.ok((await platform(place.env)).deepestHop <= 3, "also with a generated hash key");
});

Deno.test("doctor on Workers: an engine that refuses its settings says why", async () => {
  await using place = await makePlace({ PM_ALLOWED_NETWORKS: "10.0.0.0/8" });
  await using _ = spawnOnWorkers(place.env);
  const lines = await eventually("workerd listens", async () => {
    const lines = await examine(place.env);
    return !lines.includes("Cannot reach") && lines;
  });
  assert.match(lines, /^failed service: Cannot start: .*\n +PM_ALLOWED_NETWORKS must not be set/);
});
