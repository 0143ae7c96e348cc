/** Reading attempts: by endpoint, by message, and one by its id. */
import type * as z from "zod";
import {
  type AttemptFilter,
  findAttempt,
  listAttemptsAtEndpoint,
  listAttemptsOfEvent,
  type ListedAttempt,
} from "../../../actors/delivery/history/list_attempts.ts";
import type { Page } from "../../../actors/delivery/history/page.ts";
import { outcomeOf } from "../../../actors/delivery/history/progress.ts";
import { isFailure } from "../../../actors/delivery/attempts/failure_index.ts";
import { notFound } from "../../../lib/errors.ts";
import type { AttemptId } from "../../../lib/ids.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { type AttemptStatus, attemptStatus } from "../../../lib/store/rows/attempts.ts";
import type { Reply, Route, Uses } from "../../server/table.ts";
import { pageSchema } from "../dialect/pages.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef, queryFlag } from "../dialect/schemas.ts";
import { endpointOf, endpointRef } from "../endpoints/find.ts";
import { messageOf, messageRef } from "../messages/find.ts";
import {
  filterOf,
  historyQuery,
  type ListRequest,
  positionOf,
  requestOf,
  showPage,
  statusCodeClass,
  statusQuery,
} from "./lists.ts";
import { attemptOut, showAttempts } from "./show_attempt.ts";
import { hasStatus } from "./statuses.ts";

const attemptQuery = {
  ...historyQuery,
  ...statusQuery,
  status_code_class: statusCodeClass,
  with_msg: queryFlag(false),
};
type AttemptQuery = z.output<z.ZodObject<typeof attemptQuery>>;

export type AttemptDeps = Uses<"kv" | "schema" | "sealer" | "history" | "exchanges">;

interface AppContext {
  services: AttemptDeps;
  tenant: TenantRow;
  key: KeyRow;
}

export const attemptParams = { tenant_id: appRef, msg_id: messageRef, attempt_id: messageRef };

/** @throws ApiError 404 unless it is an attempt of this message, at one of the application's endpoints */
export async function attemptOf(
  ctx: AppContext & { params: { msg_id: string; attempt_id: string } },
): Promise<ListedAttempt> {
  const { event } = await messageOf(ctx), { kv, history } = ctx.services;
  const id = positionOf("atmpt", ctx.params.attempt_id) as AttemptId | null;
  const found = id && await findAttempt(kv, event.key, await history.endpointsOf(ctx.tenant), id);
  if (!found) throw notFound("delivery");
  return found;
}

function attemptStatusesOf(query: AttemptQuery): AttemptStatus[] {
  const statuses = attemptStatus.options.filter((status) =>
    status === "dead" ? hasStatus("failed", query) || hasStatus("cancelled", query) : hasStatus(status, query)
  );
  // An endpoint may count a 3xx or a 4xx as a success, but never a 5xx.
  return query.status_code_class === 500 ? statuses.filter(isFailure) : statuses;
}

const attemptFilterOf = (query: AttemptQuery): AttemptFilter => ({
  ...filterOf(query),
  statuses: attemptStatusesOf(query),
  accepts: (row) =>
    hasStatus(outcomeOf(row), query) &&
    (query.status_code_class === undefined ||
      query.status_code_class === 100 * Math.floor((row.http_status ?? 0) / 100)),
});

async function replyWith(
  ctx: AppContext & { query: AttemptQuery },
  request: ListRequest,
  page: Page<ListedAttempt>,
): Promise<Reply> {
  const shown = await showAttempts(ctx, page.items, ctx.query);
  return { body: showPage("atmpt", request, page, ({ row }) => row.id, shown) };
}

async function listByMessage(
  ctx: AppContext & { query: AttemptQuery; params: { msg_id: string } },
  endpoint_id: string | undefined,
): Promise<Reply> {
  const { query, tenant, services: { kv, history } } = ctx;
  const request = requestOf("atmpt", query), { event } = await messageOf(ctx);
  const endpoints = endpoint_id === undefined
    ? await history.endpointsOf(tenant)
    : [await endpointOf({ ...ctx, params: { endpoint_id } })];
  const page = await listAttemptsOfEvent(kv, event, endpoints, attemptFilterOf(query), request);
  return await replyWith(ctx, request, page);
}

const byMessage = (path: string, summary: string): Route<AttemptDeps> =>
  svixRoute({
    method: "GET",
    path,
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary,
    params: { tenant_id: appRef, msg_id: messageRef },
    query: { ...attemptQuery, endpoint_id: endpointRef.optional() },
    response: pageSchema(attemptOut),
    status: 200,
    handler: (ctx) => listByMessage(ctx, ctx.query.endpoint_id),
  });

export const attemptRoutes: Route<AttemptDeps>[] = [
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/attempt/endpoint/{endpoint_id}",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List an endpoint's attempts, newest first.",
    params: { tenant_id: appRef, endpoint_id: endpointRef },
    query: attemptQuery,
    response: pageSchema(attemptOut),
    status: 200,
    handler: async (ctx) => {
      const request = requestOf("atmpt", ctx.query), endpoint = await endpointOf(ctx);
      const page = await listAttemptsAtEndpoint(ctx.services, endpoint, attemptFilterOf(ctx.query), request);
      return await replyWith(ctx, request, page);
    },
  }),
  byMessage("/api/v1/app/{tenant_id}/attempt/msg/{msg_id}", "List a message's attempts, newest first."),
  byMessage("/api/v1/app/{tenant_id}/msg/{msg_id}/attempt", "List a message's attempts, for older SDKs."),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/endpoint/{endpoint_id}/attempt",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List a message's attempts at one endpoint, for older SDKs.",
    params: { tenant_id: appRef, msg_id: messageRef, endpoint_id: endpointRef },
    query: attemptQuery,
    response: pageSchema(attemptOut),
    status: 200,
    handler: (ctx) => listByMessage(ctx, ctx.params.endpoint_id),
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/attempt/{attempt_id}",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Read one attempt of a message.",
    params: attemptParams,
    query: { expanded_statuses: statusQuery.expanded_statuses },
    response: attemptOut,
    status: 200,
    handler: async (ctx) => ({ body: (await showAttempts(ctx, [await attemptOf(ctx)], ctx.query))[0] }),
  }),
];
