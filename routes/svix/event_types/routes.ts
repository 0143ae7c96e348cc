/** The rows of `/api/v1/event-type`. `owners.ts` says whose a type is. Built-in types are not among them. */
import type * as z from "zod";
import type { TypeDefinition } from "../../../actors/event_types/custom_types.ts";
import { typeAmong } from "../../../actors/event_types/seen_types.ts";
import { invalidRequest, notFound } from "../../../lib/errors.ts";
import { type JsonText, membersOf } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import type { StoredType } from "../../../lib/store/events/type_row.ts";
import { type TypeChangeDeps, TypeChanges } from "../../api/event_types/changes.ts";
import { scopeDenied } from "../../server/scope.ts";
import { withWarnings } from "../../server/selectors.ts";
import type { Route, Uses } from "../../server/table.ts";
import { svixError } from "../dialect/errors.ts";
import { pageSchema } from "../dialect/pages.ts";
import { svixRoute } from "../dialect/route.ts";
import { queryFlag, uid } from "../dialect/schemas.ts";
import { type ImportDeps, importIn, importOpenApi, importOut } from "./import_openapi.ts";
import { isVisible, listEventTypes, typeQuery } from "./list.ts";
import { partnerOfType, typeSourcesOf } from "./owners.ts";
import { replacingSchemas, withDefaults } from "./replace.ts";
import {
  definitionOf,
  eventTypeIn,
  eventTypeOut,
  eventTypePatch,
  eventTypeUpdate,
  schemasTextOf,
  showEventType,
} from "./schemas.ts";

type Needs = TypeChangeDeps & ImportDeps & Uses<"owners" | "memoryBytes">;
type Caller = TypeChanges["ctx"] & { services: Needs };
type WithBody = Caller & { json: JsonText | null };

async function changesOf(ctx: Caller, name?: string): Promise<TypeChanges> {
  const { level, tenant_id: tenant } = ctx.key;
  if (level === "identity") throw scopeDenied("an identity's key cannot change event types");
  const partner = tenant === null
    ? await partnerOfType(ctx.services.kv, ctx.key, name)
    : (await ctx.services.owners.tenantOf(tenant)).partner_id;
  return new TypeChanges(ctx, { tenant, partner });
}

/** A field of the body as it was written. */
async function written({ json, budget }: WithBody, field: string): Promise<JsonText | undefined> {
  return json === null
    ? undefined
    : (await budget.run(cuttingMs(json.text.length), () => membersOf(json)))?.get(field);
}

/** @throws ApiError 400 */
async function definitionIn(
  ctx: WithBody & { body: z.output<typeof eventTypePatch> },
  name: string,
): Promise<TypeDefinition> {
  // One of them hides the type, and the other shows it to all.
  if (ctx.body.featureFlag && ctx.body.featureFlags?.length === 0) {
    throw invalidRequest([{
      path: "featureFlags",
      message: "is empty, but featureFlag, which is its older name, has a flag: send only one of them",
    }]);
  }
  return definitionOf(name, ctx.body, await written(ctx, "schemas"));
}

const shown = (type: StoredType) => showEventType(type, schemasTextOf(type));

const TYPES = "/api/v1/event-type", TYPE = `${TYPES}/{name}`, params = { name: uid };

export const eventTypeRoutes: Route<Needs>[] = [
  svixRoute({
    method: "POST",
    path: TYPES,
    permission: "events:write",
    scope: { by: "caller" },
    summary:
      "Create an event type. It replaces one that is archived, or that was only registered by first use.",
    body: eventTypeIn,
    response: eventTypeOut,
    status: 201,
    handler: async (ctx) => {
      const { name } = ctx.body, changes = await changesOf(ctx, name);
      const given = withDefaults(await definitionIn(ctx, name));
      const { row } = await changes.upsert(given, (old) => {
        if (old.archived || old.first_use) return replacingSchemas(ctx.services.kv, given, old, ctx.budget);
        throw svixError(409, "event_type_exists", `Cannot create the event type: "${name}" exists already.`);
      });
      return { body: shown(row) };
    },
  }),
  svixRoute({
    method: "GET",
    path: TYPES,
    permission: "events:read",
    scope: { by: "caller" },
    summary: "List event types.",
    query: typeQuery,
    response: pageSchema(eventTypeOut),
    status: 200,
    handler: async (ctx) => ({ body: await listEventTypes(ctx, ctx.query) }),
  }),
  svixRoute({
    method: "POST",
    path: `${TYPES}/import/openapi`,
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Create or replace event types from the webhooks of an OpenAPI document.",
    body: importIn,
    response: importOut,
    status: 200,
    handler: async (ctx) => ({
      body: await importOpenApi(ctx.services, await changesOf(ctx), ctx.body, await written(ctx, "spec")),
    }),
  }),
  svixRoute({
    method: "GET",
    path: TYPE,
    permission: "events:read",
    scope: { by: "caller" },
    summary: "Read an event type.",
    params,
    response: eventTypeOut,
    status: 200,
    handler: async ({ params, key, services }) => {
      const seen = await typeAmong(services.kv, await typeSourcesOf(services.kv, key), params.name);
      if (seen === null || !isVisible(key, seen)) throw notFound("event_type");
      return { body: shown(seen.row) };
    },
  }),
  svixRoute({
    method: "PUT",
    path: TYPE,
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Create or replace an event type.",
    params,
    body: eventTypeUpdate,
    response: eventTypeOut.extend({ warnings: importOut.shape.warnings }),
    status: 200,
    otherSuccesses: { 201: { description: "The type is new." } },
    handler: async (ctx) => {
      const changes = await changesOf(ctx, ctx.params.name);
      let wasDefined = false;
      const given = withDefaults(await definitionIn(ctx, ctx.params.name));
      const { row, warnings } = await changes.upsert(given, (old) => {
        wasDefined = !old.first_use;
        return replacingSchemas(ctx.services.kv, given, old, ctx.budget);
      });
      return { status: wasDefined ? 200 : 201, body: withWarnings(shown(row), warnings) };
    },
  }),
  svixRoute({
    method: "PATCH",
    path: TYPE,
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Change the given fields of an event type.",
    params,
    body: eventTypePatch,
    response: eventTypeOut,
    status: 200,
    handler: async (ctx) => {
      const changes = await changesOf(ctx, ctx.params.name), given = await definitionIn(ctx, ctx.params.name);
      const { row } = await changes.patch(
        given,
        (old) => replacingSchemas(ctx.services.kv, given, old, ctx.budget),
      );
      return { body: shown(row) };
    },
  }),
  svixRoute({
    method: "DELETE",
    path: TYPE,
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Archive an event type, or with `expunge` delete it.",
    params,
    query: { expunge: queryFlag(false) },
    status: 204,
    handler: async (ctx) => {
      const { name } = ctx.params, changes = await changesOf(ctx, name);
      await (ctx.query.expunge ? changes.delete(name) : changes.patch({ name, archived: true }));
      return {};
    },
  }),
];
