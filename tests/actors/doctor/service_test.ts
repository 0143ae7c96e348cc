/** `POST /v1/platform/doctor` of a whole service, on a host that lacks much. */
import assert from "node:assert/strict";
import { scanEndpoints } from "../../../actors/doctor/endpoint_scan.ts";
import type { Doctor } from "../../../actors/doctor/doctor.ts";
import { checkQuotas } from "../../../actors/doctor/storage.ts";
import { READY } from "../../../actors/delivery/transform/ready.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { failure } from "../../../lib/http/dial_result.ts";
import { withoutIdentities } from "../../../lib/http/without_identities.ts";
import { realRandom, realTimers } from "../../../lib/runtime/ports.ts";
import { parseSettings } from "../../../lib/settings/config.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { presetsOnly } from "../../support/presets_only.ts";
import { createService } from "../../../service/create_service.ts";
import { seedOutboxes } from "../../routes/console/outboxes.ts";
import { portableHost } from "../../service/portable_host.ts";
import { within } from "../../support/within.ts";
import { linesOf } from "./support.ts";

const KEY = mintKey("test", realRandom).text, HOOK = "https://hooks.example.com/in/secret-path";

async function start(settings: Record<string, string> = {}) {
  const env = { PM_FIRST_KEY: KEY, ...settings }, { host, network } = portableHost(env);
  host.sandbox = presetsOnly;
  host.pinnedDialer = ({ timers }) => withoutIdentities("it is a test", network.dialer("test", timers));
  const service = await createService(host, parseSettings(env, host)), { kv } = service.services;
  const send = (method: string, path: string, body: BodyInit): Promise<Response> => {
    const headers = { authorization: `Bearer ${KEY}`, "content-type": "application/json" };
    return within(
      path,
      service.fetch(new Request(`https://stranger.example.org${path}`, { method, headers, body })),
    );
  };
  const call = async (method: string, path: string, body: unknown = {}) => {
    const response = await send(method, path, JSON.stringify(body)), text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text);
  };
  return {
    service,
    network,
    send,
    call,
    examine: async (...skip: string[]) =>
      linesOf((await call("POST", "/v1/platform/doctor", { skip })).findings),
    /** An endpoint as a copied store may hold it. */
    async endpoint(change: Partial<EndpointRow> = {}, code?: string): Promise<EndpointRow> {
      const { id } = await call("POST", "/v1/webhooks", { url: HOOK, events: ["*"] });
      const row = { ...(await kv.get(endpointKeys.endpoint(id))).value!, ...change }, atomic = kv.atomic();
      if (code !== undefined) {
        row.transformation = { version: 1, removed_at: null };
        atomic.set(transformationKeys.transformation(id, 1), { version: 1, code, by: null, created_at: 1 });
      }
      await atomic.set(endpointKeys.endpoint(id), row).commit();
      return row;
    },
    [Symbol.asyncDispose]: () => service.stop(),
  };
}

Deno.test("doctor in the service: each fault is named, and no content or secret is", async () => {
  await using s = await start({ PM_RETRY_SCALE: "0.5" });
  const healthy = await s.endpoint({}, READY.slack.code), tested = await s.endpoint();
  assert.doesNotMatch(await s.examine("concurrency"), /^failed/m);

  const faults: [EndpointRow, string][] = [
    [
      await s.endpoint({}, "export default () => 'own code'"),
      "failed transformation: ID has code that cannot run",
    ],
    [
      await s.endpoint({ tls: { revision: "1", client_certificate: null, ca: null } }),
      "failed certificates: ID: tls cannot be used on this service, because it is a test. .* Remove the settings",
    ],
    [await s.endpoint({ secret_enc: healthy.secret_enc }), "failed sealed values: secret_enc of ID cannot"],
    [await s.endpoint({ header_names: ["x-forwarded-for"] }), "warning headers: ID has headers that are not"],
    [await s.endpoint({ url: "https://erp.internal/secret-path" }), "failed endpoint: ID: its URL must not"],
    [await s.endpoint({ enabled: false, disabled_reason: "failing" }), "warning endpoint: ID was disabled"],
  ];
  const deleted = await s.endpoint({ deleted_at: 1, url: "https://erp.internal/" });
  await seedOutboxes(s.service.services);
  s.network.at(HOOK, failure("connect", "platform_fault"));
  await (await s.send("POST", `/v1/webhooks/${tested.id}/test`, "{}")).body?.cancel();

  const lines = await s.examine("concurrency");
  for (const [{ id }, words] of faults) assert.match(lines, new RegExp(`^${words.replace("ID", id)}`, "m"));
  assert.match(lines, /^warning configuration: PM_RETRY_SCALE is set/m);
  assert.match(lines, /^failed network: The platform fails to send requests: deliveries to 1 endpoint wait/m);
  assert.match(lines, /^warning outbox .*shop: 4 events were refused: invalid_request/m);
  for (
    const hidden of [healthy.id, deleted.id, "secret-path", "own code", "order.refunded", healthy.secret_enc]
  ) {
    assert.ok(!lines.includes(hidden), hidden);
  }
  assert.doesNotMatch(await s.examine("concurrency", "endpoints"), /^\w+ endpoint:/m);
});

Deno.test("doctor in the service: rows and findings are bounded, and it says so", async () => {
  await using s = await start();
  const { kv, ids, doctor } = s.service.services;
  const row = await s.endpoint({ enabled: false, disabled_reason: "failing" });
  for (let i = 0; i < 24; i++) {
    const id = ids.next("endpoint");
    await kv.atomic().set(endpointKeys.endpoint(id), { ...row, id }).commit();
  }
  const lines = linesOf(await scanEndpoints((doctor as Doctor).d, true, 23));
  assert.equal(lines.match(/was disabled/g)?.length, 20);
  assert.match(lines, /^warning endpoint: and 3 more /m);
  assert.match(lines, /^warning endpoints: only the first 23 were checked/m);
  for (const name of ["a", "b", "c"]) await s.call("PUT", `/v1/tenants/${name}`, { name });
  const { found } = await checkQuotas(kv, null, { tenants: 2, rows: 1, timers: realTimers });
  assert.match(found, /only the first 2 tenants were checked/);
});

Deno.test("D3: the probe goes to PM_API_HOST whatever the request's host, once for concurrent callers", async () => {
  await using s = await start({ PM_API_HOST: "api.example.com", PM_CONSOLE_HOST: "console.example.com" });
  const lookUp = Promise.withResolvers<{ a: string[]; aaaa: string[] }>(), { doctor } = s.service.services;
  s.network.name("api.example.com", () => lookUp.promise);
  const asked = Promise.withResolvers<void>(), { d } = doctor as Doctor, { origin } = d;
  let callers = 0;
  d.origin = () => (++callers === 2 && asked.resolve(), origin());
  const both = Promise.all([s.examine(), s.examine()]);
  await within("both want a probe", asked.promise);
  lookUp.resolve({ a: ["93.184.216.99"], aaaa: [] });
  for (const lines of await both) {
    assert.match(lines, /^warning concurrency: not checked: .* something else/m);
  }
  const dialled = s.network.received.map(({ url, address }) => `${new URL(url).origin} ${address}`);
  assert.deepEqual(dialled, ["https://api.example.com 93.184.216.99"]);
});

Deno.test("doctor: the probe goes to the port and path of PM_PUBLIC_URL", async () => {
  await using s = await start({ PM_PUBLIC_URL: "https://example.com:8443/hooks" });
  s.network.name("example.com", async () => ({ a: ["93.184.216.99"], aaaa: [] }));
  await s.examine();
  assert.match(String(s.network.received[0]?.url), /^https:\/\/example\.com:8443\/hooks\/doctor\/receiver\//);
});

Deno.test("probe receiver: a stranger is refused before their body is awaited", async () => {
  await using s = await start();
  const forged = `hold.${Date.now() + 5_000}.${"0".repeat(16)}.${"0".repeat(32)}`;
  const response = await s.send("POST", `/doctor/receiver/${forged}`, new ReadableStream());
  assert.equal(response.status, 400);
  assert.match((await response.json()).error.message, /token: must be signed by this service/);
});
