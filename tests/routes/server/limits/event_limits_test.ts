/** What a tenant's events may come to: counted by events and bytes, whatever request brings them. */
import assert from "node:assert/strict";
import { ratesOf } from "../../../../lib/settings/rates.ts";
import { type Answer, type Api, refused, withApi } from "../../api/support.ts";
import { sized } from "../../../support/sizes.ts";

const TYPE = {
  description: "An order was paid.",
  schema: { type: "object", properties: { n: { type: "string" } }, required: ["n"] },
  example: { n: "1" },
};
const event = (n = "1") => ({ type: "order.paid", data: { n } });
const batch = (count: number) => ({ events: Array.from({ length: count }, () => event()) });

/** Ten events and 2,000 bytes a second: bursts of 100 and 20,000. */
const rates = ratesOf({ PM_EVENTS_PER_SECOND: 10, PM_EVENT_BYTES_PER_SECOND: 2_000 });

async function tenantOf(api: Api, slug = "acme") {
  const platform = (await api.key()).secret;
  const tenant = await api.tenant(platform, slug);
  const { status } = await api.call("PUT", `/v1/tenants/${tenant}/event-types/order.paid`, {
    key: platform,
    body: TYPE,
  });
  assert.equal(status, 201);
  const { secret } = await api.key({ level: "tenant", tenant_id: tenant });
  const owner = `/v1/tenants/${tenant}/owners/o1/events`;
  const send = (body: unknown, key = secret) => api.call("POST", owner, { key, body });
  const sendBatch = (body: unknown, key = secret) => api.call("POST", `${owner}/batch`, { key, body });
  return { platform, tenant, secret, send, sendBatch };
}

const left = ({ headers }: Answer) => Number(headers.get("ratelimit-remaining"));

Deno.test(
  "limits: events count by their number, for all keys of a tenant, and a 429 says which limit and when again",
  withApi(async (api) => {
    const { tenant, send, sendBatch, platform } = await tenantOf(api);
    const first = await sendBatch(batch(60));
    assert.equal(first.status, 201, first.text);
    assert.equal(first.headers.get("ratelimit-limit"), "100");
    assert.equal(first.headers.get("ratelimit-policy"), "100;w=10");
    assert.equal((await sendBatch(batch(60), platform)).status, 201, "a burst's last request is not cut");
    const late = await send(event());
    refused(late, 429, "rate_limited");
    assert.deepEqual(late.body.error.details, {
      bucket: "events",
      limit: 10,
      per: "second",
      retry_after_seconds: 3,
    });
    assert.match(late.body.error.message, /rate limit is 10 events of this tenant a second/);
    assert.equal(late.body.error.fix, "Retry in 3 s.");
    assert.equal(late.headers.get("retry-after"), "3");
    refused(await send(event(), platform), 429, "rate_limited");
    api.now += 3_000;
    assert.equal((await send(event())).status, 201);
    assert.equal((await api.call("GET", `/v1/tenants/${tenant}`, { key: platform })).status, 200);
  }, { rates }),
);

Deno.test(
  "limits: bytes count, also of a body whose length nobody declared, and of one that is refused",
  withApi(async (api) => {
    const { send, tenant, secret } = await tenantOf(api);
    refused(
      await send({ type: "order.paid", data: { n: 1 }, more: "x".repeat(15_000) }),
      400,
      "invalid_request",
    );
    assert.equal((await send(event("x".repeat(6_000)))).status, 201);
    const late = await send(event());
    refused(late, 429, "rate_limited");
    assert.equal(late.body.error.details.bucket, "event_bytes");

    api.now += 60_000;
    const chunks = new Response(JSON.stringify(event())).body!;
    const headers = { authorization: `Bearer ${secret}`, "content-type": "application/json" };
    const url = `http://api.pylota.dev/v1/tenants/${tenant}/owners/o1/events`;
    const answer = await api.fetch(new Request(url, { method: "POST", body: chunks, headers }));
    assert.equal(answer.status, 201);
    assert.equal((await send(event())).status, 201, "only what came was counted");
  }, { rates }),
);

Deno.test(
  "limits: what is refused costs an event; what names no tenant in reach is a request of its key",
  withApi(async (api) => {
    const { platform, send, sendBatch } = await tenantOf(api), other = await tenantOf(api, "other");
    const before = left(await send(event()));
    refused(await send({ type: "order.paid", data: {} }), 400, "invalid_request");
    refused(await sendBatch({ events: [] }), 400, "invalid_request");
    assert.equal(left(await send(event())), before - 3);
    const foreign = await api.call("POST", `/v1/tenants/${other.tenant}/owners/o/events`, {
      key: (await api.key({ level: "tenant", tenant_id: other.tenant })).secret,
      body: { type: 1 },
    });
    assert.equal(foreign.status, 400);
    const requests = async () => left(await api.call("GET", "/v1/tenants", { key: platform }));
    const had = await requests();
    const nobody = `/v1/tenants/ten_${"0".repeat(26)}/owners/o/events`;
    refused(await api.call("POST", nobody, { key: platform, body: event() }), 404, "tenant_not_found");
    assert.equal(await requests(), had - 2);
  }, { rates }),
);

Deno.test(
  "limits: every route that makes events is limited by them, no other is",
  withApi((api) => {
    const without = [
      "event-types/{name}",
      "notification-preferences/{user_id}",
      "outboxes/{name}",
      "relay/check",
      "/v1/service",
    ];
    for (const { method, path, permission, events } of api.rows) {
      assert.equal(
        events !== null,
        ["events:send", "events:write"].includes(permission) && !without.some((end) => path.endsWith(end)),
        `${method} ${path}`,
      );
    }
    return Promise.resolve();
  }),
);

Deno.test("limits: unless settings say otherwise, 1,000 events and 10 MB a second, and 600 and 1,800 requests a minute", () => {
  assert.deepEqual(ratesOf({}), {
    eventsPerSecond: 1_000,
    eventBytesPerSecond: 10_000_000,
    requestsPerMinute: 600,
    tenantRequestsPerMinute: 1_800,
  });
});

Deno.test(
  "limits: a request that brings events is none of its key's or its tenant's a minute",
  withApi(async (api) => {
    const { send } = await tenantOf(api);
    for (let i = 0; i < 20; i++) assert.equal((await send(event())).status, 201);
  }, { rates: ratesOf({ PM_REQUESTS_PER_MINUTE: 5, PM_TENANT_REQUESTS_PER_MINUTE: 5 }) }),
);

Deno.test(
  "limits: mails and domains count as the events they make",
  withApi(async (api) => {
    const { tenant, secret: key } = await tenantOf(api);
    const { body } = await api.call("POST", `/v1/tenants/${tenant}/identities`, {
      key,
      body: { display_name: "A" },
    });
    const mail = "From: a@x.dev\r\nTo: b@y.dev\r\nSubject: s\r\n\r\nhello\r\n";
    const answers = [
      await api.call("POST", `/v1/tenants/${tenant}/domains`, { key, body: { name: "example.com" } }),
      await api.call("POST", `/v1/identities/${body.identity.id}/messages`, {
        key,
        body: mail,
        headers: { "content-type": "message/rfc822" },
      }),
    ];
    assert.deepEqual(answers.map(({ status }) => status), [201, 201]);
    assert.deepEqual(answers.map(left), [98, 97]);
  }, { rates }),
);

Deno.test(
  "limits: a tenant's policy has its own, which only a platform key sets; 0 is none, null the service's",
  withApi(async (api) => {
    const { platform, tenant, secret, send, sendBatch } = await tenantOf(api);
    const set = (policy: unknown, key = platform) =>
      api.call("PATCH", `/v1/tenants/${tenant}`, { key, body: { policy } });
    refused(await set({ events_per_second: 0 }, secret), 403, "scope_denied");
    assert.equal((await set({ events_per_second: 1, event_bytes_per_second: 0 })).status, 200);
    assert.equal((await sendBatch(batch(10))).status, 201);
    refused(await send(event()), 429, "rate_limited");
    assert.equal((await set({ events_per_second: 0 })).body.policy.events_per_second, 0);
    for (let i = 0; i < 5; i++) assert.equal((await sendBatch(batch(100))).status, 201);
    assert.equal((await set({ events_per_second: null })).body.policy.events_per_second, null);
  }, { rates }),
);

Deno.test(
  "limits: requests a minute are settings, 0 is none; /health and /ready have no limit",
  withApi(async (api) => {
    const { secret } = await api.key();
    for (let i = 0; i < 3; i++) {
      assert.equal((await api.call("GET", "/v1/tenants", { key: secret })).status, 200);
    }
    refused(await api.call("GET", "/v1/tenants", { key: secret }), 429, "rate_limited");
    for (let i = 0; i < sized(200, 2_000); i++) {
      const { status, headers } = await api.call("GET", i % 2 === 0 ? "/health" : "/ready");
      assert.deepEqual([status, headers.get("ratelimit-limit")], [200, null]);
    }
  }, { rates: ratesOf({ PM_REQUESTS_PER_MINUTE: 3, PM_TENANT_REQUESTS_PER_MINUTE: 0 }) }),
);
