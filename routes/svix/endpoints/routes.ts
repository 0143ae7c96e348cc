/** The rows of `/api/v1/app/{tenant_id}/endpoint`. */
import { deleteEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { liveEndpointsOf } from "../../../actors/accounts/tenants/lists.ts";
import { parseId } from "../../../lib/ids.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { svixIdOf, ulidOfSvixId } from "../../../lib/svix/ids.ts";
import type { Route } from "../../server/table.ts";
import { demandOfCaller } from "../auth/refusals.ts";
import {
  type Page,
  pageOf,
  type PageQuery,
  pageQuery,
  pageSchema,
  scanSorted,
  unknownIterator,
} from "../dialect/pages.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";
import { exampleRoutes } from "./example.ts";
import { endpointNamed, endpointOf, isUid, ONE_ENDPOINT, scopeOfApp } from "./find.ts";
import { headerRoutes } from "./headers.ts";
import { type EndpointIn, endpointIn, endpointPatch, newEndpoint } from "./input.ts";
import { rotate, secretRoutes } from "./secrets.ts";
import { endpointOut, showEndpoint, showEndpoints } from "./show.ts";
import { create, isUidTaken, update, type WriteContext } from "./write.ts";

/** An iterator is the endpoint's own id, also for an imported one, so it still works when that one is deleted. */
async function list(ctx: WriteContext, query: PageQuery): Promise<Page<EndpointRow>> {
  const rows = await liveEndpointsOf(ctx.services, scopeOfApp(ctx.tenant));
  const positionOf = (iterator: string): string => {
    const id = rows.find(({ svix_id }) => svix_id === iterator)?.id ??
      parseId("endpoint", iterator) ?? parseId("endpoint", `whk_${ulidOfSvixId("ep", iterator)}`);
    if (id === null) throw unknownIterator();
    return id;
  };
  return await pageOf<EndpointRow>(query, {
    defaultOrder: "descending",
    idOf: ({ id }) => svixIdOf("ep", id),
    scan: (after, order) =>
      scanSorted(rows, ({ id }) => id, after === null ? null : positionOf(after), order),
  });
}

/** A uid in the path counts as given, so that a repeated PUT finds the same endpoint instead of adding one. */
async function upsert(
  ctx: WriteContext,
  name: string,
  given: EndpointIn,
): Promise<{ row: EndpointRow; isNew: boolean }> {
  let old = await endpointNamed(ctx, name);
  const isNamedByUid = old === null ? isUid(name) : old.external_id === name && isUid(name);
  const body = isNamedByUid ? { ...given, uid: given.uid ?? name } : given;
  if (old === null) {
    try {
      return { row: await create(ctx, body), isNew: true };
    } catch (error) {
      // A concurrent PUT may have created it.
      old = isUidTaken(error) ? await endpointNamed(ctx, name) : null;
      if (old === null) throw error;
    }
  }
  return { row: await update(ctx, old, body, true), isNew: false };
}

export const endpointRoutes: Route<WriteContext["services"]>[] = [
  svixRoute({
    method: "POST",
    path: "/api/v1/app/{tenant_id}/endpoint",
    permission: "webhooks:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Create an endpoint.",
    params: { tenant_id: appRef },
    body: newEndpoint,
    response: endpointOut,
    status: 201,
    handler: async (ctx) => ({ body: await showEndpoint(ctx, await create(ctx, ctx.body)) }),
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/endpoint",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List an application's endpoints, newest first.",
    params: { tenant_id: appRef },
    query: pageQuery,
    response: pageSchema(endpointOut),
    status: 200,
    handler: async (ctx) => {
      const page = await list(ctx, ctx.query);
      return { body: { ...page, data: await showEndpoints(ctx, page.data) } };
    },
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "GET",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}",
    permission: "webhooks:read",
    summary: "Read an endpoint.",
    response: endpointOut,
    status: 200,
    handler: async (ctx) => ({ body: await showEndpoint(ctx, await endpointOf(ctx)) }),
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "PUT",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}",
    permission: "webhooks:manage",
    summary: "Replace an endpoint's fields, or create it. Settings that this API does not have stay.",
    body: endpointIn,
    response: endpointOut,
    status: 200,
    otherSuccesses: { 201: { description: "The endpoint is new." } },
    handler: async (ctx) => {
      const { row, isNew } = await upsert(ctx, ctx.params.endpoint_id, ctx.body);
      return { status: isNew ? 201 : 200, body: await showEndpoint(ctx, row) };
    },
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "PATCH",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}",
    permission: "webhooks:operate",
    summary: "Change some fields of an endpoint. Anything but `disabled: false` needs webhooks:manage.",
    body: endpointPatch,
    response: endpointOut,
    status: 200,
    handler: async (ctx) => {
      const { disabled, ...settings } = ctx.body;
      if (disabled || Object.keys(settings).length > 0) demandOfCaller(ctx.key, "webhooks:manage");
      const row = await update(ctx, await endpointOf(ctx), ctx.body, false), key = ctx.body.secret;
      return { body: await showEndpoint(ctx, key ? (await rotate(ctx, row, { key })).row : row) };
    },
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "DELETE",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}",
    permission: "webhooks:manage",
    summary: "Delete an endpoint. Its uid becomes free.",
    status: 204,
    handler: async (ctx) => {
      await deleteEndpoint(ctx.services, (await endpointOf(ctx)).id, ctx.key);
      return {};
    },
  }),
  ...secretRoutes,
  ...headerRoutes,
  ...exampleRoutes,
];
