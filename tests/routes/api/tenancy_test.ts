/** Partners and tenants over HTTP. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { type Json, refused, URL_OK, withApi, world } from "./support.ts";

Deno.test(
  "tenants: a partner key's tenants get its partner_id, a platform key's none; the policy has its defaults",
  withApi(async (api) => {
    const { p, platform, lone } = await world(api);
    const mine = await api.call("GET", `/v1/tenants/${p.tenant}`, { key: p.tenantKey });
    assert.equal(mine.body.partner_id, p.id);
    const other = await api.call("GET", `/v1/tenants/${lone}`, { key: platform });
    assert.deepEqual(other.body, {
      id: lone,
      external_id: null,
      svix_id: null,
      metadata: {},
      partner_id: null,
      slug: "lone",
      name: "lone",
      policy: {
        webhook_text_bytes: 16_384,
        retention: { events_days: 30 },
        events_per_second: null,
        event_bytes_per_second: null,
        storage_quota_bytes: null,
        keep_answers: true,
        readable_secrets: false,
        delivery_rules: "standard",
        require_verification: false,
        internal_targets: false,
        endpoint_defaults: { body: "envelope", svix_headers: false },
        endpoint_events: true,
        endpoint_max_per_second: null,
        unknown_types: null,
        max_endpoints: null,
      },
      storage: { bytes: 0, quota_bytes: null, full: false },
      created_at: "2026-10-09T12:00:00.000Z",
      updated_at: "2026-10-09T12:00:00.000Z",
    });
  }),
);

Deno.test(
  "tenants: refused inputs, and a slug is unique, also when two ask at once",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    const table: [reason: string, body: Json, paths: string[]][] = [
      ["nothing", {}, ["slug", "name"]],
      ["capitals", { slug: "Acme", name: "a" }, ["slug"]],
      ["ends in a hyphen", { slug: "acme-", name: "a" }, ["slug"]],
      ["too long", { slug: "a".repeat(64), name: "a" }, ["slug"]],
      ["a malformed partner id", { slug: "a", name: "a", partner_id: "ptn_x" }, [
        "partner_id",
      ]],
      ["text over the cap", { slug: "a", name: "a", policy: { webhook_text_bytes: 65_537 } }, [
        "policy.webhook_text_bytes",
      ]],
      ["no day", { slug: "a", name: "a", policy: { retention: { events_days: 0 } } }, [
        "policy.retention.events_days",
      ]],
      ["unknown policy", { slug: "a", name: "a", policy: { retention: { days: 1 } } }, [
        "policy.retention.days",
      ]],
      ["line break", { slug: "a", name: "a\nb" }, ["name"]],
    ];
    for (const [, body, paths] of table) {
      refused(await api.call("POST", "/v1/tenants", { key, body }), 400, "invalid_request", paths);
    }
    const twice = await Promise.all(
      [1, 2].map(() => api.call("POST", "/v1/tenants", { key, body: { slug: "acme", name: "a" } })),
    );
    assert.deepEqual(twice.map(({ status }) => status).sort(), [201, 409]);
    refused(twice.find(({ status }) => status === 409)!, 409, "already_exists");
  }),
);

Deno.test(
  "tenants: a changed policy sends tenant.policy_updated in the same commit; a changed name does not",
  withApi(async (api) => {
    const { p } = await world(api);
    const path = `/v1/tenants/${p.tenant}`;
    for (const body of [{ name: "New" }, { policy: { webhook_text_bytes: 16_384 } }]) {
      assert.equal((await api.call("PATCH", path, { key: p.tenantKey, body })).body.event, null);
    }
    const events = () => api.call("GET", `${path}/events`, { key: p.tenantKey });
    assert.equal((await events()).body.data.length, 0);
    const changed = await api.call("PATCH", path, {
      key: p.tenantKey,
      body: { policy: { webhook_text_bytes: 0, retention: { events_days: 7 }, keep_answers: false } },
    });
    assert.deepEqual(changed.body.policy, {
      webhook_text_bytes: 0,
      retention: { events_days: 7 },
      events_per_second: null,
      event_bytes_per_second: null,
      storage_quota_bytes: null,
      keep_answers: false,
      readable_secrets: false,
      delivery_rules: "standard",
      require_verification: false,
      internal_targets: false,
      endpoint_defaults: { body: "envelope", svix_headers: false },
      endpoint_events: true,
      endpoint_max_per_second: null,
      unknown_types: null,
      max_endpoints: null,
    });
    const [event] = (await events()).body.data;
    assert.deepEqual([event.type, event.owner_kind, event.sequence], [
      "tenant.policy_updated",
      "platform",
      null,
    ]);
    assert.deepEqual(changed.body.event, { id: event.id, event_id: null, type: event.type, sequence: null });
    const { body } = await api.call("GET", `/v1/events/${event.id}`, { key: p.tenantKey });
    assert.deepEqual(body.data.fields, ["webhook_text_bytes", "retention.events_days", "keep_answers"]);
    assert.deepEqual([body.data.by, body.data.policy_version], ["key", 2]);
    const jobs: Job[] = [];
    for await (const { value } of api.kv.list<Job>({ prefix: jobKeys.jobs() })) jobs.push(value);
    assert.deepEqual(jobs.flatMap((job) => job.kind === "fanout" ? job.events : []), [event.id.slice(4)]);
  }),
);

Deno.test(
  "partners: suspending writes the revision, reactivating moves what is parked back to the job rows",
  withApi(async (api) => {
    const { p, platform: key } = await world(api);
    const hook = { key, body: { url: URL_OK, events: ["*"] } };
    const endpoint = (await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, hook)).body.id;
    const path = `/v1/partners/${p.id}`;
    const revision = async () => (await api.kv.get(endpointKeys.endpointsRevision())).value;
    const before = await revision();
    const suspended = await api.call("PATCH", path, { key, body: { status: "suspended" } });
    assert.equal(suspended.body.status, "suspended");
    assert.notEqual(await revision(), before);
    const item = {
      event: "01" as never,
      id: "evt_01" as never,
      type: "t",
      attempt: 1,
      first: 1,
      replay: false,
    };
    const parked: Job = { v: 1, kind: "deliver", endpoint, items: [item] };
    await api.kv.set(jobKeys.parked(endpoint, "01JD8T4Y0Z3M5Q7R9S1V2W4X6Y" as never), parked);
    await api.call("PATCH", path, { key, body: { name: "Still suspended" } });
    const count = async (prefix: Deno.KvKey) => (await Array.fromAsync(api.kv.list({ prefix }))).length;
    assert.deepEqual([await count(jobKeys.parkedAll()), await count(jobKeys.jobs())], [1, 0]);
    await api.call("PATCH", path, { key, body: { status: "active" } });
    assert.deepEqual([await count(jobKeys.parkedAll()), await count(jobKeys.jobs())], [0, 1]);
  }),
);

Deno.test(
  "partners: refused inputs; a partner reads itself and does not lift its own suspension",
  withApi(async (api) => {
    const { p, q, platform: key } = await world(api);
    refused(await api.call("POST", "/v1/partners", { key, body: {} }), 400, "invalid_request", ["name"]);
    refused(
      await api.call("PATCH", `/v1/partners/${p.id}`, { key, body: { status: "gone" } }),
      400,
      "invalid_request",
      ["status"],
    );
    assert.equal((await api.call("GET", `/v1/partners/${p.id}`, { key: p.key })).body.name, "pp");
    refused(await api.call("GET", `/v1/partners/${q.id}`, { key: p.key }), 404, "partner_not_found");
    refused(
      await api.call("PATCH", `/v1/partners/${p.id}`, { key: p.key, body: { status: "active" } }),
      403,
      "scope_denied",
    );
    const list = await api.call("GET", "/v1/partners", { key });
    assert.deepEqual(list.body.data.map((row: Json) => row.id), [q.id, p.id], "newest first");
  }),
);

Deno.test(
  "your ids: a tenant is made and changed under the application's own id, which works wherever ours does",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    const put = (body: Json) => api.call("PUT", "/v1/tenants/customer_42", { key, body });
    const made = await put({ name: "Acme" });
    assert.deepEqual([made.status, made.body.external_id, made.body.slug, made.body.event], [
      201,
      "customer_42",
      "customer-42",
      null,
    ]);
    const changed = await put({ policy: { webhook_text_bytes: 0 } });
    assert.deepEqual([changed.status, changed.body.id, changed.body.name], [200, made.body.id, "Acme"]);
    assert.equal(changed.body.event.type, "tenant.policy_updated");

    const at = "/v1/tenants/customer_42";
    await api.call("PUT", `${at}/event-types/order.paid`, { key, body: { schema: true, example: 1 } });
    const endpoint = await api.call("POST", `${at}/webhooks`, { key, body: { url: URL_OK, events: ["*"] } });
    assert.equal(endpoint.body.tenant_id, made.body.id);
    const event = await api.call("POST", `${at}/owners/o/events`, {
      key,
      body: { type: "order.paid", data: 1 },
    });
    assert.equal(event.body.owner.tenant_id, made.body.id);
    const minted = await api.call("POST", "/v1/keys", {
      key,
      body: { name: "theirs", level: "tenant", tenant_id: "customer_42", permissions: ["tenants:manage"] },
    });
    assert.equal(minted.body.tenant_id, made.body.id);
    const listed = await api.call("GET", "/v1/keys?tenant_id=customer_42", { key });
    assert.equal(listed.body.data.length, 1);
    const own = await api.call("GET", at, { key: minted.body.secret });
    assert.equal(own.body.id, made.body.id, "the tenant's own key knows it by the same name");
    refused(await api.call("GET", "/v1/tenants/customer_43", { key }), 404, "tenant_not_found");
    const more = await api.call("PUT", "/v1/tenants/customer_43", { key: minted.body.secret, body: {} });
    refused(more, 404, "tenant_not_found");
  }),
);

Deno.test(
  "your ids: each partner has names of its own, and nobody learns from a name what others have",
  withApi(async (api) => {
    const { platform, p, q } = await world(api);
    const ids = [];
    for (const key of [platform, p.key, q.key]) {
      const { status, body } = await api.call("PUT", "/v1/tenants/shop", { key, body: {} });
      assert.equal(status, 201, "the name of another partner's is free");
      ids.push(body.id);
      assert.equal((await api.call("GET", "/v1/tenants/shop", { key })).body.id, body.id);
    }
    assert.equal(new Set(ids).size, 3);
  }),
);

Deno.test(
  "your ids: a tenant that is there may be given one, once; two requests make one tenant; odd ones are refused",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    const patch = (external_id: string) =>
      api.call("PATCH", `/v1/tenants/${lone}`, { key, body: { external_id } });
    assert.equal((await patch("customer_1")).body.external_id, "customer_1");
    assert.equal((await api.call("GET", "/v1/tenants/customer_1", { key })).body.id, lone);
    refused(await patch("customer_2"), 409, "invalid_state");
    refused(
      await api.call("POST", "/v1/tenants", {
        key,
        body: { slug: "other", name: "Other", external_id: "customer_1" },
      }),
      409,
      "already_exists",
    );

    const both = await Promise.all(
      ["a", "b"].map((name) => api.call("PUT", "/v1/tenants/new", { key, body: { name } })),
    );
    assert.deepEqual(both.map(({ status }) => status).sort(), [200, 201]);
    assert.equal(both[0]!.body.id, both[1]!.body.id);

    await api.call("POST", "/v1/tenants", { key, body: { slug: "e-f", name: "E" } });
    const beside = await api.call("PUT", `/v1/tenants/${encodeURIComponent("É/f!")}`, { key, body: {} });
    assert.match(beside.body.slug, /^e-f-[0-9a-z]{8}$/, "a slug that nobody chose gives way");
    for (const odd of ["ten_1", "a%00b", "x".repeat(257)]) {
      refused(await api.call("PUT", `/v1/tenants/${odd}`, { key, body: {} }), 400, "invalid_request");
    }
  }),
);

Deno.test(
  "your ids: no tenant gives itself a name, which might be another customer's",
  withApi(async (api) => {
    const { platform, p, lone, loneKey } = await world(api);
    await api.call("PUT", "/v1/tenants/customer_1", { key: platform, body: {} });
    for (const external_id of ["customer_1", "customer_2"]) {
      for (const [tenant, key] of [[lone, loneKey], [p.tenant, p.tenantKey]] as const) {
        const taken = await api.call("PATCH", `/v1/tenants/${tenant}`, { key, body: { external_id } });
        refused(taken, 403, "scope_denied");
      }
    }
    const named = await api.call("PATCH", `/v1/tenants/${p.tenant}`, {
      key: p.key,
      body: { external_id: "customer_1" },
    });
    assert.equal(named.body.external_id, "customer_1", named.text);
  }),
);

Deno.test(
  "your ids: a portal link may be the first that a new customer gets",
  withApi(async (api) => {
    const { platform, p, loneKey } = await world(api);
    const narrow = (await api.key({ permissions: ["webhooks:manage"] })).secret;
    const link = (tenant: string, key: string, mode = "read") =>
      api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body: { mode } });
    for (const key of [loneKey, p.tenantKey, narrow]) {
      refused(await link("customer_1", key), 404, "tenant_not_found");
    }
    refused(await link(`ten_${"0".repeat(26)}`, platform), 404, "tenant_not_found");
    refused(await link("customer_1", platform, "wrong"), 400, "invalid_request", ["mode"]);
    const read = (key: string) => api.call("GET", "/v1/tenants/customer_1", { key });
    refused(await read(platform), 404, "tenant_not_found");
    for (const key of [platform, p.key]) {
      const made = await link("customer_1", key);
      assert.equal(made.status, 201, made.text);
      assert.equal((await read(key)).body.partner_id, key === p.key ? p.id : null);
    }
  }),
);
