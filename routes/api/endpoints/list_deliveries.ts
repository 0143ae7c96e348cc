/** A page of an endpoint's attempts, for the list and its export. */
import * as z from "zod";
import { readCalledUrls } from "../../../actors/delivery/attempts/called_urls.ts";
import { MAX_FIRST_LAG_MS } from "../../../actors/delivery/attempts/delivery_state.ts";
import { candidateAttempts } from "../../../actors/delivery/history/failures/failed_attempts.ts";
import { ulidFloor } from "../../../lib/ids.ts";
import { givenId } from "../../../lib/json/id_schemas.ts";
import { inScope, takes } from "../../../lib/events/match.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { listScanned } from "../../../lib/store/listing.ts";
import { type AttemptRow, type AttemptStatus, attemptStatus } from "../../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { page, type PageContext, type PageDeps } from "../../server/cursor.ts";
import { windowEnd, windowStart } from "../../server/schemas.ts";
import type { Uses } from "../../server/table.ts";
import { givenOfAttempts, ownersOfAttempts, showDelivery } from "./delivery_shown.ts";
import { attemptsOfEvents } from "../../../actors/delivery/history/event_attempts.ts";

export const deliveryFilters = {
  status: attemptStatus.optional().meta({
    description: "Only attempts with this status. `dead`: the attempt failed, and no retry was left.",
  }),
  event_type: z.string().min(1).max(MAX_TYPE_NAME_CHARS).optional(),
  event_id: givenId.optional(),
  after: windowStart.optional(),
  before: windowEnd.optional(),
};

export interface DeliveryListContext {
  query: PageContext["query"] & { [K in keyof typeof deliveryFilters]: z.output<typeof deliveryFilters[K]> };
  operation: string;
  key: KeyRow;
  endpoint: EndpointRow;
  services: PageDeps & Uses<"kv">;
}

/** @param statuses narrows the query's filters further */
export async function listDeliveries(
  ctx: DeliveryListContext,
  statuses?: readonly AttemptStatus[],
): Promise<{ data: unknown[]; next_cursor: string | null }> {
  const { query, endpoint, key, services: { kv } } = ctx;
  const sees = (event: StoredRow) => inScope({ ...event, about: null }, endpoint);
  const events = query.event_id === undefined
    ? null
    : new Set(await keysOfIds(kv, [query.event_id], scopeOfEndpoint(endpoint), sees));
  const fits = (row: AttemptRow) =>
    (query.status === undefined || row.status === query.status) &&
    (statuses === undefined || statuses.includes(row.status)) &&
    (query.event_type === undefined || takes([query.event_type], row.event_type)) &&
    (events === null || row.event_id === query.event_id || events.has(row.event)) &&
    (query.after === undefined || row.created_at >= query.after) &&
    (query.before === undefined || row.created_at < query.before);
  return await page<AttemptRow>(ctx, {
    list: listScanned(async function* (bounds) {
      const wanted = query.status === undefined ? statuses : [query.status];
      // Attempts outlive their event by a day, and then only a scan finds them.
      const rows = events?.size
        ? attemptsOfEvents(kv, endpoint.id, [...events], bounds)
        : candidateAttempts(ctx.services, endpoint.id, wanted, { ...bounds, reverse: true });
      for await (const value of rows) yield { id: value.id, value };
    }),
    // An attempt's id has the time of its created_at, or up to 3 s before. `fits` checks the exact bounds.
    from: query.after === undefined ? undefined : `dlv_${ulidFloor(query.after - MAX_FIRST_LAG_MS)}`,
    to: query.before === undefined ? undefined : `dlv_${ulidFloor(query.before)}`,
    show: async (rows) => {
      const shown = rows.map(({ value }) => value).filter(fits);
      const [given, owners, urlOf] = await Promise.all([
        givenOfAttempts(kv, shown),
        ownersOfAttempts(kv, shown, key),
        readCalledUrls(kv, endpoint, shown),
      ]);
      return rows.map(({ value }) =>
        fits(value) ? showDelivery(endpoint, value, given, owners, urlOf) : null
      );
    },
  });
}
