/** One page of an event search, as the API shows it. */
import type { TypeDeps } from "../../../actors/accounts/subscriptions/check_subscriptions.ts";
import type { EndpointDelivery } from "../../../actors/search/delivery_status.ts";
import { overallStatus } from "../../../actors/delivery/history/status.ts";
import type { SearchPosition } from "../../../actors/search/event_search.ts";
import { parseSearchText } from "../../../lib/search/search_text.ts";
import { givenIdsOf } from "../../../lib/store/events/event_ids.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { cursorScopeOf, makeCursor, openCursor, type PageDeps } from "../../server/cursor.ts";
import { iso, isoOrNull } from "../../server/schemas.ts";
import { listedTypeWarning, windowWarning, withWarnings } from "../../server/selectors.ts";
import type { BaseContext, Uses } from "../../server/table.ts";
import { showEventRow } from "../events/event_named.ts";
import type { FoundEvent, SearchPage, SearchQuery } from "./schemas.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";

/** What a cursor holds. */
type Resumed = SearchPosition & { scanned: number };

const METHODS = { list: "list", exact: "id", similar: "id", text: "text" } as const;

export type SearchDeps = PageDeps & TypeDeps & Uses<"search">;

/** @param scope within the key's reach */
export async function searchPage(
  ctx: BaseContext<unknown, SearchQuery, unknown, KeyRow, SearchDeps>,
  scope: Scope,
): Promise<SearchPage> {
  const { query, key, services: { kv, now, search } } = ctx;
  const cursorScope = cursorScopeOf(ctx);
  const resume: Resumed | undefined = query.cursor === undefined
    ? undefined
    : JSON.parse(openCursor(query.cursor, now(), cursorScope));
  const { type, channel, since, until, limit } = query;
  const { hits, stage, next, ...progress } = await search.find({
    key,
    scope,
    text: parseSearchText(query.q ?? "", query.match === "text"),
    match: query.match ?? "auto",
    owner: query.owner_id,
    identity: query.identity_id,
    status: query.delivery_status,
    type,
    channel,
    since,
    until,
    limit,
    resume,
    isAbandoned: ctx.isClientGone,
  });
  const [given, deliveries] = await Promise.all([
    givenIdsOf(kv, hits.map(({ key, row }) => [key, row])),
    progress.deliveries ?? search.deliveriesOf(key, hits),
  ]);
  const scanned = (resume?.scanned ?? 0) + progress.scanned;
  // A scan may stop at an event that an identity's key may not read, so that key gets no exact time.
  const reached = key.level === "identity" && progress.reached !== null
    ? Math.min(now(), Math.ceil(progress.reached / MINUTE_MS) * MINUTE_MS)
    : progress.reached;
  const body = {
    data: hits.map(({ key, row, match }) => ({
      ...showEventRow(key, row, given),
      matched: match,
      delivery: showDeliveries(deliveries.get(key)!),
    })),
    next_cursor: next && makeCursor(JSON.stringify({ ...next, scanned }), now(), cursorScope),
    search: {
      method: METHODS[stage],
      complete: next === null,
      scanned,
      searched_back_to: isoOrNull(reached ?? since ?? null),
      since: isoOrNull(since ?? null),
      until: isoOrNull(until ?? null),
    },
  };
  const ofType = await listedTypeWarning(ctx, body, { scope, path: "type", type });
  return withWarnings(body, [ofType, windowWarning({ since, until }, "since", "until")]);
}

const showDeliveries = (deliveries: readonly EndpointDelivery[]): FoundEvent["delivery"] => ({
  status: overallStatus(deliveries),
  endpoints: deliveries.map(({ endpoint, status, nextAttemptAt, attempt }) => ({
    webhook_id: endpoint.id,
    status,
    next_attempt_at: isoOrNull(nextAttemptAt),
    last_attempt: attempt && {
      id: attempt.id,
      attempt: attempt.attempt,
      http_status: attempt.http_status,
      error: attempt.error,
      created_at: iso(attempt.created_at),
    },
  })),
});
