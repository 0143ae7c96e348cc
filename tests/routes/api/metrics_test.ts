/** What each metric of the API and of the store counts: requests are made, and the scrape says exactly how many. */
import assert from "node:assert/strict";
import { EVENT_BURST_S, FAILED_AUTH_PER_MINUTE } from "../../../actors/ingest/rate_limiter.ts";
import type { JobId } from "../../../lib/ids.ts";
import { ratesOf } from "../../../lib/settings/rates.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { route } from "../../../routes/server/table.ts";
import { countedOf } from "../../support/scrape.ts";
import { type Answer, type Api, URL_OK, withApi } from "./support.ts";

/** Scrapes with a key of its own. */
async function counted(api: Api, name: string): Promise<Record<string, number>> {
  const { secret: key } = await api.key({ permissions: ["platform:ops"] });
  const { status, text } = await api.call("GET", "/metrics", { key });
  assert.equal(status, 200);
  return countedOf(text, name);
}

const NOBODY = `ten_${"0".repeat(26)}`;

Deno.test(
  "http_requests_total: every request once, by route pattern, method, class of status and code",
  withApi(async (api) => {
    const { secret: key } = await api.key();
    const requests: [count: number, labels: string, method: string, path: string][] = [
      [3, 'route="/v1/tenants",method="GET",status="2xx",code="ok"', "GET", "/v1/tenants"],
      [
        2,
        'route="/v1/tenants/{tenant_id}",method="GET",status="4xx",code="tenant_not_found"',
        "GET",
        `/v1/tenants/${NOBODY}`,
      ],
      [
        1,
        'route="/v1/tenants",method="other",status="4xx",code="method_not_allowed"',
        "PURGE",
        "/v1/tenants",
      ],
      [1, 'route="/v1/tenants",method="OPTIONS",status="2xx",code="ok"', "OPTIONS", "/v1/tenants"],
      [1, 'route="none",method="GET",status="4xx",code="route_not_found"', "GET", "/nowhere?x=1"],
      [2, 'route="/console/sign-in",method="GET",status="2xx",code="ok"', "GET", "/console/sign-in"],
    ];
    for (const [count, , method, path] of requests) {
      for (let i = 0; i < count; i++) await api.call(method, path, { key });
    }
    const expected = Object.fromEntries(requests.map(([count, labels]) => [labels, count]));
    assert.deepEqual(await counted(api, "http_requests_total"), expected);
    assert.deepEqual(
      await counted(api, "http_ms_count"),
      { ...expected, 'route="/metrics",method="GET",status="2xx",code="ok"': 1 },
      "the scrape before this one",
    );
  }),
);

const SLOW_MS = 30;
const clock = { pass: () => {} };
const slow = route({
  method: "GET",
  path: "/slow",
  permission: "public",
  scope: "any",
  summary: "Takes a while.",
  status: 200,
  handler: () => (clock.pass(), { body: {} }),
});

Deno.test(
  "http_ms: from a request's head to its answer",
  withApi(async (api) => {
    clock.pass = () => void (api.now += SLOW_MS);
    for (let i = 0; i < 2; i++) await api.call("GET", "/slow");
    const of = 'route="/slow",method="GET",status="2xx",code="ok"';
    const buckets = await counted(api, "http_ms_bucket");
    assert.deepEqual([buckets[`${of},le="25"`] ?? 0, buckets[`${of},le="50"`]], [0, 2]);
    assert.equal((await counted(api, "http_ms_sum"))[of], 2 * SLOW_MS);
    assert.equal((await counted(api, "http_ms_count"))[of], 2);
  }, { extra: [slow] }),
);

const EVENTS = 2, BYTES = 1_000, A_KEY = 4, A_TENANT = 3;
const rates = ratesOf({
  PM_EVENTS_PER_SECOND: EVENTS,
  PM_EVENT_BYTES_PER_SECOND: BYTES,
  PM_REQUESTS_PER_MINUTE: A_KEY,
  PM_TENANT_REQUESTS_PER_MINUTE: A_TENANT,
});

Deno.test(
  "rate_limited_total: every request that a limit refused, by the limit",
  withApi(async (api) => {
    const tenantOf = async (slug: string) => await api.tenant((await api.key()).secret, slug);
    /** Sends what is allowed, and then so much more. */
    async function exceed(allowed: number, by: number, send: () => Promise<Answer>): Promise<void> {
      for (let i = 0; i < allowed; i++) assert.notEqual((await send()).status, 429);
      for (const { status } of await Promise.all(Array.from({ length: by }, send))) assert.equal(status, 429);
    }
    const { secret: key } = await api.key();
    await exceed(A_KEY, 2, () => api.call("GET", "/v1/keys", { key }));
    const busy = await tenantOf("busy");
    await exceed(
      A_TENANT,
      3,
      async () => await api.call("GET", `/v1/tenants/${busy}`, { key: (await api.key()).secret }),
    );
    await exceed(FAILED_AUTH_PER_MINUTE, 1, () => api.call("GET", "/v1/keys", { key: "pmk_test_guess" }));
    const append = async (slug: string, data: unknown) => {
      const tenant = await tenantOf(slug), { secret } = await api.key({ level: "tenant", tenant_id: tenant });
      const body = { type: "order.paid", data };
      return () => api.call("POST", `/v1/tenants/${tenant}/owners/o/events`, { key: secret, body });
    };
    await exceed(EVENTS * EVENT_BURST_S, 4, await append("many", {}));
    await exceed(1, 5, await append("large", "x".repeat(BYTES * EVENT_BURST_S)));
    assert.deepEqual(await counted(api, "rate_limited_total"), {
      'bucket="key"': 2,
      'bucket="tenant"': 3,
      'bucket="failed_auth"': 1,
      'bucket="events"': 4,
      'bucket="event_bytes"': 5,
    });
  }, { rates }),
);

Deno.test(
  "dlq_items: the dead letters there are",
  withApi(async (api) => {
    assert.deepEqual(await counted(api, "dlq_items"), { "": 0 });
    const { ids } = api.services, { secret: key } = await api.key();
    const letters = Array.from({ length: 3 }, () => ids.next("deadLetter"));
    for (const id of letters) {
      const job = { v: 1, kind: "fanout", events: [] } as const;
      await api.kv.set(jobKeys.deadLetter(id), { id, job, error: "fan_out_failed", created_at: api.now });
    }
    assert.deepEqual(await counted(api, "dlq_items"), { "": 3 });
    await api.call("POST", `/v1/platform/dlq/${letters[0]}/redrive`, { key });
    assert.deepEqual(await counted(api, "dlq_items"), { "": 2 });
  }),
);

Deno.test(
  "jobs_oldest_due_age_ms: how long the oldest job has been due, and 0 when none is",
  withApi(async (api) => {
    const table = [[60_000, 0], [-5_000, 5_000], [-9_000, 9_000], [-1_000, 9_000]] as const;
    for (const [shard, [due, age]] of table.entries()) {
      const key = jobKeys.job(shard, api.now + due, api.services.ids.ulid() as JobId);
      await api.kv.set(key, { v: 1, kind: "fanout", events: [] });
      assert.deepEqual(await counted(api, "jobs_oldest_due_age_ms"), { "": age });
    }
  }),
);

Deno.test(
  "retention_lag_ms: how long retention is overdue, whichever instance runs it",
  withApi(async (api) => {
    assert.deepEqual(await counted(api, "retention_lag_ms"), { "": 0 });
    for (const [due, lag] of [[api.now - 5_000, 5_000], [api.now + 5_000, 0], [0, 0]]) {
      await api.kv.set(storeKeys.retention(), { phase: "tenants", after: null, due });
      assert.deepEqual(await counted(api, "retention_lag_ms"), { "": lag });
    }
  }),
);

Deno.test(
  "storage metrics: the largest tenant, the fullest quota, and the free part of the disk",
  withApi(async (api) => {
    const { secret: key } = await api.key(), { disk } = api.services.storage;
    assert.deepEqual(await counted(api, "storage_disk_free_ratio"), {}, "nobody has looked yet");
    await disk.start();
    const stored: number[] = [];
    for (const [slug, size, quota] of [["large", 5_000, null], ["small", 1_000, 8_000]] as const) {
      const tenant = await api.tenant(key, slug), path = `/v1/tenants/${tenant}`;
      await api.call("PATCH", path, { key, body: { policy: { storage_quota_bytes: quota } } });
      const type = { description: "", schema: {}, example: {} };
      await api.call("PUT", `${path}/event-types/order.paid`, { key, body: type });
      const body = { type: "order.paid", data: "x".repeat(size) };
      assert.equal((await api.call("POST", `${path}/owners/o/events`, { key, body })).status, 201);
      stored.push((await api.call("GET", path, { key })).body.storage.bytes);
    }
    const [large, small] = stored;
    assert.ok(large! > 5_000 && small! > 1_000 && small! < 5_000);
    assert.deepEqual(await counted(api, "storage_largest_tenant_bytes"), { "": large });
    assert.deepEqual(await counted(api, "storage_fullest_quota_ratio"), { "": small! / 8_000 });
    assert.deepEqual(await counted(api, "storage_disk_free_ratio"), { "": 0.25 });
  }, { disk: () => Promise.resolve({ free: 30e9, size: 120e9 }) }),
);

Deno.test(
  "webhook_attempts_total: a test over the API counts, and has its line",
  withApi(async (api) => {
    const { secret: key } = await api.key(), tenant = await api.tenant(key, "acme");
    const hook = { url: URL_OK, events: ["*"] };
    const { body: { id } } = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, { key, body: hook });
    for (let i = 0; i < 2; i++) {
      assert.equal((await api.call("POST", `/v1/webhooks/${id}/test`, { key })).status, 200);
    }
    assert.deepEqual(await counted(api, "webhook_attempts_total"), { 'result="succeeded"': 2 });
    const lines = api.lines.map((line) => JSON.parse(line)).filter(({ event }) =>
      event === "webhook_attempt"
    );
    assert.deepEqual(lines.map(({ endpoint_id, kind }) => [endpoint_id, kind]), [[id, "test"], [id, "test"]]);
  }),
);
