/** One of each resource that takes a PATCH, with its optional settings in use, so that a wiped field shows. */
import { type Call, expecting, type Json } from "../../../../e2e/process/support/api.ts";
import { eventually } from "../../../../support/within.ts";

/** What each life cycle changes. */
export const CHANGES: Record<string, Json> = {
  partner: { name: "Changed" },
  tenant: { name: "Changed" },
  endpoint: { description: "Changed" },
  type: { description: "Changed" },
  tenantType: { description: "Changed" },
  recovery: { state: "cancelled" },
};

export async function loadedResources(call: Call, url: string) {
  const partner = await expecting(201, call("POST", "/v1/partners", { name: "Partner" }));
  await expecting(200, call("PATCH", `/v1/partners/${partner.id}`, { status: "suspended" }));
  const tenant = "/v1/tenants/loaded", metadata = { plan: "pro" };
  const policy = {
    max_endpoints: 7,
    events_per_second: 900,
    storage_quota_bytes: 2 ** 33,
    keep_answers: false,
  };
  await expecting(201, call("PUT", tenant, { name: "Tenant", metadata, policy }));
  const type = "/v1/event-types/loaded.shared", tenantType = `${tenant}/event-types/loaded.own`;
  const details = {
    description: "Type",
    deprecated: true,
    group: "orders",
    feature_flags: ["beta"],
    schemas: { 1: {} },
  };
  await expecting(201, call("PUT", type, { ...details, schema: { type: "object" }, example: { a: 1 } }));
  await expecting(201, call("PUT", tenantType, { ...details, schema: true, example: [1] }));
  const { id } = await expecting(
    201,
    call("POST", `${tenant}/webhooks`, {
      url,
      events: ["loaded.shared"],
      external_id: "loaded",
      metadata,
      channels: ["eu"],
      filter: { a: 1 },
      max_per_second: 2.5,
      ordering: "owner",
      retry_schedule: [60, 120],
      timeout_seconds: 9,
      success_statuses: [302],
      catch_up: false,
      body: "data",
      svix_headers: true,
      headers: { "X-Team": "orders" },
      signature_versions: ["v1", "v1a"],
      legacy_signature: { header: "X-Signature", value: "{hex}", secret: "a legacy secret of some length" },
      auth: {
        type: "oauth2",
        token_url: url,
        client_id: "id",
        client_secret: "secret",
        scopes: "a b",
        extra_params: { a: "1", b: ["2", "3"] },
      },
    }),
  );
  const { webhook_id: RECOVERING, id: RECOVERY } = await pausedRecovery(call, url);
  const endpoint = `/v1/webhooks/${id}`, recovery = `/v1/webhooks/${RECOVERING}/recoveries/${RECOVERY}`;
  return {
    ids: { PARTNER: partner.id, ENDPOINT: id, RECOVERING, RECOVERY },
    paths: { partner: `/v1/partners/${partner.id}`, tenant, endpoint, type, tenantType, recovery },
  };
}

/** Its endpoint is paused, so the recovery cannot finish. */
async function pausedRecovery(call: Call, url: string) {
  const { id } = await expecting(
    201,
    call("POST", "/v1/tenants/loaded/webhooks", { url: `${url}/2`, events: ["loaded.own"] }),
  );
  const endpoint = `/v1/webhooks/${id}`, recoveries = `${endpoint}/recoveries`;
  await expecting(200, call("PATCH", endpoint, { enabled: false }));
  await expecting(201, call("POST", "/v1/events", { tenant: "loaded", type: "loaded.own", data: {} }));
  await eventually(
    "the missed event",
    async () => (await expecting(200, call("POST", recoveries, { dry_run: true }))).count === 1,
  );
  await expecting(200, call("PATCH", endpoint, { enabled: true, paused: true }));
  const recovery = await expecting(
    202,
    call("POST", recoveries, { what: ["missed"], types: ["loaded.own"] }),
  );
  return await expecting(200, call("PATCH", `${recoveries}/${recovery.id}`, { state: "paused" }));
}
