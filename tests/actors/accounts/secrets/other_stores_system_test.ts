/** The check of the secrets on stores that are not files. */
import assert from "node:assert/strict";
import { expecting } from "../../../e2e/process/support/api.ts";
import { type Env, makePlace, platformKey, run } from "../../../e2e/process/support/process.ts";
import { makeRemotePlace, SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { onWorkers } from "../../../runtimes/workers/support/service.ts";

/** The store's URL and token are passed as files. */
async function checkTrial(store: Env): Promise<void> {
  await using place = await makePlace();
  const env: Env = { PM_PORT: "0" };
  for (const [name, value] of Object.entries(store)) {
    await Deno.writeTextFile(env[`${name}_FILE`] = `${place.folder}/${name}`, `${value}\n`);
  }
  await platformKey(env);
  const { code, stderr } = await run("start", { ...env, ...SECRETS }, []);
  assert.equal(code, 1);
  assert.match(stderr, /The store itself has the right values.*pylota-webhooks secrets export/);
  const exported = JSON.parse((await run("pylota-webhooks", env, ["secrets", "export", "--json"])).stdout);
  assert.match(await platformKey({ ...env, ...exported, PM_ENV: "production" }), /^pmk_live_/);
}

Deno.test("secrets: a trial on PostgreSQL refuses others, and exports its own", {
  ignore: whyNoPostgres !== null,
}, async () => await checkTrial({ PM_STORE: (await sharedPostgres()).url() }));

Deno.test("secrets: a trial on a KV URL refuses others, and exports its own", async () => {
  await using remote = makeRemotePlace();
  await checkTrial({ PM_STORE: remote.store.url, DENO_KV_ACCESS_TOKEN: remote.env.DENO_KV_ACCESS_TOKEN! });
});

Deno.test("secrets: a Worker with others is not ready, and logs why", async () => {
  await using worker = await onWorkers();
  await expecting(200, worker.call("GET", "/v1/tenants"));
  Object.assign(worker.env, SECRETS);
  await worker.restart();
  await expecting(503, worker.call("GET", "/ready"));
  await worker.workerd.says(/PM_KEY_PEPPER and PM_HASH_KEY are not what the store was written with/);
});
