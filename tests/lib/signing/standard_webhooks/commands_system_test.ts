/** `v2a` and endpoint verification through `pylota-webhooks endpoints` and `pylota-webhooks listen`. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { sign } from "../../../../mod.ts";
import { json, pmail } from "../../../cli/support.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { eventually } from "../../../support/within.ts";

const SECRET = `whsec_${btoa("a".repeat(24))}`, OTHER = `whsec_${btoa("b".repeat(24))}`;

/** Sends a signed request to `pylota-webhooks listen` once it listens. */
async function post(
  listener: { output: string },
  secret: string,
  body: string,
  extra: Record<string, string> = {},
): Promise<Response> {
  const url = await eventually("it listens", () => /http:\/\/127\.0\.0\.1:\d+/.exec(listener.output)?.[0]);
  const headers = { ...sign(secret, { id: "evt_1", body }), ...extra };
  const response = await fetch(url, { method: "POST", headers, body, signal: AbortSignal.timeout(30_000) });
  await response.body?.cancel();
  return response;
}

Deno.test("commands: pylota-webhooks listen passes verification and checks v2a with a public key", async () => {
  const port = String(freePort()), url = `http://127.0.0.1:${port}/`;
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `127.0.0.1:${port}` });
  await using _service = await startService(place.env);
  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const { id, public_key } = await json(env, [
    "endpoints",
    "create",
    "--all-tenants",
    "--url",
    url,
    "--v1a",
    "--require-verification",
    "on",
  ]);
  const failed = await pmail(env, "endpoints", "verify", id);
  assert.equal(failed.code, 1);
  assert.match(failed.stdout, /^failed: connect\n.*refused/);
  const { stdout } = await pmail(env, "endpoints", "update", id, "--v2a", "--delivery-control", "on");
  assert.match(
    stdout,
    /state +unverified\n.*signatures +v1, v1a, v2a\n.*last challenge .*delivery control +on/s,
  );

  await using listener = spawn("pylota-webhooks", {}, [
    "listen",
    "--secret",
    public_key,
    "--endpoint-id",
    id,
    "--port",
    port,
  ]);
  await eventually("it listens", () => listener.output.includes("listening"));
  assert.equal((await json(env, ["endpoints", "verify", id])).passed, true);
  assert.deepEqual((await json(env, ["endpoints", "update", id, "--no-v1a"])).signature_versions, [
    "v1",
    "v2a",
  ]);
  assert.equal((await json(env, ["endpoints", "test", id])).status, "succeeded");

  const rotated = await pmail(env, "endpoints", "rotate", id);
  const current = (await json(env, ["endpoints", "show", id])).public_key;
  assert.notEqual(current, public_key);
  assert.equal(rotated.stdout.split("\n")[1], `public key ${current}`, "rotate prints the new public key");
});

Deno.test("commands: pylota-webhooks listen responds to a challenge with the secret that signed it", async () => {
  await using listener = spawn("pylota-webhooks", {}, [
    "listen",
    "--secret",
    OTHER,
    "--secret",
    SECRET,
    "--port",
    "0",
  ]);
  const challenge = btoa("c".repeat(32));
  for (const secret of [OTHER, SECRET]) {
    const { headers } = await post(listener, secret, "{}", { "webhook-challenge": challenge });
    assert.equal(
      headers.get("webhook-challenge-response"),
      new Webhook(secret).endpointVerificationResponse(challenge),
    );
  }
});

Deno.test("commands: pylota-webhooks listen passes on webhook-delivery", async () => {
  await using application = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { control } = await request.json();
    return new Response(null, { status: 422, headers: control ? { "webhook-delivery": control } : {} });
  });
  const forward = [`http://127.0.0.1:${application.addr.port}/`];
  await using listener = spawn("pylota-webhooks", {}, [
    "listen",
    "--secret",
    SECRET,
    "--port",
    "0",
    ...forward,
  ]);
  for (const control of ["abort-message", "disable", null]) {
    const { status, headers } = await post(listener, SECRET, JSON.stringify({ control }));
    assert.deepEqual([status, headers.get("webhook-delivery")], [422, control]);
  }
});
