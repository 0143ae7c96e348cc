/** The service in workerd: what it serves, what it refuses, and whom it blames. */
import assert from "node:assert/strict";
import { MAX_STORAGE_BYTES } from "../../../runtimes/workers/platform.ts";
import { assertServesAssets } from "../../e2e/process/support/served_assets.ts";
import { Visitor } from "../../routes/console/support.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace } from "../../e2e/process/support/process.ts";
import { type Receiver, startReceiver } from "../../e2e/process/support/receiver.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually, within } from "../../support/within.ts";
import { type OnWorkers, onWorkers, platform, spawnOnWorkers } from "./support/service.ts";

const used = new AsyncDisposableStack(), hanging = Promise.withResolvers<number>();
/** Of this machine, but workerd may not reach it: it stands for a private address. */
const BARRED = `127.0.0.2:${freePort()}`, CLOSED = `127.0.0.1:${freePort()}`;
let service: OnWorkers, receiver: Receiver, hung = 0;

Deno.test.beforeAll(async () => {
  receiver = used.use(
    startReceiver(({ path }) => path.startsWith("/hang") ? (hung++, hanging.promise) : 204),
  );
  used.defer(() => hanging.resolve(204));
  const PM_ALLOWED_TARGETS = [receiver.target, BARRED, CLOSED].join();
  service = used.use(await onWorkers({ PM_ALLOWED_TARGETS, PM_SVIX_API: "on", PM_METRICS: "open" }));
});
Deno.test.afterAll(() => used.disposeAsync());

const send = (tenant: string) =>
  service.call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "<b>Zoë</b>" } });

async function firstAttemptAt(url: string, slug: string) {
  const { call } = service,
    tenant = await makeTenant(call, slug),
    { id } = await makeEndpoint(call, tenant, url);
  await expecting(201, send(tenant));
  return await eventually("an attempt is recorded", async () => {
    return (await expecting(200, call("GET", `/v1/webhooks/${id}/deliveries`))).data[0];
  });
}

Deno.test("workers: console, portal, docs, exports and Svix's API are served, compressed once", async () => {
  const { call, env } = service, tenant = await makeTenant(call, "pages");
  const { event } = await expecting(201, send(tenant));
  const visit = () =>
    new Visitor(
      { fetch: (request) => within(`${request.url} responds`, fetch(request, { redirect: "manual" })) },
      `http://127.0.0.1:${env.PM_PORT}`,
    );
  const operator = visit(), customer = visit();
  await operator.signIn(FIRST_KEY);
  operator.cookies.set("pm_zone", "Asia/Kathmandu");
  const { text } = await operator.get(`/console/events/${event.id}`);
  assert.match(text, /&lt;b&gt;Zoë&lt;\/b&gt;/);
  assert.match(text, /\d GMT\+5:45/);
  assert.match((await customer.get("/docs/search?q=verifying")).text, /<mark>verify<\/mark>/i);
  assert.match((await customer.get("/docs/receive")).text, /<span class="hljs-keyword">/);
  await assertServesAssets(`http://127.0.0.1:${env.PM_PORT}`);
  assert.match((await call("GET", "/openapi.json")).body.openapi, /^3\./);
  assert.ok((await call("GET", "/openapi-webhooks.json")).body.components.schemas.Endpoint);

  const link = await expecting(201, call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "read" }));
  assert.equal(new URL(link.url).origin, customer.origin);
  await customer.enter(link.url);
  assert.equal((await customer.get(`/console/${tenant}/endpoints`)).status, 200);

  assert.ok((await call("GET", `/v1/export/events?tenant_id=${tenant}`)).text.includes(event.id));
  const app = await expecting(201, call("POST", "/api/v1/app", { name: "Svix" }));
  await expecting(202, call("POST", `/api/v1/app/${app.id}/msg`, { eventType: "a.b", payload: { n: 1 } }));
});

Deno.test("workers: a healthy endpoint gets its event while twelve others hang, and no request is queued", async () => {
  const { call, env } = service,
    slow = await makeTenant(call, "slow"),
    healthy = await makeTenant(call, "healthy");
  for (let i = 0; i < 12; i++) {
    const endpoint = { url: receiver.url(`/hang${i}`), events: ["*"], timeout_seconds: 30 };
    await expecting(201, call("POST", `/v1/tenants/${slow}/webhooks`, endpoint));
  }
  receiver.secrets.set("/healthy", (await makeEndpoint(call, healthy, receiver.url("/healthy"))).secret);
  await expecting(201, send(slow));
  await eventually("twelve requests hang", () => hung >= 12);
  await expecting(201, send(healthy));
  const [arrival] = await eventually(
    "the event arrives",
    () => receiver.accepted("/healthy")[0] && receiver.accepted("/healthy"),
  );
  assert.equal(arrival.error, null);
  const { queued, constructed } = await platform(env);
  assert.deepEqual([queued, constructed.Sender], [0, 2]);
  hanging.resolve(204);
});

Deno.test("workers: what the platform says of a receiver is recorded with its code", async () => {
  const errors = [
    await firstAttemptAt(`http://${BARRED}/`, "barred"),
    await firstAttemptAt(`http://${CLOSED}/`, "closed"),
    await firstAttemptAt(`https://${receiver.target}/`, "plain"),
  ].map(({ error }) => error);
  assert.deepEqual(errors, ["ssrf_blocked", "connect", "tls"]);
});

Deno.test("D4: an error of the platform's fetch is charged to no endpoint, and is shown as ours", async () => {
  const { call, env } = service, tenant = await makeTenant(call, "limited");
  const { id } = await makeEndpoint(call, tenant, receiver.url("/limited"));
  await platform(env, { fetchError: "Too many subrequests." });
  await expecting(201, send(tenant));
  await service.workerd.says(new RegExp(`"reason":"platform_fault","endpoint_id":"${id}"`));
  const shown = await expecting(200, call("GET", `/v1/webhooks/${id}`));
  const attempts = await expecting(200, call("GET", `/v1/webhooks/${id}/deliveries`));
  await platform(env, { fetchError: null });
  assert.deepEqual([attempts.data, shown.consecutive_failures, shown.backlog.own_fault.code], [
    [],
    0,
    "platform_fault",
  ]);
});

Deno.test("workers: the URL guard stays, and mutual TLS is refused by name", async () => {
  const tenant = await makeTenant(service.call, "guarded"), path = `/v1/tenants/${tenant}/webhooks`;
  for (const url of ["https://10.0.0.1/", "https://localhost/", "http://example.com/"]) {
    assert.equal((await service.call("POST", path, { url, events: ["*"] })).status, 400, url);
  }
  const { cert, key } = issue("Client"), tls = { client_certificate: cert, client_key: key };
  const { error } = await expecting(
    409,
    service.call("POST", path, { url: "https://example.com/", events: ["*"], tls }),
  );
  assert.match(error.message, /runs on Cloudflare Workers/);
});

Deno.test("workers: a new tenant keeps its events for 7 days", async () => {
  const { policy } = await expecting(
    201,
    service.call("POST", "/v1/tenants", { slug: "kept", name: "Kept" }),
  );
  assert.equal(policy.retention.events_days, 7);
  await expecting(
    201,
    service.call("PUT", "/v1/event-types/a.kept", { description: "A", schema: {}, example: {} }),
  );
  await expecting(
    201,
    service.call("POST", "/v1/events", { tenant: "implied", type: "a.kept", data: {} }),
  );
  const implied = await expecting(200, service.call("GET", "/v1/tenants/implied"));
  assert.equal(implied.policy.retention.events_days, 7, "also one that its first event creates");
});

Deno.test("workers: an object that is nearly full refuses events like a disk, and still takes changes", async () => {
  const { call, env } = service, tenant = await makeTenant(call, "filling");
  await expecting(201, send(tenant));
  await platform(env, { extraBytes: 0.96 * MAX_STORAGE_BYTES });
  const { body } = await eventually(
    "events are refused",
    () => send(tenant).then((sent) => sent.status === 429 && sent),
  );
  assert.deepEqual([body.error.code, body.error.details.limit], ["storage_full", "disk"]);
  assert.match((await call("GET", "/metrics")).text, /^storage_disk_free_ratio (0|[\d.]+e-\d+)$/m);
  await expecting(200, call("PATCH", `/v1/tenants/${tenant}`, { policy: { retention: { events_days: 1 } } }));
  await platform(env, { extraBytes: 0 });
  await eventually("events are accepted again", async () => (await send(tenant)).status === 201);
});

Deno.test("workers: settings that cannot be kept stop the start, by name, in the response and once in the log", async () => {
  const PM_OUTBOX = "postgres://app:hunter2@db.example.com/shop";
  await using place = await makePlace({ PM_OUTBOX, PM_ALLOWED_NETWORKS: "10.0.0.0/8" });
  await using workerd = spawnOnWorkers(place.env);
  await workerd.says(/Listening on/);
  for (const path of ["/health", "/v1/tenants"]) {
    const { error } = await expecting(503, makeApi(place.env.PM_PORT!, FIRST_KEY)("GET", path));
    assert.match(
      error.message,
      /PM_OUTBOX must not be set on Cloudflare Workers[^]*PM_ALLOWED_NETWORKS must not/,
    );
    assert.doesNotMatch(error.message, /hunter2|db\.example/);
  }
  await workerd.says(/PM_OUTBOX/);
  assert.equal((await workerd.end("SIGKILL")).stderr.match(/PM_OUTBOX/g)?.length, 1);
});
