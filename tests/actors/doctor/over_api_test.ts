/** What `pylota-webhooks doctor --api` says when the service does not run the checks. */
import assert from "node:assert/strict";
import { examineOverApi } from "../../../cli/doctor/over_api.ts";
import { unavailable } from "../../../runtimes/workers/engine/messages.ts";
import { withApi } from "../../routes/api/support.ts";
import { freePort } from "../../support/free_port.ts";
import { linesOf } from "./support.ts";
import { lineWith } from "../../support/command_line.ts";

type Env = Record<string, string>;

const examine = async (env: Env): Promise<string> =>
  linesOf(await examineOverApi(lineWith({ PYLOTA_KEY: "pmk_test_x", ...env }), new Set()));

async function against(
  respond: (request: Request) => Response | Promise<Response>,
  env: Env = {},
  path = "",
) {
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) => respond(request),
  );
  return await examine({ PYLOTA_URL: `http://127.0.0.1:${server.addr.port}${path}`, ...env });
}

Deno.test("doctor --api: settings of this machine, and a service that is away or refuses to start", async () => {
  const PYLOTA_URL = `http://127.0.0.1:${freePort()}`;
  assert.match(await examine({ PYLOTA_URL }), /^failed service: Cannot reach http:\/\/127.* set PYLOTA_URL/);
  assert.match(
    await examine({ PYLOTA_URL, PYLOTA_KEY: "" }),
    /^failed configuration: .*PYLOTA_KEY is not set/,
  );
  assert.match(await examine({ PYLOTA_URL, PM_APIKEY: "x" }), /^failed configuration: PM_APIKEY/);
  const refusing = () => unavailable("Cannot start: PM_OUTBOX must not be set.", "Correct it.");
  assert.equal(
    await against(refusing),
    "failed service: Cannot start: PM_OUTBOX must not be set. | Correct it.",
  );
});

Deno.test("doctor --api: another server at PYLOTA_URL", async () => {
  const responses = [
    new Response("<html>"),
    Response.json({ findings: 1 }),
    new Response("no", { status: 502 }),
    Response.json({ error: "no" }, { status: 404 }),
  ];
  for (const response of responses) {
    assert.match(await against(() => response), /^failed service: .* \| Check the URL in PYLOTA_URL\.$/);
  }
});

Deno.test(
  "doctor --api: keys that may not, and a wrong path",
  withApi(async (api) => {
    const { secret: PYLOTA_KEY } = await api.key(), tenant_id = await api.tenant(PYLOTA_KEY, "acme");
    const keys: [string, RegExp][] = [
      ["pmk_test_x", /^failed API key: .*no valid API key.* \| Set PYLOTA_KEY to a platform key/],
      [(await api.key({ permissions: ["events:read"] })).secret, /^failed API key: .*lacks platform:ops/],
      [(await api.key({ level: "tenant", tenant_id })).secret, /^failed API key: /],
      [PYLOTA_KEY, /^ok service: release [\d.]+ responds[^]*^warning concurrency: .* Set PM_PUBLIC_URL/m],
    ];
    for (const [key, expected] of keys) assert.match(await against(api.fetch, { PYLOTA_KEY: key }), expected);
    assert.match(
      await against(api.fetch, { PYLOTA_KEY }, "/hooks"),
      /^failed service: PYLOTA_URL has a path/,
    );
  }),
);
