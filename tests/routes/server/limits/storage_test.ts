/** A tenant that may store no more: what is refused, what is said, and what still works. */
import assert from "node:assert/strict";
import { goodRequest, nameOf, things } from "../../api/things.ts";
import { refused, withApi, world } from "../../api/support.ts";

/** Every row whose request brings a tenant new events. */
const APPENDS = [
  "PATCH /v1/identities/{identity_id}",
  "POST /v1/events",
  "POST /v1/events/batch",
  "POST /v1/identities/{identity_id}/addresses",
  "POST /v1/identities/{identity_id}/addresses/{address_id}/activate",
  "POST /v1/identities/{identity_id}/addresses/{address_id}/promote",
  "POST /v1/identities/{identity_id}/events",
  "POST /v1/identities/{identity_id}/messages",
  "POST /v1/identities/{identity_id}/messages/{message_id}/outcomes",
  "POST /v1/identities/{identity_id}/messages/{message_id}/release",
  "POST /v1/identities/{identity_id}/messages/{message_id}/reprocess",
  "POST /v1/identities/{identity_id}/messages/{message_id}/triage",
  "POST /v1/identities/{identity_id}/resume",
  "POST /v1/identities/{identity_id}/suppressions",
  "POST /v1/relay/events",
  "POST /v1/tenants/{tenant_id}/domains",
  "POST /v1/tenants/{tenant_id}/identities",
  "POST /v1/tenants/{tenant_id}/owners/{key}/events",
  "POST /v1/tenants/{tenant_id}/owners/{key}/events/batch",
  "POST /v1/tenants/{tenant_id}/platform-events",
];

Deno.test(
  "storage: a full tenant is refused on every route that appends, and on no other",
  withApi(async (api) => {
    const { ids, keys } = await things(api), key = keys.platform!;
    const policy = { storage_quota_bytes: 1 };
    await api.call("PATCH", `/v1/tenants/${ids.tenant_id}`, { key, body: { policy } });
    const full: string[] = [];
    // What ends something comes after all that needs it.
    const ends = [
      /retire$/,
      /erasure/,
      /^DELETE/,
      /^DELETE .v1.webhooks.{webhook_id}$/,
      /^DELETE .v1.identities/,
      /^DELETE .v1.tenants.{tenant_id}$/,
    ];
    const last = (name: string) => ends.findLastIndex((end) => end.test(name));
    const rows = api.rows.filter((row) => row.method !== "GET" && row.path.startsWith("/v1/"))
      .sort((a, b) => last(nameOf(a)) - last(nameOf(b)));
    for (const row of rows) {
      const { first, method, path, body } = await goodRequest(row, ids);
      if (first !== undefined) await api.call(...first, { key });
      const answer = await api.call(method, path, { key, body });
      if (answer.body?.data?.[0]?.error?.code === "storage_full") full.push(nameOf(row)); // it answers each event by itself
      else if (answer.status === 429) {
        refused(answer, 429, "storage_full");
        full.push(nameOf(row));
      } else assert.ok(answer.status < 300, `${nameOf(row)}: ${answer.text}`);
    }
    assert.deepEqual(full.sort(), APPENDS);
  }),
);

Deno.test(
  "storage: the refusal says which quota, how full, what to do and when to come again; a repeat is answered",
  withApi(async (api) => {
    const { platform, p } = await world(api), tenant = `/v1/tenants/${p.tenant}`;
    const events = `${tenant}/owners/cart-1/events`, event_id = `evt_${api.services.ids.ulid()}`;
    await api.call("PUT", `${tenant}/event-types/order.paid`, {
      key: p.tenantKey,
      body: { schema: true, example: 1 },
    });
    const sent = { key: p.tenantKey, body: { type: "order.paid", data: "x".repeat(2_000), event_id } };
    assert.equal((await api.call("POST", events, sent)).status, 201);
    const quota = (storage_quota_bytes: number | null, key = platform) =>
      api.call("PATCH", tenant, { key, body: { policy: { storage_quota_bytes } } });
    refused(await quota(1_000, p.tenantKey), 403, "scope_denied");
    refused(await quota(0, p.key), 403, "scope_denied");
    const set = await quota(1_000);
    assert.equal(set.body.policy.storage_quota_bytes, 1_000);
    const { storage } = (await api.call("GET", tenant, { key: platform })).body;
    assert.deepEqual(storage, { bytes: storage.bytes, quota_bytes: 1_000, full: true });
    assert.ok(storage.bytes > 3_000 && storage.bytes < 4_000, storage.bytes);
    assert.deepEqual((await api.call("GET", "/v1/tenants", { key: p.key })).body.data[0].storage, storage);

    const again = await api.call("POST", events, sent);
    assert.deepEqual([again.status, again.body.duplicate], [200, true], "it is stored already");
    const next = { key: p.tenantKey, body: { type: "order.paid", data: 1 } };
    const answer = await api.call("POST", events, next);
    refused(answer, 429, "storage_full");
    const { message, fix, retryable, details } = answer.body.error;
    assert.match(
      message,
      /^Cannot accept the event: the tenant stores 3\.\d kB, and its quota is 1 kB\.$/,
    );
    assert.match(fix, /storage_quota_bytes raised.+retention\.events_days.+Erasures/);
    assert.deepEqual([retryable, answer.headers.get("retry-after")], [true, "60"]);
    assert.deepEqual(details, { limit: "storage_quota", stored_bytes: storage.bytes, quota_bytes: 1_000 });

    const { text } = await api.call("GET", "/metrics", { key: platform });
    assert.match(text, new RegExp(`^storage_largest_tenant_bytes ${storage.bytes}$`, "m"));
    assert.match(text, /^storage_fullest_quota_ratio 3\.\d+$/m);
    assert.equal((await quota(null)).body.policy.storage_quota_bytes, null);
    assert.equal((await api.call("POST", events, next)).status, 201);
  }),
);
