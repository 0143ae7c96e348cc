/** `v2a` and endpoint verification through `pmail webhooks` and `pmail listen`. */
import assert from "node:assert/strict";
import { json, pmail } from "../pmail/support.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../process/support/process.ts";
import { freePort } from "../support/free_port.ts";
import { eventually } from "../support/within.ts";

Deno.test("commands: pmail listen passes verification and checks v2a with a public key", async () => {
  const port = String(freePort()), url = `http://127.0.0.1:${port}/`;
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `127.0.0.1:${port}` });
  await using _service = await startService(place.env);
  const env = { ...place.env, PM_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PM_API_KEY: FIRST_KEY };
  const { id, public_key } = await json(env, [
    "webhooks",
    "create",
    "--url",
    url,
    "--v1a",
    "--require-verification",
    "on",
  ]);
  const failed = await pmail(env, "webhooks", "verify", id);
  assert.equal(failed.code, 1);
  assert.match(failed.stdout, /^failed: connect\n.*refused/);
  const { stdout } = await pmail(env, "webhooks", "update", id, "--v2a", "--delivery-control", "on");
  assert.match(
    stdout,
    /state +unverified\n.*signatures +v1, v1a, v2a\n.*last challenge .*delivery control +on/s,
  );

  await using listener = spawn("pmail", {}, [
    "listen",
    "--secret",
    public_key,
    "--endpoint-id",
    id,
    "--port",
    port,
  ]);
  await eventually("it listens", () => listener.output.includes("listening"));
  assert.equal((await json(env, ["webhooks", "verify", id])).passed, true);
  assert.deepEqual((await json(env, ["webhooks", "update", id, "--no-v1a"])).signature_versions, [
    "v1",
    "v2a",
  ]);
  assert.equal((await json(env, ["webhooks", "test", id])).status, "succeeded");
});
