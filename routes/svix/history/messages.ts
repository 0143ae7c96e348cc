/** Reading messages: those of an application, those for one endpoint, and the endpoints of one message. */
import * as z from "zod";
import { inBatches } from "../../../actors/delivery/history/list_attempts.ts";
import {
  envelopesOf,
  eventsOfTenant,
  type ListedEvent,
  listEvents,
} from "../../../actors/delivery/history/list_events.ts";
import { idOfKey } from "../../../lib/ids.ts";
import { givenIdsOf } from "../../../lib/store/events/event_ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { MemoryDeps } from "../../../lib/memory.ts";
import type { Route, Uses } from "../../server/table.ts";
import { pageOf, pageQuery, pageSchema, scanSorted } from "../dialect/pages.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";
import { endpointIdOf, endpointOf, endpointRef } from "../endpoints/find.ts";
import { endpointOut, showEndpoints } from "../endpoints/show.ts";
import { messageOf, messageRef } from "../messages/find.ts";
import { messageShown, payloadOf, showMessage, type ShownMessage } from "../messages/show.ts";
import { filterOf, historyQuery, requestOf, showPage, statusQuery } from "./lists.ts";
import { hasStatus, progressOut, showProgress, statusesOf } from "./statuses.ts";

/** With content it may show only the first ones, as many as fit a page. */
export async function showMessages(
  d: MemoryDeps & { kv: Kv },
  events: readonly ListedEvent[],
  withContent: boolean,
): Promise<ShownMessage[]> {
  const given = await givenIdsOf(d.kv, events.map(({ key, row }) => [key, row]));
  const show = ({ key, row: { id = idOfKey(key), type, at, channels } }: ListedEvent, payload?: object) =>
    showMessage({ id, type, at, channels }, given.get(key), payload);
  if (!withContent) return events.map((event) => show(event));
  const shown: ShownMessage[] = [];
  for await (const body of envelopesOf(d, events)) {
    const event = events[shown.length]!;
    shown.push(show(event, payloadOf({ body, raw_type: event.row.raw_type })));
  }
  return shown;
}

const keyOf = ({ key }: ListedEvent): string => key;

type Needs = Uses<"kv" | "memoryBytes" | "history" | "sealer" | "catalogue" | "eventTypes">;

export const messageReadRoutes: Route<Needs>[] = [
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/msg",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List an application's messages, newest first.",
    params: { tenant_id: appRef },
    query: historyQuery,
    response: pageSchema(messageShown),
    status: 200,
    handler: async ({ tenant, query, services }) => {
      const request = requestOf("msg", query);
      const source = eventsOfTenant(services.kv, tenant.id);
      const page = await listEvents(services.kv, source, filterOf(query), request, (events) => events);
      const shown = await showMessages(services, page.items, query.with_content);
      return { body: showPage("msg", request, page, keyOf, shown) };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Read a message by its id or its eventId.",
    params: { tenant_id: appRef, msg_id: messageRef },
    query: { with_content: historyQuery.with_content },
    response: messageShown,
    status: 200,
    handler: async (ctx) => {
      const { event, eventId } = await messageOf(ctx);
      return { body: showMessage(event, eventId, ctx.query.with_content ? payloadOf(event) : undefined) };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/msg",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List the messages for an endpoint, newest first, each with the status of its delivery.",
    params: { tenant_id: appRef, endpoint_id: endpointRef },
    query: { ...historyQuery, ...statusQuery },
    response: pageSchema(messageShown.extend(progressOut)),
    status: 200,
    handler: async (ctx) => {
      const { tenant, query, services: { kv, history } } = ctx;
      const request = requestOf("msg", query), endpoint = await endpointOf(ctx);
      const reader = await history.progressAt(tenant, [endpoint]);
      const source = await history.candidatesAt(tenant, endpoint.id, statusesOf(query));
      const page = await listEvents(kv, source, filterOf(query), request, async (events) => {
        const found = await reader.at(endpoint.id, events);
        return found.flatMap((progress, i) =>
          progress !== null && hasStatus(progress.status, query) ? { ...events[i]!, progress } : []
        );
      });
      const shown = (await showMessages(ctx.services, page.items, query.with_content))
        .map((message, i) => ({ ...message, ...showProgress(page.items[i]!.progress, query) }));
      return { body: showPage("msg", request, page, keyOf, shown) };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/endpoint",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "List the endpoints that a message is for, each with the status of its delivery.",
    params: { tenant_id: appRef, msg_id: messageRef },
    query: pageQuery,
    response: pageSchema(z.object({ ...endpointOut.shape, ...progressOut })),
    status: 200,
    handler: async (ctx) => {
      const { tenant, query, services: { kv, history } } = ctx;
      const { event } = await messageOf(ctx), endpoints = await history.endpointsOf(tenant);
      const events = Array.from(await readRows(kv, [event.key]), ([key, row]) => ({ key, row }));
      const reader = await history.progressAt(tenant, endpoints);
      const deliveries = (await inBatches(endpoints, async (endpoint) => {
        const [progress] = await reader.at(endpoint.id, events);
        return progress ? [{ id: endpointIdOf(endpoint), endpoint, progress }] : [];
      })).flat();
      const page = await pageOf(query, {
        defaultOrder: "ascending",
        scan: (after, order) => scanSorted(deliveries, ({ id }) => id, after, order),
        idOf: ({ id }) => id,
      });
      const data = (await showEndpoints(ctx, page.data.map(({ endpoint }) => endpoint)))
        .map((endpoint, i) => ({ ...endpoint, ...showProgress(page.data[i]!.progress, {}) }));
      return { body: { ...page, data } };
    },
  }),
];
