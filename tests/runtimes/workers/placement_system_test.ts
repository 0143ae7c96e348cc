/** Location and jurisdiction, over several deployments of one Worker. workerd has neither, so they are imitated. */
import assert from "node:assert/strict";
import { WORKERS_MAIN } from "../../../tools/workers/bundle_worker.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { platform, refusalOnWorkers, spawnOnWorkers, startOnWorkers } from "./support/service.ts";

Deno.test("workers: engine and senders are placed as set, and no other jurisdiction gets an empty store", async () => {
  let status = 500;
  await using receiver = startReceiver(() => status);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.01" });
  const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY), endpoints = 7;
  assert.match(
    await refusalOnWorkers({ ...env, PM_WORKERS_JURISDICTON: "eu" }),
    /did you mean PM_WORKERS_JURISDICTION/,
  );

  await using first = await startOnWorkers({
    ...env,
    PM_WORKERS_JURISDICTION: '"eu"\r',
    PM_WORKERS_LOCATION: "weur",
  });
  const tenant = await makeTenant(call, "acme");
  for (let i = 0; i < endpoints; i++) await makeEndpoint(call, tenant, receiver.url(`/${i}`));
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await eventually("a sender is called", async () => (await platform(env)).requests.Sender > 0);
  assert.deepEqual((await platform(env, { cron: true })).placed, {
    "ENGINE eu/engine": "weur",
    "ENGINE engine": "weur",
    "SENDER eu/0": "weur",
  });
  await first.end("SIGKILL");

  for (const PM_WORKERS_JURISDICTION of ["", "us"]) {
    assert.match(
      await refusalOnWorkers({ ...env, PM_WORKERS_JURISDICTION }),
      /Set PM_WORKERS_JURISDICTION=eu\./,
    );
  }
  status = 204;
  await using _ = await startOnWorkers({ ...env, PM_WORKERS_JURISDICTION: "eu" });
  await eventually(
    "the pending deliveries arrive",
    () => new Set(receiver.accepted().map(({ path }) => path)).size === endpoints,
  );
  assert.ok(!("ENGINE engine" in (await platform(env)).placed), "an existing store asks no other object");
});

Deno.test("workers: an unknown location or jurisdiction is refused before any object is created", async () => {
  for (const name of ["PM_WORKERS_LOCATION", "PM_WORKERS_JURISDICTION"]) {
    await using place = await makePlace({ [name]: "europe" });
    await using workerd = spawnOnWorkers(place.env);
    await workerd.says(/Listening on/);
    const { error } = await expecting(503, makeApi(place.env.PM_PORT!, null)("GET", "/health"));
    assert.match(error.message, new RegExp(`${name} must be one of: `));
    assert.deepEqual((await platform(place.env)).placed, {});
  }
});

Deno.test("workers: a platform without jurisdictions refuses the setting by name", async () => {
  await using place = await makePlace({ PM_WORKERS_JURISDICTION: "eu" });
  assert.match(
    await refusalOnWorkers(place.env, WORKERS_MAIN),
    /platform refuses PM_WORKERS_JURISDICTION=eu/,
  );
});
