/**
 * No page shows a key more than the API would. Each stored text holds a marker such as `zq-endpoint-url`. For each key,
 * the markers on all pages must be among those in the API's responses. Both lists of requests come from the route tables.
 */
import assert from "node:assert/strict";
import type { KeySpec } from "../../../actors/accounts/keys/api_keys.ts";
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Permission } from "../../../lib/store/rows/control.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { holds } from "../../../actors/accounts/model/reach.ts";
import { consoleRows } from "../../../routes/console/rows.ts";
import { ALL, type Api, callsOf, type Json, serve } from "../api/support.ts";
import { signedInPerson } from "../../lib/oidc/person.ts";
import { HASH_KEY } from "../../support/isolate.ts";
import { type World, world } from "../../support/world.ts";
import { responseWith } from "../svix/history/scene.ts";
import { Visitor } from "./support.ts";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import type { EndpointId } from "../../../lib/ids.ts";

type Site = Pick<Api, "call" | "key" | "identity" | "fetch" | "services" | "rows">;
/** The values of each parameter of a path. */
type Ids = Record<string, string[]>;

const QUOTA_BYTES = 777_000_000;
const markersIn = (text: string): string[] =>
  text.replaceAll(new RegExp(`${QUOTA_BYTES}|777 MB`, "g"), " zq-quota ").match(/\bzq(-[a-z]+)+/g) ?? [];

/** One of everything, and endpoints that fail. */
async function fill(w: World, site: Site): Promise<Ids> {
  const admin = await site.key({ name: "zq-key-name" });
  const create = async (method: string, path: string, body: Json, key = admin.secret): Promise<Json> => {
    const response = await site.call(method, path, { key, body });
    assert.ok(response.status < 300, `${path}: ${response.text}`);
    return response.body;
  };
  const partner = await create("POST", "/v1/partners", { name: "zq-partner-name" });
  const { secret: partnerKey } = await site.key({ level: "partner", partner_id: partner.id });
  const names = { slug: "zq-tenant-slug", name: "zq-tenant-name", external_id: "zq-tenant-id" };
  const tenant = await create("POST", "/v1/tenants", names, partnerKey), base = `/v1/tenants/${tenant.id}`;
  await create("PATCH", base, {
    metadata: { a: "zq-tenant-metadata" },
    policy: { storage_quota_bytes: QUOTA_BYTES },
  });
  const type = { description: "zq-type-description", schema: { title: "zq-type-schema" } };
  await create("PUT", `${base}/event-types/order.paid`, type);
  await create("PUT", `${base}/event-types/beta`, { description: "zq-hidden-type", feature_flags: ["beta"] });
  const endpoints: string[] = [];
  for (const [owner, path] of [["tenant", base], ["platform", "/v1"], ["coded", base]]) {
    const url = `https://zq-${owner}-host.example.com/in?token=zq-${owner}-token`;
    w.net.at(url, () => responseWith(500, `zq-${owner}-response`));
    const settings = { description: `zq-${owner}-description`, headers: { "x-token": "zq-header" } };
    endpoints.push(
      (await create("POST", `${path}/webhooks`, { url, events: ["order.paid"], ...settings })).id,
    );
  }
  const code = "export default (event) => { throw new Error(event.data.note); }; // zq-code";
  await create("PUT", `/v1/webhooks/${endpoints[2]}/transformation`, { code });
  site.services.alerts = { wake() {} };
  await create("POST", `${base}/alert-recipients`, { addresses: ["zq-recipient@example.com"] });
  await w.advance(SECOND_MS);
  const event = { tenant: tenant.id, type: "order.paid", owner: "zq-owner", channels: ["zq-channel"] };
  const sent = await create("POST", "/v1/events", {
    ...event,
    event_id: "zq-event-id",
    data: { note: "zq-payload" },
  });
  await w.advance(HOUR_MS / 10);
  const id = site.services.ids.next("deadLetter"),
    job = { v: 1, kind: "deliver", endpoint: endpoints[0], items: [] };
  await w.store.set(jobKeys.deadLetter(id), { id, job, error: "zq-dead-letter", created_at: w.now() });
  const outbox = { waiting: 9, oldest_at: w.now() - HOUR_MS, refused: { count: 0, events: [] } };
  await site.services.outboxes.tell({ ...outbox, name: "zq-outbox:5432/shop", fault: "connection_refused" });
  const deliveryOf = async (id: string): Promise<string> =>
    (await create("GET", `/v1/webhooks/${id}/deliveries`, undefined)).data[0].id;
  const gone = await create("POST", "/v1/tenants", { slug: "gone", name: "Gone" }),
    run = site.services.ids.ulid();
  await w.done(create("DELETE", `/v1/tenants/${gone.id}`, undefined));
  const erasure = await w.done(create("POST", `${base}/payload-erasures`, { owner_id: "zq-erased-owner" }));
  const endpoint = endpoints[0] as EndpointId;
  await w.store.set(consoleKeys.replayRun(endpoint, run), { endpoint, events: [], created_at: w.now() });
  return {
    run: [run],
    deleted_tenant_id: [gone.id],
    payload_erasure_id: [erasure.id],
    scope: ["platform", partner.id, tenant.id],
    partner_id: [partner.id],
    tenant_id: [tenant.id],
    identity_id: [await site.identity(tenant.id)],
    webhook_id: endpoints,
    delivery_id: await Promise.all(endpoints.slice(0, 2).map(deliveryOf)),
    event_id: [sent.event.id],
    operator_id: [(await signedInPerson(site, "viewer", { name: "zq-person-name" })).id],
    source_id: [(await create("POST", `${base}/sources`, { name: "zq-source", provider: "github" })).id],
    key_id: [admin.row.id],
    name: ["order.paid", "beta"],
  };
}

function pathsOf(template: string, ids: Ids): string[] {
  const [placeholder, name] = /\{(\w+)\}/.exec(template) ?? [];
  if (placeholder === undefined) return [template];
  return (ids[name!] ?? []).flatMap((value) => pathsOf(template.replace(placeholder, value), ids));
}

async function markersOfApi(site: Site, ids: Ids, spec: Partial<KeySpec>): Promise<Set<string>> {
  const { secret: key, row: caller } = await site.key(spec), texts: string[] = [];
  for (const { method, path: template, permission } of site.rows) {
    // An empty change of a type responds with the type.
    const reads = method === "GET" || method === "PATCH" && template.includes("/event-types/");
    if (!reads || permission === "public" || !holds(caller, permission) || template === "/v1/listen") {
      continue;
    }
    for (const path of pathsOf(template, ids)) {
      texts.push((await site.call(method, path, { key, body: method === "GET" ? undefined : {} })).text);
    }
  }
  return new Set(texts.flatMap(markersIn));
}

/** Each marker with the pages that show it. */
async function markersOfPages(
  visitor: Visitor,
  ids: Ids,
  permissions: Permission[],
  unopened: Set<string>,
): Promise<Map<string, Set<string>>> {
  const found = new Map<string, Set<string>>();
  for (const { method, path: template, needs } of consoleRows) {
    if (method !== "GET" || needs !== "session" && !holds({ permissions }, needs)) continue;
    for (const path of pathsOf(template, ids)) {
      const { status, text } = await visitor.get(path.endsWith("/find") ? `${path}?q=zq` : path);
      assert.ok([200, 303, 403, 404].includes(status), `${path}: ${status}`);
      if (status !== 404) unopened.delete(template);
      for (const marker of markersIn(text)) found.set(marker, (found.get(marker) ?? new Set()).add(template));
    }
  }
  return found;
}

const CUSTOMER: Permission[] = ["webhooks:manage", "events:read"];
const SINGLE = ALL.map((permission) => [permission]);
const VISITORS = {
  platform: [...SINGLE, CUSTOMER],
  partner: SINGLE,
  tenant: SINGLE,
  identity: [ALL],
  portal: [["webhooks:manage"], CUSTOMER] as Permission[][],
};

for (const [kind, permissionSets] of Object.entries(VISITORS)) {
  Deno.test(`no page shows more than the API would, with any permission: ${kind}`, () =>
    world(async (w) => {
      const { system, metrics } = w.first, log = { debug() {}, info() {}, warn() {}, error() {} };
      const served = serve(system, { hashKey: HASH_KEY, keyPepper: HASH_KEY, log, metrics });
      const site = { ...served, ...callsOf({ ...served, kv: w.store }) }, ids = await fill(w, site);
      const level = kind === "portal" ? "tenant" : kind, leaks: string[] = [], seen = new Set<string>();
      const unopened = new Set(consoleRows.filter(({ method }) => method === "GET").map(({ path }) => path));
      for (const permissions of permissionSets) {
        const spec = { level, permissions, [`${level}_id`]: ids[`${level}_id`]?.[0] } as Partial<KeySpec>;
        const { secret: key } = await site.key(spec), visitor = new Visitor(site);
        if (kind === "portal") {
          const link = await site.call("POST", `/v1/tenants/${ids.tenant_id}/portal-links`, {
            key,
            body: { mode: "manage" },
          });
          await visitor.enter(link.body.url);
        } else await visitor.signIn(key);
        // The frame names the visitor's own tenant or partner.
        const allowed = (await markersOfApi(site, ids, spec)).add(
          `zq-${level.replace("identity", "tenant")}-name`,
        );
        for (const [marker, pages] of await markersOfPages(visitor, ids, permissions, unopened)) {
          seen.add(marker);
          if (!allowed.has(marker)) leaks.push(`${permissions}: ${marker} on ${[...pages].join(" ")}`);
        }
      }
      assert.deepEqual(leaks, []);
      if (kind === "platform") assert.deepEqual([...unopened], []);
      const expected = ["zq-tenant-token", "zq-type-schema", ...kind === "identity" ? [] : ["zq-payload"]];
      for (const marker of expected) assert.ok(seen.has(marker), marker);
    }));
}
