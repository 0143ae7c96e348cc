/**
 * The event types of applications. Once for all under `/v1/event-types`: with a platform key for every tenant, with
 * a partner key for the partner's. A tenant's own type of the same name counts instead for that tenant.
 */
import { Buffer } from "node:buffer";
import type * as z from "zod";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { type SeenType, sourcesOf, typeSeen, typesOf } from "../../../actors/event_types/seen_types.ts";
import { MAX_TYPE_PAGE_BYTES } from "../../../actors/event_types/documented.ts";
import { isShownTo } from "../../../actors/event_types/labels.ts";
import { notFound } from "../../../lib/errors.ts";
import type { JsonText } from "../../../lib/json/json.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { ScopeName, TenantRow } from "../../../lib/store/rows/tenants.ts";
import { fitted } from "../../../lib/memory.ts";
import {
  cursorScopeOf,
  makeCursor,
  openCursor,
  type PageContext,
  type PageDeps,
} from "../../server/cursor.ts";
import { listOf } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { type Route, route, type Uses } from "../../server/table.ts";
import { partnerOf } from "../branding.ts";
import { type TypeChangeDeps, TypeChanges, type TypeOwner, withExactTexts } from "./changes.ts";
import { name, showType, typeListQuery, typePatch, typeShown, typeWritten } from "./schemas.ts";

const params = { tenant_id: tenantRef, name };

type Needs = TypeChangeDeps & PageDeps & Uses<"kv" | "timers" | "memoryBytes">;

interface Change {
  params: { name: string };
  body: z.output<typeof typePatch>;
  json: JsonText | null;
  key: KeyRow;
  services: Needs;
  budget: Budget;
}

async function scopeOfKey({ key, services }: { key: KeyRow; services: Needs }): Promise<TypeOwner> {
  if (key.level === "identity") throw scopeDenied("a type belongs to a whole tenant");
  return { tenant: key.tenant_id, partner: await partnerOf(services.kv, key) };
}

const scopeOfTenant = ({ id, partner_id }: TenantRow): TypeOwner => ({ tenant: id, partner: partner_id });

async function write(how: "upsert" | "patch", ctx: Change, owner: TypeOwner) {
  const { params: { name }, body, json, budget } = ctx, changes = new TypeChanges(ctx, owner);
  const { row, created, warnings } = await changes[how](
    await withExactTexts({ ...body, name }, json, budget),
  );
  return {
    status: created ? 201 as const : 200 as const,
    body: { ...showType({ row, whose: changes.whose }), ...warnings.length > 0 && { warnings } },
  };
}

async function remove(ctx: Omit<Change, "body" | "json">, owner: TypeOwner) {
  await new TypeChanges(ctx, owner).delete(ctx.params.name);
  return {};
}

function shown(seen: SeenType | null, key: KeyRow) {
  if (seen === null || !isShownTo(key, seen.row)) throw notFound("event_type");
  return { body: showType(seen) };
}

/** One page of the types of these scopes. It is shorter than `limit` when they are large (L1). */
async function pageOf(
  { query, operation, key, services }: PageContext & {
    services: Needs;
    query: { include_archived?: string | undefined };
    key: KeyRow;
  },
  sources: readonly ScopeName[],
) {
  const { now } = services, scope = cursorScopeOf({ query, operation, key, services });
  const to = query.cursor === undefined ? undefined : openCursor(query.cursor, now(), scope);
  const data: ReturnType<typeof showType>[] = [];
  let bytes = 0;
  for await (const { value: { row: summary, whose, read } } of typesOf(services, sources, to)) {
    if (summary.archived && query.include_archived !== "true" || !isShownTo(key, summary)) continue;
    if (data.length === query.limit || bytes >= fitted(MAX_TYPE_PAGE_BYTES, services)) {
      return { data, next_cursor: makeCursor(data.at(-1)!.name, now(), scope) };
    }
    const row = await read();
    if (row === null) continue;
    bytes += Buffer.byteLength(row.schemaText) + Buffer.byteLength(row.exampleText) +
      Buffer.byteLength(row.schemasText);
    data.push(showType({ row, whose }));
  }
  return { data, next_cursor: null };
}

export const eventTypeRoutes: Route<Needs>[] = [
  route({
    method: "PUT",
    path: "/v1/event-types/{name}",
    permission: "events:write",
    scope: { by: "caller" },
    summary:
      "Register or change an event type for every tenant (platform key), a partner's (partner key) or one (tenant key). Absent fields stay, and null removes one. Its example must satisfy its schema. Send a large schema without indentation, to keep the request within 1 MiB.",
    tag: "event-types",
    params: { name },
    body: typePatch,
    response: typeWritten,
    status: 200,
    otherSuccesses: { 201: { description: "The type is new." } },
    events: null,
    handler: async (ctx) => write("upsert", ctx, await scopeOfKey(ctx)),
  }),
  route({
    method: "PATCH",
    path: "/v1/event-types/{name}",
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Change, archive or restore an event type of the calling key's scope. Absent fields stay.",
    tag: "event-types",
    params: { name },
    body: typePatch,
    response: typeWritten,
    status: 200,
    events: null,
    handler: async (ctx) => ({ body: (await write("patch", ctx, await scopeOfKey(ctx))).body }),
  }),
  route({
    method: "DELETE",
    path: "/v1/event-types/{name}",
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Delete an event type of the calling key's scope. Its events are still delivered.",
    tag: "event-types",
    params: { name },
    status: 204,
    events: null,
    handler: async (ctx) => remove(ctx, await scopeOfKey(ctx)),
  }),
  route({
    method: "GET",
    path: "/v1/event-types/{name}",
    permission: "events:read",
    scope: { by: "caller" },
    summary: "Read an event type as the calling key's scope sees it.",
    tag: "event-types",
    params: { name },
    response: typeShown,
    status: 200,
    handler: async ({ params, key, services }) =>
      shown(await typeSeen(services.kv, scopeOf(key), params.name), key),
  }),
  route({
    method: "GET",
    path: "/v1/event-types",
    permission: "events:read",
    scope: { by: "caller" },
    summary: "List the event types that the calling key's scope sees, by name in descending order.",
    tag: "event-types",
    query: typeListQuery,
    response: listOf(typeShown),
    status: 200,
    handler: async (ctx) => ({
      body: await pageOf(ctx, await sourcesOf(ctx.services.kv, scopeOf(ctx.key))),
    }),
  }),
  route({
    method: "PUT",
    path: "/v1/tenants/{tenant_id}/event-types/{name}",
    permission: "events:write",
    scope: { by: "tenant", param: "tenant_id" },
    summary:
      "Register or change an event type. Absent fields stay, and null removes one. Its example must satisfy its schema.",
    tag: "event-types",
    params,
    body: typePatch,
    response: typeWritten,
    status: 200,
    otherSuccesses: { 201: { description: "The type is new." } },
    events: null,
    handler: (ctx) => write("upsert", ctx, scopeOfTenant(ctx.tenant)),
  }),
  route({
    method: "PATCH",
    path: "/v1/tenants/{tenant_id}/event-types/{name}",
    permission: "events:write",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Change, archive or restore an event type of the tenant's own. Absent fields stay.",
    tag: "event-types",
    params,
    body: typePatch,
    response: typeWritten,
    status: 200,
    events: null,
    handler: async (ctx) => ({ body: (await write("patch", ctx, scopeOfTenant(ctx.tenant))).body }),
  }),
  route({
    method: "DELETE",
    path: "/v1/tenants/{tenant_id}/event-types/{name}",
    permission: "events:write",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Delete an event type of the tenant's own. Its events are still delivered.",
    tag: "event-types",
    params,
    status: 204,
    events: null,
    handler: (ctx) => remove(ctx, scopeOfTenant(ctx.tenant)),
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/event-types/{name}",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id", identityKeys: true },
    summary: "Read an event type of the tenant's own.",
    tag: "event-types",
    params,
    response: typeShown,
    status: 200,
    handler: async ({ params, key, services, tenant }) => {
      const row = await services.eventTypes.get(tenant.id, params.name);
      return shown(row && { row, whose: tenant.id }, key);
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/event-types",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id", identityKeys: true },
    summary: "List the tenant's own event types, by name in descending order.",
    tag: "event-types",
    params: { tenant_id: tenantRef },
    query: typeListQuery,
    response: listOf(typeShown),
    status: 200,
    handler: async (ctx) => ({ body: await pageOf(ctx, [ctx.tenant.id]) }),
  }),
];
