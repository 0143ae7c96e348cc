/**
 * Outside production, a store that is not a file keeps the secrets itself: services that come and go, and
 * `pylota-webhooks` on another machine, know the same keys and open the same endpoints. Here a file stands for the
 * platform's store; Deno opens it where the application names none.
 */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { json } from "../../cli/support.ts";
import { expecting, makeApi, makeEndpoint } from "./support/api.ts";
import { type Env, makePlace, type Place, platformKey, run, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

const onPlatform = ({ folder, env }: Place): Env => ({
  ...env,
  PM_STORE: "platform",
  DENO_KV_DEFAULT_PATH: `${folder}/platform.db`,
});

Deno.test("store secrets: a key and an endpoint's secret outlive the process that made them", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const env = onPlatform(place), call = makeApi(env.PM_PORT!, await platformKey(env));
  let hook = "";
  {
    await using service = await startService(env);
    const { id, secret } = await makeEndpoint(call, null, receiver.url("/in"));
    receiver.secrets.set("/in", secret);
    hook = id;
    await service.says(/"secrets_in_store"/);
    assert.equal(service.output.match(/"secrets_in_store"/g)?.length, 1, service.output);
  }
  await using _next = await startService(env);
  assert.equal((await expecting(200, call("POST", `/v1/webhooks/${hook}/test`))).status, "succeeded");
  assert.deepEqual(
    receiver.arrivals.map(({ error }) => error),
    [null],
    "signed with the secret it was given",
  );
  const { body } = await call("GET", "/health");
  assert.match(body.notes.join(), /The secrets live in the store/);
  assert.equal((await json(env, ["doctor", "--skip", "dns"])).failed, 0);
});

Deno.test("store secrets: pylota-webhooks without the secrets of a production store makes no key that its service does not know", async () => {
  await using place = await makePlace();
  const env = onPlatform(place), secret = () => Buffer.from(realRandom.bytes(32)).toString("base64");
  const secrets = { PM_MASTER_KEY: secret(), PM_KEY_PEPPER: secret(), PM_HASH_KEY: secret() };
  await platformKey({ ...env, ...secrets, PM_ENV: "production" });
  const { code, stderr } = await run("pylota-webhooks", env, ["keys", "create", "--level", "platform"]);
  assert.equal(code, 1);
  assert.match(
    stderr,
    /^Store: platform\npylota-webhooks: Cannot use the development secrets in the store platform: there are none/,
  );
  const { findings } = await json(env, ["doctor", "--skip", "dns"], 1);
  assert.match(findings.at(-1).found, /there are none, and the store is in use/);
});
