import assert from "node:assert/strict";
import { RELEASE } from "../../../lib/release.ts";
import { cachedWorker } from "../../../tools/test/bundle_cache.ts";
import current from "../../../wrangler.json" with { type: "json" };
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { LIMITED_WORKER } from "./support/service.ts";
import { spawnWorkerd } from "./support/workerd.ts";

Deno.test("workers: without the assets binding, the service delivers and says what to add", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_FIRST_KEY: FIRST_KEY });
  const { assets, ...wrangler } = current, { PM_STORE: folder, ...env } = place.env, port = env.PM_PORT!;
  await using workerd = spawnWorkerd({
    script: cachedWorker(LIMITED_WORKER),
    wrangler,
    port,
    folder: folder!,
    env,
  });
  await workerd.says(/Listening on/);
  const call = makeApi(port, FIRST_KEY), tenant = await makeTenant(call, "acme");
  await makeEndpoint(call, tenant, receiver.url("/in"));
  await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await eventually("the delivery arrives", () => receiver.arrivals[0]);
  for (const path of ["/console/sign-in", "/console/assets/console.css", "/openapi.json"]) {
    assert.equal((await call("GET", path)).status, 200, path);
  }

  const advised = (text: string): unknown => JSON.parse(/"assets": (\{.*?\})/.exec(text)![1]!);
  assert.deepEqual(advised((await expecting(200, call("GET", "/health"))).notes.join()), assets);
  for (const path of ["/docs", `/pylota-${RELEASE}.tgz`]) {
    assert.deepEqual(advised((await expecting(503, call("GET", path))).error.fix), assets);
  }
});
