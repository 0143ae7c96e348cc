/** Instances with their API over one store, a tenant that has one of everything, and a search of the whole store. */
import assert from "node:assert/strict";
import { SETTLE_MS } from "../../../../actors/accounts/deletion/purge.ts";
import { uuidV7 } from "../../../../clients/js/internal/uuid.js";
import type { TenantId } from "../../../../lib/ids.ts";
import { makeTelemetry } from "../../../../lib/runtime/telemetry.ts";
import { type Answer, type Api, callsOf, type Json, serve } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { issue } from "../../../lib/http/mutual_tls/certificates.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import type { Isolate, World } from "../../../support/world.ts";
import { storedText } from "../../../support/payloads.ts";

export interface Site extends Pick<Api, "services" | "fetch" | "key"> {
  isolate: Isolate;
  /** A platform key. */
  token: string;
  ask(method: string, path: string, body?: unknown, key?: string, headers?: Json): Promise<Answer>;
  /** The body of a response that must be a success. */
  ok(method: string, path: string, body?: unknown, key?: string, headers?: Json): Promise<Json>;
}

export async function siteOf(w: World, isolate = w.first, token?: string): Promise<Site> {
  const { log, metrics } = makeTelemetry({ level: "error", now: w.now, write: () => {} });
  const secrets = { hashKey: HASH_KEY, keyPepper: new Uint8Array(32), log, metrics };
  const served = serve(isolate.system, secrets, { svixApi: true }), api = callsOf({ ...served, kv: w.store });
  const platform = token ?? (await api.key()).secret;
  const ask: Site["ask"] = (method, path, body, key = platform, headers = {}) =>
    api.call(method, path, { key, headers, body });
  const ok: Site["ok"] = async (...request) => {
    const answer = await ask(...request);
    assert.ok(answer.status < 300, `${request[0]} ${request[1]}: ${answer.text}`);
    return answer.body;
  };
  return { ...served, key: api.key, isolate, token: platform, ask, ok };
}

/** An instance on a store whose first deletion is behind it, so that no later one waits. */
export async function firstSite(w: World): Promise<Site> {
  const one = await siteOf(w);
  await one.ok("PUT", "/v1/event-types/order.paid", { schema: true, example: 1 });
  await one.ok("PUT", "/v1/tenants/first", {});
  await one.ok("DELETE", "/v1/tenants/first");
  await w.settle();
  return one;
}

export async function twoSites(w: World): Promise<[Site, Site]> {
  const one = await firstSite(w);
  return [one, await siteOf(w, await w.isolate(), one.token)];
}

/** Runs the sweeps that complete every deletion. */
export async function complete(w: World, isolate = w.first): Promise<void> {
  for (const ms of [0, SETTLE_MS]) {
    await w.jump(ms);
    isolate.system.background.wake("tenant_deletions");
    await w.settle();
  }
}

/** Every row by its key, with its value as text. */
export async function dump(w: World): Promise<Map<string, string>> {
  const rows = new Map<string, string>();
  for await (const { key, value } of w.store.list({ prefix: [] })) {
    rows.set(
      key.join(" "),
      value instanceof Uint8Array ? storedText(value) : JSON.stringify(value),
    );
  }
  return rows;
}

export const familyOf = (key: string): string => key.split(" ")[0]!;

/** The keys of the rows that have one of the texts in their key or value. */
export function mentioning(rows: Map<string, string>, texts: readonly string[]): string[] {
  const pattern = new RegExp(texts.join("|"));
  return [...rows].filter(([key, value]) => pattern.test(key) || pattern.test(value)).map(([key]) => key);
}

/** What stays of any deleted tenant: its record, and the audit trails of the platform and its partner. */
export const isRecord = (key: string): boolean =>
  /^(tenant_deletion |tenant_deleted_name |count_usage |audit (platform|ptn_))/.test(key);

export interface Filled {
  id: TenantId;
  key: string;
  /** Every id that a response has named. */
  ids: string[];
  endpoint: string;
  event: string;
  identity: string;
  /** An unused portal link, a portal session, a console session of its key, and a token to listen with. */
  link: string;
  portal: Visitor;
  console: Visitor;
  listenToken: string;
}

const certificate = issue("client");

/** Creates a tenant through the API. All of its content has `mark` in it. @param creator a platform or partner key */
export async function fill(w: World, site: Site, mark: string, creator: string): Promise<Filled> {
  const ids = new Set<string>();
  let requests = 0;
  const ok = async (method: string, path: string, body?: unknown, key = creator): Promise<Json> => {
    const isKeyed = method === "POST" && path !== "/v1/tenants" && path !== "/v1/keys";
    const name = requests++ % 2 === 0 ? `${mark}-${requests}` : uuidV7(crypto, w.now());
    const headers = isKeyed ? { "idempotency-key": name } : {};
    const result = await site.ok(method, path, body, key, headers);
    for (const [, id] of JSON.stringify(result ?? "").matchAll(/\b(?!ptn|req)[a-z]{3}_([0-9A-Z]{26})/g)) {
      ids.add(id!);
    }
    await w.settle();
    return result;
  };
  const names = { slug: mark, name: mark, external_id: mark, svix_id: `app_${mark}`, metadata: { mark } };
  const { id } = await ok("POST", "/v1/tenants", names), at = `/v1/tenants/${id}`;
  const permissions = ["webhooks:manage", "events:read", "events:write"];
  const { secret: key } = await ok("POST", "/v1/keys", {
    name: mark,
    level: "tenant",
    tenant_id: id,
    permissions,
  });
  await ok("PUT", `${at}/event-types/${mark}.large`, {
    schema: { description: mark.repeat(12_000) },
    example: 1,
  });

  const endpoint = async (name: string, status: number, more: Json = {}): Promise<string> => {
    const url = `https://${mark}.example.com/${name}`;
    w.net.at(url, status);
    return `/v1/webhooks/${
      (await ok("POST", `${at}/webhooks`, { url, events: ["order.paid"], ...more })).id
    }`;
  };
  const tls = { client_certificate: certificate.cert, client_key: certificate.key };
  const healthy = await endpoint("healthy", 200, { tls, external_id: mark });
  const failing = await endpoint("failing", 500, { retry_schedule: [36_000], catch_up: false });
  await endpoint("ordered", 500, { ordering: "owner", retry_schedule: [36_000], catch_up: false });
  await endpoint("slow", 200, { max_per_second: 0.001 });
  const paused = await endpoint("paused", 200), disabled = await endpoint("disabled", 200);
  const deleted = await endpoint("deleted", 500, { retry_schedule: [36_000] });
  await ok("PUT", `${healthy}/transformation`, { code: `export default () => ({ body: "${mark}" })` });
  await ok("PATCH", paused, { paused: true });
  await ok("PATCH", disabled, { enabled: false });

  const event = { type: "order.paid", data: { mark } };
  const sent = await ok("POST", `${at}/owners/${mark}/events`, { ...event, event_id: mark });
  await ok("POST", `${at}/owners/${mark}/events`, { ...event, data: mark.repeat(12_000) });
  await ok("POST", "/v1/events/batch", { events: Array(3).fill({ ...event, channels: [mark] }) }, key);
  await site.ok("POST", `/api/v1/app/${mark}/msg`, {
    eventType: "order.paid",
    payload: { mark },
    payloadRetentionPeriod: 5,
  }, creator);
  await ok("POST", `${at}/platform-events`, {
    type: "member.joined",
    data: { user_id: `usr_${site.isolate.ids.ulid()}`, role: "admin" },
  });
  await ok("DELETE", deleted);
  await ok("POST", `${failing}/test`);
  await ok("POST", `${failing}/replay`, { event_ids: [sent.event.id] });
  await ok("POST", `${failing}/recoveries`, { what: ["failing"] });

  await ok("PUT", `${at}/notification-preferences/usr_${site.isolate.ids.ulid()}`, {
    kind: "new_mail",
    mode: "on",
  });
  const { identity } = await ok("POST", `${at}/identities`, {
    display_name: mark,
    address: `${mark}@example.com`,
  });
  const mailbox = `/v1/identities/${identity.id}`;
  await ok("POST", "/v1/keys", {
    name: mark,
    level: "identity",
    identity_id: identity.id,
    permissions: ["events:read"],
  });
  const mail = {
    from: { address: "eve@example.org" },
    to: [{ address: `${mark}@example.com` }],
    subject: mark,
  };
  const { message } = await ok("POST", `${mailbox}/messages`, { ...mail, text: mark });
  const erasure = { tenant_id: id, scope: "message", identity_id: identity.id, message_id: message.id };
  await ok("POST", "/v1/erasure-requests", { ...erasure, reason: mark });
  await endpoint("mail", 500, { events: ["message.received"], retry_schedule: [36_000] });
  await ok("POST", `${mailbox}/messages`, { ...mail, text: mark });
  await ok("POST", "/v1/exports", { tenant_id: id });
  const { address } = await ok("POST", `${mailbox}/addresses`, { address: `${mark}-2@example.com` });
  await ok("POST", `${mailbox}/addresses/${address.id}/activate`);
  await ok("POST", `${mailbox}/addresses/${address.id}/promote`);
  await ok("POST", `${at}/domains`, { name: `${mark}.example.com` });
  const { identity: erased } = await ok("POST", `${at}/identities`, { display_name: mark });
  await ok("DELETE", `/v1/identities/${erased.id}`);

  const link = async (): Promise<string> => (await ok("POST", `${at}/portal-links`, { mode: "manage" })).url;
  const portal = new Visitor(site), console = new Visitor(site);
  assert.equal((await portal.enter(await link())).status, 303);
  await console.signIn(key);
  const start = `/console/${id}/verify`;
  const { text } = await portal.post(start, { listen: "1", once: site.isolate.ids.ulid() });
  w.net.received.length = 0; // the world's checks need the rows of the endpoints that got them
  return {
    id,
    key,
    endpoint: failing,
    event: sent.event.id,
    identity: identity.id,
    link: await link(),
    portal,
    console,
    listenToken: /pml_[\w-]{43}/.exec(text)![0],
    ids: [...ids],
  };
}
