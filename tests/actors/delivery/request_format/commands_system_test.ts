/** Bare bodies and `svix-*` headers over real sockets, through `pylota-webhooks endpoints`, `pylota-webhooks listen` and `pylota listen`. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { Webhook } from "svix-2";
import { formatSecret } from "../../../../lib/signing/signing.ts";
import { json, pmail } from "../../../cli/support.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, Process, spawn, startService } from "../../../e2e/process/support/process.ts";
import { eventually } from "../../../support/within.ts";

const PYLOTA = fileURLToPath(new URL("../../../../clients/cli/pylota.js", import.meta.url));
const SECRET = formatSecret(new Uint8Array(32).fill(5)), DATA = '{ "n" : "\\u00fc ü" }';

Deno.test("commands: a Svix receiver gets the payload's bytes through pylota-webhooks listen and pylota listen", async () => {
  const got = new Map<string, { body: string; headers: Record<string, string> }>();
  await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const headers = Object.fromEntries([...request.headers].filter(([name]) => name.startsWith("svix-")));
    got.set(new URL(request.url).pathname, { body: await request.text(), headers });
    return new Response(null, { status: 204 });
  });
  const local = `http://127.0.0.1:${receiver.addr.port}`;
  await using listener = spawn("pylota-webhooks", {}, [
    "listen",
    "--secret",
    SECRET,
    "--port",
    "0",
    `${local}/pmail`,
  ]);
  const target = await eventually("it listens", () => /127\.0\.0\.1:\d+/.exec(listener.output)?.[0]);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: target });
  await using _service = await startService(place.env);
  const origin = `http://127.0.0.1:${place.env.PM_PORT}`,
    env = { ...place.env, PYLOTA_URL: origin, PYLOTA_KEY: FIRST_KEY };
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(api, "acme");
  await expecting(200, api("PATCH", `/v1/tenants/${tenant}`, { policy: { endpoint_max_per_second: 50 } }));

  const format = ["--tenant", tenant, "--body", "data", "--svix-headers", "on"];
  const { id } = await json(env, [
    "endpoints",
    "create",
    ...format,
    "--url",
    `http://${target}/`,
    "--secret",
    SECRET,
  ]);
  await using pylota = new Process(
    new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "-A",
        PYLOTA,
        "listen",
        `${local}/pylota`,
        ...format,
        "--url",
        origin,
        "--key",
        FIRST_KEY,
      ],
      stdout: "piped",
      stderr: "piped",
    }).spawn(),
  );
  const ownSecret = await eventually("it listens", () => /whsec_[\w+/=]+/.exec(pylota.output)?.[0]);
  const sent = await fetch(`${origin}/v1/events`, {
    method: "POST",
    headers: { authorization: `Bearer ${FIRST_KEY}`, "content-type": "application/json" },
    body: `{"tenant":"${tenant}","type":"${TYPE}","data":${DATA}}`,
  });
  assert.ok(sent.ok, await sent.text());

  for (
    const [path, secret, command] of [["/pmail", SECRET, listener], ["/pylota", ownSecret, pylota]] as const
  ) {
    const { body, headers } = await eventually(`${path} gets it`, () => got.get(path));
    assert.equal(body, DATA);
    new Webhook(secret).verify(body, headers);
    await eventually("the command names the type", () => command.output.includes(TYPE));
  }
  const { stdout } = await pmail(env, "endpoints", "show", id);
  assert.match(stdout, /body +data\n.*svix headers +on\n.*rate limit +50 a second \(the tenant's\)/s);
});
