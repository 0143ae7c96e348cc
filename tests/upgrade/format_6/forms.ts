/** Every request that waits for store format 6, and the new ones that do not. */
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../../lib/limits.ts";
import { formatSecret } from "../../../lib/signing.ts";
import type { Site } from "../../accounts/deletion/support.ts";

export type Form = [what: string, method: string, path: string, body?: object];

/** What the requests need: a tenant `acme` with an endpoint and an event, and a tenant `full` at 20 endpoints. */
export interface Scene {
  url: string;
  endpoint: string;
  event: string;
}

export async function sceneOf(ok: Site["ok"], url: string): Promise<Scene> {
  const plain = { url, events: ["*"] };
  await ok("PUT", "/v1/event-types/order.paid", {});
  for (const name of ["acme", "full"]) await ok("PUT", `/v1/tenants/${name}`, {});
  for (let i = 0; i < MAX_ENDPOINTS_PER_SCOPE_OWNER; i++) {
    await ok("POST", "/v1/tenants/full/webhooks", plain);
  }
  const { id } = await ok("POST", "/v1/tenants/acme/webhooks", plain);
  const { event } = await ok("POST", "/v1/events", { tenant: "acme", type: "order.paid", data: {} });
  return { url, endpoint: id, event: event.id };
}

const TENANT = "/v1/tenants/acme", APP = "/api/v1/app/acme", TYPES = "/api/v1/event-type";
const secret = formatSecret(new Uint8Array(65));

const ENDPOINT_FIELDS = { channels: ["eu"], body: "data", svix_headers: true };
const POLICY_FIELDS = {
  max_endpoints: 5,
  readable_secrets: true,
  endpoint_defaults: { body: "data" },
  endpoint_events: false,
  endpoint_max_per_second: 5,
  unknown_types: "refuse",
};
const TYPE_FIELDS = {
  archived: true,
  deprecated: true,
  group: "a",
  feature_flags: ["a"],
  schemas: { 1: {} },
};

const each = (fields: object, forms: (name: string, field: object) => Form[]): Form[] =>
  Object.entries(fields).flatMap(([name, value]) => forms(name, { [name]: value }));

/** In an order in which each succeeds once the store has format 6. */
export function gatedForms({ url, endpoint, event }: Scene): Form[] {
  const plain = { url, events: ["*"] }, webhook = `/v1/webhooks/${endpoint}`;
  const withChannels = { type: "order.paid", data: {}, channels: ["eu"] };
  const message = { eventType: "order.paid", payload: {} }, application = { name: "New", uid: "new" };
  const spec = { openapi: "3.1.0", webhooks: { "order.imported": { post: { description: "Imported" } } } };
  return [
    ...each(ENDPOINT_FIELDS, (name, field) => [
      [name, "POST", `${TENANT}/webhooks`, { ...plain, ...field }],
      [name, "PATCH", webhook, field],
    ]),
    ["a long secret", "POST", `${TENANT}/webhooks`, { ...plain, secret }],
    ["a long secret", "POST", `${webhook}/rotate-secret`, { secret }],
    ["a 21st endpoint", "POST", "/v1/tenants/full/webhooks", plain],
    ["channels", "POST", "/v1/events", { tenant: "acme", ...withChannels }],
    ["channels", "POST", `${TENANT}/owners/a/events`, withChannels],
    ["channels", "POST", `${TENANT}/owners/a/events/batch`, {
      events: [{ type: "order.paid", data: {} }, withChannels],
    }],
    ["an application", "POST", "/api/v1/app", { name: "Other" }],
    ["an application", "PUT", "/api/v1/app/put", { name: "Put", uid: "put" }],
    ["an application's rate", "PATCH", APP, { throttleRate: 3 }],
    ["an endpoint", "POST", `${APP}/endpoint`, { url }],
    ["channels", "PATCH", `${APP}/endpoint/${endpoint}`, { channels: ["us"] }],
    ["a message", "POST", `${APP}/msg`, message],
    ["a message of a new type", "POST", `${APP}/msg`, { ...message, eventType: "order.new" }],
    ["a message with its application", "POST", "/api/v1/app/new/msg", { ...message, application }],
    ["an application token", "POST", "/api/v1/auth/app-portal-access/acme", {}],
    ["the end of tokens", "POST", "/api/v1/auth/app/acme/expire-all", {}],
    ["an erased payload", "DELETE", `${APP}/msg/${event}/content`],
    ["schemas", "POST", TYPES, { name: "order.sent", description: "", schemas: { 1: {} } }],
    ["an import", "POST", `${TYPES}/import/openapi`, { spec }],
    ["an archived type", "DELETE", `${TYPES}/order.paid`],
    ...each(TYPE_FIELDS, (name, field) => [
      [name, "PUT", `${TENANT}/event-types/with.${name}`, field],
      [name, "PATCH", "/v1/event-types/order.paid", field],
    ]),
    ...each(POLICY_FIELDS, (name, policy) => [
      [name, "PUT", `/v1/tenants/with-${name}`, { policy }],
      [name, "PATCH", TENANT, { policy }],
    ]),
    ["a deletion", "DELETE", "/v1/tenants/full"],
    ["a deletion", "DELETE", APP],
  ];
}

/** Release 0.7.0 obeys these, or keeps them when it rewrites the row. */
export function openForms({ url, endpoint }: Scene): Form[] {
  const labels = { metadata: { team: "a" }, external_id: "billing" };
  const large = {
    description: "d".repeat(2_000),
    max_per_second: 65_535,
    headers: { "X-Token": "t".repeat(4_096) },
  };
  const defaults = {
    readable_secrets: false,
    endpoint_events: true,
    unknown_types: null,
    max_endpoints: null,
  };
  return [
    ["a tenant's labels", "PATCH", TENANT, {
      metadata: { plan: "pro" },
      svix_id: "app_1",
      name: "n".repeat(1_024),
    }],
    ["a policy's defaults", "PATCH", TENANT, { policy: defaults }],
    ["an endpoint's labels", "PATCH", `/v1/webhooks/${endpoint}`, labels],
    ["larger settings", "PATCH", `/v1/webhooks/${endpoint}`, large],
    ["the default format", "POST", `${TENANT}/webhooks`, {
      url,
      events: ["*"],
      body: "envelope",
      svix_headers: false,
      channels: null,
    }],
    ["no channel", "POST", "/v1/events", { tenant: "acme", type: "order.paid", data: {}, channels: [] }],
    ["a long event id", "POST", "/v1/events", {
      tenant: "acme",
      type: "order.paid",
      data: {},
      event_id: "e".repeat(256),
    }],
    ["a long description", "PUT", "/v1/event-types/order.long", {
      description: "d".repeat(8_000),
      archived: false,
    }],
    ["a plain type", "POST", TYPES, { name: "order.plain", description: "Plain" }],
  ];
}
