/** `pylota-webhooks doctor --api` against a service that is a process, with real sockets. */
import assert from "node:assert/strict";
import { json, pmail } from "../support.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { linesOf } from "../../actors/doctor/support.ts";

Deno.test("doctor --api: the service checks itself; without the flag PYLOTA_URL changes only a hint", async () => {
  await using place = await makePlace();
  const own = `127.0.0.1:${place.env.PM_PORT}`, env = { PYLOTA_URL: `http://${own}`, PYLOTA_KEY: FIRST_KEY };
  const offline = await json({ ...env, ...place.env }, ["doctor"], 1);
  assert.match(
    linesOf(offline.findings),
    /^failed store: .* is not there .* run: pylota-webhooks doctor --api$/m,
  );

  await using _ = await startService({ ...place.env, PM_ALLOWED_TARGETS: own });
  const { code, stdout } = await pmail(env, "doctor", "--api");
  assert.equal(code, 0, stdout);
  assert.match(stdout, /^. disk: /m);
  assert.match(stdout, /^✓ concurrency: \d+ quick requests? ended while 12 others hung.*\n\n0 failed, /m);
});
