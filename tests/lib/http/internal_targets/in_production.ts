/** Run by `production_system_test.ts` in its own network, which has the search domains of a Kubernetes pod. */
import assert from "node:assert/strict";
import { createHmac, randomBytes } from "node:crypto";
import { sign } from "hono/jwt";
import { Webhook } from "standardwebhooks";
import {
  type Answer,
  expecting,
  type Json,
  makeApi,
  makeEndpoint,
} from "../../../e2e/process/support/api.ts";
import { makePlace, platformKey, run, startService } from "../../../e2e/process/support/process.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { eventually } from "../../../support/within.ts";
import { nameServer, NOERROR, NXDOMAIN } from "../name_server.ts";
import { cert } from "../support.ts";
import { realIds } from "../../../../lib/runtime/ports.ts";

const ZONE = ["n8n.shop.svc.cluster.local.", "my_app.", "hooks.example.com."];
await using _dns = await nameServer(
  (name, type) =>
    ZONE.includes(name)
      ? { rcode: NOERROR, data: type === "A" ? [[10, 9, 0, 7]] : [], ttl: 30 }
      : { rcode: NXDOMAIN },
  53,
);

const arrivals: { url: string; body: string; headers: Record<string, string> }[] = [];
async function receive(request: Request): Promise<Response> {
  const { url } = request, headers = Object.fromEntries(request.headers);
  arrivals.push({ url, headers, body: await request.text() });
  return url.endsWith("/moved")
    ? Response.redirect("http://n8n:5678/next", 307)
    : new Response(null, { status: 204 });
}
await using _http = Deno.serve({ hostname: "::", port: 5678 }, receive);
await using _https = Deno.serve({
  hostname: "10.9.0.7",
  port: 443,
  cert: cert("cert"),
  key: cert("cert_key"),
}, receive);
await using _samePort = Deno.serve({ hostname: "10.9.1.1", port: 8000 }, receive);

const HOSTS = [
  "n8n",
  "n8n.shop",
  "n8n.shop.svc.cluster.local",
  "my_app",
  "from-hosts",
  "localhost",
  "127.0.0.1",
  "[::1]",
];
const TARGETS = [...HOSTS.map((host) => `${host}:5678`), "10.9.1.1:8000"];
const secret = (): string => randomBytes(32).toString("base64");
await using place = await makePlace({
  PM_ENV: "production",
  PM_HOST: "127.0.0.1",
  PM_PORT: "8000",
  PM_PUBLIC_URL: "https://webhooks.example.com",
  PM_MASTER_KEY: secret(),
  PM_KEY_PEPPER: secret(),
  PM_HASH_KEY: secret(),
  PM_SVIX_API: "on",
  PM_SVIX_JWT_SECRET: secret(),
  PM_UNKNOWN_TYPES: "register",
  PM_INTERNAL_TARGETS: [...TARGETS, "hooks.example.com:443", "n8n:443", "n8n:8000", "n8n:5679"].join(),
  DENO_CERT: "tests/lib/http/certs/ca.pem",
  NODE_EXTRA_CA_CERTS: "tests/lib/http/certs/ca.pem",
});
const { env } = place, call = makeApi(8000, await platformKey(env));
// Nothing listens at the proxy's port, so whatever arrives has bypassed the proxy.
await using service = await startService({ ...env, PM_EGRESS_PROXY: "http://127.0.0.1:3128" });

const tenant = await expecting(201, call("PUT", "/v1/tenants/acme", {}));
const allow = (internal_targets: boolean): Promise<Json> =>
  expecting(200, call("PATCH", "/v1/tenants/acme", { policy: { internal_targets } }));
const send = (): Promise<Json> =>
  expecting(201, call("POST", "/v1/events", { tenant: "acme", type: "order.paid", data: {} })).then((
    { event },
  ) => event);
const arrival = (url: string, event: Json): Promise<typeof arrivals[number]> =>
  eventually(
    `${url} gets its webhook`,
    () => arrivals.find((one) => one.url === url && one.headers["webhook-id"] === event.id),
    30_000,
  );
const tested = async ({ id }: Json): Promise<string> => (await call("POST", `/v1/webhooks/${id}/test`)).text;

// A platform endpoint reaches each kind of host.
const urls = [...TARGETS.map((target) => `http://${target}/in`), "https://hooks.example.com/in"];
const endpoints = await Array.fromAsync(urls, (url) => makeEndpoint(call, null, url)), first = await send();
for (const { url, secret } of endpoints) {
  const { body, headers } = await arrival(url, first);
  new Webhook(secret).verify(body, headers);
}
assert.match(
  (await call("POST", "/v1/webhooks", { url: "http://n8n:8000/", events: ["*"] })).text,
  /this service itself/,
);
assert.match(await tested(await makeEndpoint(call, null, "http://n8n:5679/")), /connection_refused/);
assert.match(await tested(await makeEndpoint(call, null, "http://n8n:5678/moved")), /"redirect"/);
assert.ok(!arrivals.some(({ url }) => url.endsWith("/next")));

// An endpoint's own Host changes neither the name that TLS checks, nor the requests that share its connection.
const headers = { "Host": "app.example.net", "X-Forwarded-Proto": "https" };
const routed = await expecting(
  201,
  call("POST", "/v1/webhooks", { url: "https://hooks.example.com/routed", events: ["*"], headers }),
);
const both = await send();
assert.equal((await arrival("https://app.example.net/routed", both)).headers["x-forwarded-proto"], "https");
assert.equal((await arrival("https://hooks.example.com/in", both)).headers["x-forwarded-proto"], undefined);
const misnamed = { url: "https://n8n/", events: ["webhook.test"], headers: { Host: "hooks.example.com" } };
assert.match(
  await tested(await expecting(201, call("POST", "/v1/webhooks", misnamed))),
  /certificate_name_mismatch/,
);

// A provider's signature of the URL is made for the URL that the handler sees.
const twilioSignature = (url: string): string =>
  createHmac("sha1", "token").update(`${url}MessageStatussent`).digest("base64");
await expecting(201, call("PUT", "/v1/tenants/own", { policy: { internal_targets: true } }));
const source = await expecting(
  201,
  call("POST", "/v1/tenants/own/sources", { name: "twilio", provider: "twilio", secrets: ["token"] }),
);
await expecting(
  201,
  call("POST", "/v1/tenants/own/webhooks", { source: "twilio", url: "http://n8n:5678/sms", headers }),
);
const accepted = await fetch(`http://127.0.0.1:8000${new URL(source.url).pathname}`, {
  method: "POST",
  headers: { "x-twilio-signature": twilioSignature(source.url) },
  body: new URLSearchParams({ MessageStatus: "sent" }),
});
assert.ok(accepted.ok, await accepted.text());
const sms = await eventually("the handler is called", () => arrivals.find(({ url }) => url.endsWith("/sms")));
assert.equal(sms.headers["x-twilio-signature"], twilioSignature("https://app.example.net/sms"));

// Each way to add a tenant's endpoint is refused without the policy, and works with it.
const { secret: tenantKey } = await expecting(
  201,
  call("POST", "/v1/keys", {
    name: "acme",
    level: "tenant",
    tenant_id: tenant.id,
    permissions: ["webhooks:manage"],
  }),
);
const svix = makeApi(8000, await sign({ sub: "org_23rb8YdGqMT0qIzpgGwdXfHirMu" }, env.PM_SVIX_JWT_SECRET!));
const portal = new Visitor(
  { fetch: (request) => fetch(request, { redirect: "manual" }) },
  "http://127.0.0.1:8000",
);
await portal.enter(
  (await expecting(201, call("POST", "/v1/tenants/acme/portal-links", { mode: "manage" }))).url,
);
const ways = Object.entries<(url: string) => Promise<Pick<Answer, "status" | "text">>>({
  platform: (url) => call("POST", "/v1/tenants/acme/webhooks", { url, events: ["*"] }),
  tenant: (url) => makeApi(8000, tenantKey)("POST", "/v1/tenants/acme/webhooks", { url, events: ["*"] }),
  portal: (url) =>
    portal.post(`/console/${tenant.id}/endpoints/new`, { url, all: "1", once: realIds(Date.now).ulid() }),
  svix: (url) => svix("POST", "/api/v1/app/acme/endpoint", { url }),
});
const policy = { internal_targets: true };
await expecting(401, svix("PATCH", "/v1/tenants/acme", { policy }));
await svix("PATCH", "/api/v1/app/acme", { policy });
await portal.post(`/console/${tenant.id}/settings`, { internal_targets: "true" });
for (const [name, add] of ways) {
  assert.match((await add(`http://n8n:5678/${name}`)).text, /must use https/i, name);
  assert.match((await add("https://hooks.example.com/")).text, /which is not public/, name);
}
await allow(true);
for (const [name, add] of ways) {
  const { status, text } = await add(`http://n8n:5678/${name}`);
  assert.ok(status < 400, text);
}
const second = await send();
for (const [name] of ways) await arrival(`http://n8n:5678/${name}`, second);
const { data: ofTenant } = await expecting(200, call("GET", "/v1/tenants/acme/webhooks"));
assert.match(
  (await run("pylota-webhooks", env, ["doctor", "--json"])).stdout,
  new RegExp(`${ofTenant[0].id} at n8n:5678 accepts connections`),
);

// Removing the policy stops deliveries, although the platform's endpoint keeps the connection and the DNS answer in use.
await allow(false);
const third = await send();
await arrival(urls[0]!, third);
for (const { id, url } of ofTenant) {
  const attempt = await eventually(
    "the attempt is recorded",
    async () =>
      (await call("GET", `/v1/webhooks/${id}/deliveries`)).body.data.find((one: Json) =>
        one.event_id === third.id
      ),
  );
  assert.equal(attempt.cause, "internal_target_refused");
  assert.ok(!arrivals.some((one) => one.url === url && one.headers["webhook-id"] === third.id));
}

// So does removing the entry.
await service.end("SIGTERM");
const changed = { ...env, PM_INTERNAL_TARGETS: "my_app:5678", PM_ALLOWED_NETWORKS: "10.9.0.0/16" };
await using _restarted = await startService(changed);
assert.match(await tested(endpoints[0]), /internal_target_refused/);
assert.match(await tested(routed), /routing_headers_refused/);
