/**
 * One of everything that a path, a query or a body can name, all of one tenant. And for each row of the route
 * table a request that succeeds for whoever reaches what it names. Every test that walks the route table
 * starts from here. A new row is described here only where its schemas do not say enough.
 */
import * as fc from "fast-check";
import assert from "node:assert/strict";
import * as z from "zod";
import { signToken } from "../../../actors/doctor/concurrency/token.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys, type RecoveryRow } from "../../../lib/store/rows/recoveries.ts";
import { deletionKeys } from "../../../lib/store/rows/tenants.ts";
import type { Route } from "../../../routes/server/table.ts";
import { fromSchema } from "./requests/from_schema.ts";
import { eventually } from "../../support/within.ts";
import { type Api, type Json, prefixOf, URL_OK, world } from "./support.ts";

export type Who =
  | "no key"
  | "revoked key"
  | "expired key"
  | "platform"
  | "own partner"
  | "other partner"
  | "own tenant"
  | "sibling tenant"
  | "other partner's tenant"
  | "nobody's tenant"
  | "own identity"
  | "other identity";

export interface Things {
  /** By the name of the parameter. */
  ids: Record<string, string>;
  keys: Record<Who, string | undefined>;
}

/** Ids in the paths of rows that need a thing in another state than the common one. */
const QUARANTINED = "quarantined_id", OUTBOUND = "outbound_id", ACTIVE = "active_address_id";
/** Name of an event type that every tenant has. */
const SHARED = "shared_type";

export async function things(api: Api): Promise<Things> {
  const w = await world(api), tenant = w.p.tenant, key = w.p.tenantKey;
  const made = async (method: string, path: string, body?: Json, field?: string): Promise<Json> => {
    const answer = await api.call(method, path, { key, body });
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
    return field === undefined ? answer.body : answer.body[field];
  };
  const identity = async (display_name: string) =>
    (await made("POST", `/v1/tenants/${tenant}/identities`, {
      display_name,
      address: `${display_name}@example.com`,
    }, "identity")).id;
  const own = await identity("ada"), other = await identity("bob");
  const mailbox = `/v1/identities/${own}`;
  const message = async (more: Json = {}) => (await made("POST", `${mailbox}/messages`, {
    from: { address: "eve@example.org" },
    to: [{ address: "ada@example.com" }],
    subject: "s",
    text: "t",
    ...more,
  }));
  const received = await message();
  const address = async (name: string) =>
    (await made("POST", `${mailbox}/addresses`, { address: `${name}@example.com` }, "address")).id;
  const active = await address("second");
  await made("POST", `${mailbox}/addresses/${active}/activate`);
  await api.call("PATCH", `/v1/tenants/${tenant}`, {
    key: w.platform,
    body: { policy: { readable_secrets: true } },
  });
  const endpoint = await made("POST", `/v1/tenants/${tenant}/webhooks`, { url: URL_OK, events: ["*"] });
  const delivery = await made("POST", `/v1/webhooks/${endpoint.id}/test`);
  await made("PUT", `/v1/tenants/${tenant}/event-types/order.paid`, { schema: true, example: 1 });
  const forAll = await api.call("PUT", "/v1/event-types/parcel.sent", {
    key: w.platform,
    body: { schema: true, example: 1 },
  });
  assert.equal(forAll.status, 201, forAll.text);
  const doomed = await message();
  const erasure = await made("POST", "/v1/erasure-requests", {
    tenant_id: tenant,
    scope: "message",
    identity_id: own,
    message_id: doomed.message.id,
    reason: "asked",
  }, "erasure_request");
  const minted = await made("POST", "/v1/keys", {
    name: "read",
    level: "tenant",
    permissions: ["audit:read"],
  });
  const letter = api.services.ids.next("deadLetter"), damaged = api.services.ids.next("deadLetter");
  for (const id of [letter, damaged]) {
    await api.kv.set(jobKeys.deadLetter(id), {
      id,
      ...id === damaged && { damage: { key: ["probe"], state: "removed" } },
      job: { v: 1, kind: "fanout", events: [] },
      error: "fan_out_failed",
      created_at: api.now,
    });
  }
  const { resend_id } = await made("POST", `/v1/webhooks/${endpoint.id}/resend`, {
    status: "missed",
    track: true,
  });
  const recovery = await made("POST", `/v1/webhooks/${endpoint.id}/recoveries`);
  const recoveryKey = recoveryKeys.recovery(endpoint.id, recovery.id);
  await eventually(
    "the recovery is done",
    async () => (await api.kv.get<RecoveryRow>(recoveryKey)).value?.state === "done",
  );
  await api.kv.set(recoveryKey, {
    ...(await api.kv.get<RecoveryRow>(recoveryKey)).value!,
    state: "paused",
  });
  const keyOf = async (spec: Json) => (await api.key(spec)).secret;
  const revoked = await api.key({ level: "tenant", tenant_id: tenant });
  await api.call("PUT", "/v1/payload-versions", { key: w.platform, body: { versions: ["2026-04"] } });
  const gone = await api.call("DELETE", `/v1/keys/${revoked.row.id}`, { key: w.platform });
  assert.equal(gone.status, 204, gone.text);
  const expired = await keyOf({ level: "tenant", tenant_id: tenant, expires_at: api.now + 1 });
  api.now += 2;
  const sibling = await api.tenant(w.p.key, "pp-two");
  const deleted = api.services.ids.next("tenant");
  await api.kv.set(deletionKeys.deletion(deleted), {
    tenant_id: deleted,
    partner_id: w.p.id,
    requested_at: api.now,
    completed_at: api.now,
  });
  api.services.alerts = { wake() {} } as typeof api.services.alerts; // addresses are accepted, and their e-mails stay in the store
  const recipient = async (base: string, address: string) =>
    (await made("POST", `${base}/alert-recipients`, { addresses: [address] }, "data"))[0].id;
  const ids: Things["ids"] = {
    deleted_tenant_id: deleted,
    tenant_id: tenant,
    partner_id: w.p.id,
    identity_id: own,
    message_id: received.message.id,
    [QUARANTINED]: (await message({ quarantine_reason: "spam" })).message.id,
    [OUTBOUND]: (await message({ direction: "outbound", from: { address: "ada@example.com" } })).message.id,
    address_id: await address("third"),
    [ACTIVE]: active,
    webhook_id: endpoint.id,
    delivery_id: delivery.id,
    recovery_id: recovery.id,
    resend_id,
    source_id: (await api.call("POST", `/v1/tenants/${tenant}/sources`, {
      key: w.platform,
      body: { name: "github", provider: "github" },
    })).body.id,
    recipient_id: await recipient(`/v1/webhooks/${endpoint.id}`, "ops@example.com"),
    tenant_recipient_id: await recipient(`/v1/tenants/${tenant}`, "it@example.com"),
    event_id: received.events[0].id,
    custom_event_id: (await made("POST", `/v1/tenants/${tenant}/owners/erased/events`, event, "event")).id,
    payload_erasure_id: await made(
      "POST",
      `/v1/tenants/${tenant}/payload-erasures`,
      { owner_id: "nobody" },
      "id",
    ),
    domain_id: (await made("POST", `/v1/tenants/${tenant}/domains`, { name: "example.com" }, "domain")).id,
    erasure_request_id: erasure.id,
    export_id: (await made("POST", "/v1/exports", { tenant_id: tenant }, "export")).id,
    key_id: minted.id,
    operator_id: minted.id,
    dead_letter_id: letter,
    damaged,
    user_id: `usr_${api.services.ids.ulid()}`,
    name: "order.paid",
    [SHARED]: "parcel.sent",
    key: "cart-1",
    token: signToken({ kind: "quick", until: 10 ** 14, run: "0".repeat(16) }, api.services.config.hashKey),
    tutorial: "concepts",
    guide: "produce-events",
    runbook: "reverse-proxy",
    topic: "postgres-urls",
    page: "api.md",
    picture: "console-event.webp",
    part: "built-in-events",
    payload_version: "2026-04",
  };
  for (const { path, params, scope } of api.rows) {
    if (typeof scope !== "object" || scope.by !== "owner" || Object.hasOwn(ids, scope.param)) continue;
    // An owner of another kind: the row that adds one to a tenant makes it.
    const adds = `POST /v1/tenants/{tenant_id}/${path.split("/")[2]}`;
    const row = api.rows.find((row) => nameOf(row) === adds);
    assert.ok(row !== undefined, `say here what {${scope.param}} of ${path} is`);
    const good = await goodRequest(row, ids), answer = await made(good.method, good.path, good.body);
    const [id] = new RegExp(`${prefixOf(params[scope.param]!)}_\\w{26}`).exec(JSON.stringify(answer)) ?? [];
    assert.ok(id !== undefined, `${adds} answers no id`);
    ids[scope.param] = id;
  }
  return {
    ids,
    keys: {
      "no key": undefined,
      "revoked key": revoked.secret,
      "expired key": expired,
      platform: w.platform,
      "own partner": w.p.key,
      "other partner": w.q.key,
      "own tenant": w.p.tenantKey,
      "sibling tenant": await keyOf({ level: "tenant", tenant_id: sibling }),
      "other partner's tenant": w.q.tenantKey,
      "nobody's tenant": w.loneKey,
      "own identity": await keyOf({ level: "identity", identity_id: own }),
      "other identity": await keyOf({ level: "identity", identity_id: other }),
    },
  };
}

export interface Good {
  method: string;
  path: string;
  body?: Json;
  /** What has to be done first, by a platform key. */
  first?: [method: string, path: string];
}

/** What a row's good request needs besides its path: a body, a query, other ids in the path. */
interface Particular {
  body?: (ids: Things["ids"]) => Json;
  query?: (ids: Things["ids"]) => string;
  /** Parameter → the name of the id it takes here. */
  with?: Record<string, string>;
  first?: (ids: Things["ids"]) => [method: string, path: string];
}

const endpointBody = () => ({ url: URL_OK, events: ["*"] });
const event = { type: "order.paid", data: 1 };

const CONFIG = { entries: [{ section: "branding", name: "", settings: { name: "From a file" } }] };

/** Every row that takes more than its path and any body that fits its schema. */
const PARTICULARS: Record<string, Particular> = {
  "PUT /v1/webhooks/{webhook_id}/transformation": {
    body: () => ({ code: "export default () => ({ body: 1 })" }),
  },
  "POST /v1/webhooks/{webhook_id}/transformation/try": {
    body: () => ({ code: "export default () => ({ body: 1 })" }),
  },
  "POST /v1/platform/dlq/{dead_letter_id}/discard": { with: { dead_letter_id: "damaged" } },
  "POST /v1/tenants": { body: () => ({ slug: "new", name: "New" }) },
  "PUT /v1/tenants/{tenant_id}": { body: () => ({ name: "New" }) },
  "PATCH /v1/tenants/{tenant_id}": { body: () => ({ name: "New" }) },
  "PUT /v1/import-records": { body: () => ({ name: "application:app_1", digests: { name: "a" } }) },
  "POST /v1/partners": { body: () => ({ name: "New" }) },
  "PATCH /v1/partners/{partner_id}": { body: () => ({ name: "New" }) },
  "POST /v1/keys": {
    body: ({ identity_id }) => ({ name: "n", level: "identity", identity_id, permissions: ["events:read"] }),
  },
  "GET /v1/keys": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/listen": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/status": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/usage": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/rejected-events": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/audit-events": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/export/audit-events": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "GET /v1/export/failed-attempts": { query: ({ tenant_id }) => `tenant_id=${tenant_id}` },
  "POST /v1/webhooks": { body: endpointBody },
  "POST /v1/tenants/{tenant_id}/webhooks": { body: endpointBody },
  "PATCH /v1/webhooks/{webhook_id}": { body: () => ({ description: "New" }) },
  "POST /v1/webhooks/{webhook_id}/replay": { body: ({ event_id }) => ({ event_ids: [event_id] }) },
  "POST /v1/webhooks/{webhook_id}/skip": { body: ({ event_id }) => ({ event_id }) },
  "PATCH /v1/webhooks/{webhook_id}/recoveries/{recovery_id}": { body: () => ({ state: "cancelled" }) },
  "PUT /v1/tenants/{tenant_id}/notification-preferences/{user_id}": {
    body: () => ({ kind: "new_mail", mode: "on" }),
  },
  "POST /v1/tenants/{tenant_id}/identities": { body: () => ({ display_name: "New" }) },
  "PATCH /v1/identities/{identity_id}": { body: () => ({ display_name: "New" }) },
  "POST /v1/identities/{identity_id}/resume": {
    first: ({ identity_id }) => ["POST", `/v1/identities/${identity_id}/pause`],
  },
  "POST /v1/identities/{identity_id}/addresses": { body: () => ({ address: "new@example.com" }) },
  "POST /v1/identities/{identity_id}/addresses/{address_id}/retire": { with: { address_id: ACTIVE } },
  "POST /v1/identities/{identity_id}/addresses/{address_id}/promote": { with: { address_id: ACTIVE } },
  "POST /v1/identities/{identity_id}/messages": { body: () => ({ from: { address: "eve@example.org" } }) },
  "POST /v1/identities/{identity_id}/messages/{message_id}/release": { with: { message_id: QUARANTINED } },
  "POST /v1/identities/{identity_id}/messages/{message_id}/triage": {
    body: () => ({ needs_reply: true, priority: "high", category: null }),
  },
  "POST /v1/identities/{identity_id}/messages/{message_id}/outcomes": {
    with: { message_id: OUTBOUND },
    body: () => ({ outcome: "sent", provider: "p" }),
  },
  "POST /v1/identities/{identity_id}/suppressions": { body: () => ({ address: "no@example.org" }) },
  "POST /v1/identities/{identity_id}/events": {
    body: ({ identity_id }) => ({ type: "identity.key_created", data: { identity_id, kid: "k1" } }),
  },
  "POST /v1/tenants/{tenant_id}/domains": { body: () => ({ name: "example.net" }) },
  "POST /v1/domains/{domain_id}/checks": { body: () => ({ result: "healthy" }) },
  "PUT /v1/tenants/{tenant_id}/event-types/{name}": { body: () => ({ schema: true, example: 1 }) },
  "PUT /v1/event-types/{name}": { with: { name: SHARED }, body: () => ({ schema: true, example: 1 }) },
  "PATCH /v1/event-types/{name}": {
    with: { name: SHARED },
    first: (ids) => ["PUT", `/v1/event-types/${ids[SHARED]}`],
    body: () => ({ archived: true }),
  },
  "PATCH /v1/tenants/{tenant_id}/event-types/{name}": { body: () => ({ archived: true }) },
  "GET /v1/event-types/{name}": { with: { name: SHARED } },
  "DELETE /v1/event-types/{name}": {
    with: { name: SHARED },
    first: (ids) => ["PUT", `/v1/event-types/${ids[SHARED]}`],
  },
  "POST /v1/erasure-requests": {
    body: ({ tenant_id, identity_id, message_id }) => ({
      tenant_id,
      scope: "message",
      identity_id,
      message_id,
      reason: "asked",
    }),
  },
  "DELETE /v1/events/{event_id}/payload": { with: { event_id: "custom_event_id" } },
  "POST /v1/tenants/{tenant_id}/payload-erasures": { body: () => ({ owner_id: "nobody" }) },
  "POST /v1/exports": { body: ({ tenant_id }) => ({ tenant_id }) },
  "POST /v1/tenants/{tenant_id}/owners/{key}/events": { body: () => event },
  "POST /v1/tenants/{tenant_id}/owners/{key}/events/batch": { body: () => ({ events: [event] }) },
  "POST /v1/events": { body: ({ tenant_id }) => ({ ...event, tenant: tenant_id }) },
  "POST /v1/events/batch": { body: ({ tenant_id }) => ({ events: [{ ...event, tenant: tenant_id }] }) },
  "POST /v1/tenants/{tenant_id}/platform-events": {
    body: ({ user_id }) => ({ type: "member.joined", data: { user_id, role: "admin" } }),
  },
  "POST /v1/tenants/{tenant_id}/portal-links": { body: () => ({ mode: "read" }) },
  "POST /v1/webhooks/{webhook_id}/alert-recipients": { body: () => ({ addresses: ["new@example.com"] }) },
  "POST /v1/tenants/{tenant_id}/alert-recipients": { body: () => ({ addresses: ["new@example.com"] }) },
  "POST /v1/tenants/{tenant_id}/alert-recipients/{recipient_id}/resend": {
    with: { recipient_id: "tenant_recipient_id" },
  },
  "DELETE /v1/tenants/{tenant_id}/alert-recipients/{recipient_id}": {
    with: { recipient_id: "tenant_recipient_id" },
  },
  "POST /v1/tenants/{tenant_id}/sources": { body: () => ({ name: "stripe", provider: "stripe" }) },
  "PATCH /v1/sources/{source_id}": { body: () => ({ secrets: ["s"] }) },
  "PUT /v1/payload-versions": { body: () => ({ versions: ["2026-04", "2026-10"] }) },
  "PUT /v1/portal-options": { body: () => ({ disabled_kinds: ["s3"] }) },
  "POST /v1/config/diff": { body: () => CONFIG },
  "POST /v1/config/apply": { body: () => CONFIG },
  "PUT /v1/branding": { body: () => ({ name: "New" }) },
  "POST /v1/relay/events": {
    body: ({ tenant_id }) => ({ after: null, events: [{ ...event, tenant: tenant_id }] }),
  },
  "POST /v1/relay/check": { body: () => ({ receipt: `${"0".repeat(26)}.${"1".repeat(26)}`, tenants: [] }) },
  "PUT /v1/outboxes/{name}": {
    body: () => ({ waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, fault: null }),
  },
};

export const nameOf = (row: Route): string => `${row.method} ${row.path}`;

/** A request to a row that is good for whoever reaches what it names. */
export async function goodRequest(row: Route, ids: Things["ids"]): Promise<Good> {
  const { body = fitting(row), query, first, with: others = {} } = PARTICULARS[nameOf(row)] ?? {};
  const path = row.path.replace(/\{([a-z_]+)\}/g, (_, name: string) => {
    const id = ids[others[name] ?? name];
    assert.ok(id !== undefined, `say in things.ts what {${name}} of ${nameOf(row)} is`);
    return id;
  });
  return {
    method: row.method,
    path: query === undefined ? path : `${path}?${query(ids)}`,
    ...(body === undefined ? {} : { body: await body(ids) }),
    ...(first === undefined ? {} : { first: first(ids) }),
  };
}

/** Makes a body up, the same each time, where the row needs one. */
function fitting({ body }: Route): (() => Promise<Json>) | undefined {
  if (body === null || body.safeParse({}).success) return undefined;
  const schema = z.toJSONSchema(body, { io: "input", unrepresentable: "any" });
  return async () => (await fc.sample(fromSchema(schema, {}), { numRuns: 1, seed: 1 }))[0];
}
