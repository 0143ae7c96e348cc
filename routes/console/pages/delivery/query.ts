/** Reads the deliveries that the page's query selects. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { attemptOf } from "../../../../actors/delivery/attempts/attempt_store.ts";
import type { DeliveryStatus } from "../../../../actors/delivery/history/status.ts";
import { DELIVERY_STATUSES } from "../../../../lib/events/statuses.ts";
import type { Target } from "../../../../actors/delivery/model/target.ts";
import type { EndpointBacklog } from "../../../../actors/delivery/stats/backlog.ts";
import { findDeliveries, type ListedDelivery } from "../../../../actors/search/endpoint_deliveries.ts";
import { readExcerpts } from "../../../../actors/search/excerpts.ts";
import { invalidRequest } from "../../../../lib/errors.ts";
import { isFamily, MAX_TYPE_NAME_CHARS } from "../../../../lib/events/type_names.ts";
import { type AttemptId, type EventKey, idOfKey } from "../../../../lib/ids.ts";
import type { Excerpt } from "../../../../lib/search/excerpt.ts";
import { parseSearchText } from "../../../../lib/search/search_text.ts";
import { scopeOfEndpoint } from "../../../../lib/store/rows/endpoints.ts";
import { cursorScopeOf, makeCursor, openCursor } from "../../../server/cursor.ts";
import { listedTypeWarning, windowWarning, withWarnings } from "../../../server/selectors.ts";
import { refusedFields, warnedFields } from "../../filters.tsx";
import { type ConsoleContext, redirect, type View } from "../../table.ts";
import { parseInputTime } from "../../time/input.ts";
import { MAX_SEARCH_CHARS, withQuery } from "../../ui/kit.ts";
import { baseOf } from "../endpoint/frame.tsx";
import { endpointOfPath } from "../endpoint/lookup.ts";
import { STATUS_OF } from "../events/cells.tsx";

export const STATUS_FILTERS = ["delivered", "pending", "retrying", "failed", "skipped", "cancelled"] as const;
export const FILTERS = ["status", "q", "type", "after", "before"] as const;
export const PAGE_ROWS = 13;

export interface DeliveryList {
  deliveries: ListedDelivery[];
  excerpts: ReadonlyMap<EventKey, Excerpt>;
  cursor: string | null;
  errors: { id: string; message: string }[];
}

export const filterValue = (c: ConsoleContext, name: string): string => c.query.get(name)?.trim() ?? "";

/** A filter that cannot be used is reported with its field, and not on a page of errors. */
export async function readDeliveryList(
  c: ConsoleContext,
  target: Target,
  backlog: EndpointBacklog,
): Promise<DeliveryList> {
  try {
    return await read(c, target, backlog);
  } catch (thrown) {
    return { deliveries: [], excerpts: new Map(), cursor: null, errors: refusedFields(thrown) };
  }
}

async function read(c: ConsoleContext, target: Target, backlog: EndpointBacklog): Promise<DeliveryList> {
  const { services, visitor: { key } } = c, readsPayloads = holds(key, "events:read");
  const query = { limit: PAGE_ROWS, cursor: c.query.get("cursor") || undefined };
  const operation = JSON.stringify([target.row.id, ...FILTERS.map((name) => filterValue(c, name))]);
  const cursorScope = cursorScopeOf({ services, key, operation, query });
  const after = timeOf(c, "after"),
    before = timeOf(c, "before"),
    type = textOf(c, "type", MAX_TYPE_NAME_CHARS);
  const { deliveries, next } = await findDeliveries(services.search, {
    key,
    target,
    backlog,
    type,
    statuses: statusesOf(filterValue(c, "status")),
    text: parseSearchText(textOf(c, "q", MAX_SEARCH_CHARS) ?? "", false),
    match: readsPayloads ? "auto" : "id",
    since: after,
    until: before,
    limit: PAGE_ROWS,
    resume: query.cursor && JSON.parse(openCursor(query.cursor, c.now, cursorScope)),
  });
  const context = { services, query, budget: services.budgetOf(key.tenant_id ?? key.id) };
  const selector = { scope: scopeOfEndpoint(target.row), path: "type", type };
  const warnings = [
    type && isFamily(type) ? null : await listedTypeWarning(context, { data: deliveries }, selector),
    windowWarning({ after, before }, "after", "before"),
  ];
  return {
    deliveries,
    excerpts: readsPayloads ? await readExcerpts(services.kv, deliveries, target.row) : new Map(),
    cursor: next && makeCursor(JSON.stringify(next), c.now, cursorScope),
    errors: warnedFields(withWarnings({}, warnings)),
  };
}

function statusesOf(filter: string): DeliveryStatus[] | undefined {
  if (filter === "") return undefined;
  const wanted = filter === "undelivered" ? ["pending", "retrying", "failed"] : [filter];
  const statuses = DELIVERY_STATUSES.filter((status) => wanted.includes(STATUS_OF[status]));
  if (statuses.length > 0) return statuses;
  throw invalidRequest([{ path: "status", message: `must be one of ${STATUS_FILTERS.join(", ")}` }]);
}

function textOf(c: ConsoleContext, path: string, maxChars: number): string | undefined {
  const text = filterValue(c, path);
  if (text.length <= maxChars) return text || undefined;
  throw invalidRequest([{ path, message: `must have at most ${maxChars} characters` }]);
}

function timeOf(c: ConsoleContext, path: string): number | undefined {
  const text = filterValue(c, path), time = text === "" ? { ms: undefined } : parseInputTime(text);
  if ("ms" in time) return time.ms;
  throw invalidRequest([{ path, message: time.problem }]);
}

/** An export lists attempts, which have statuses of their own. */
const ATTEMPT_STATUSES: readonly [ofDelivery: string, ofAttempt: string, label: string][] = [
  ["", "", "Attempts"],
  ["delivered", "succeeded", "Successful attempts"],
  ["retrying", "failed", "Failed attempts with a retry"],
  ["failed", "dead", "Failed last attempts"],
  ["skipped", "skipped", "Skipped attempts"],
];

/** The page's filters as far as the export has them, and a label that says what it holds. */
export function exportOf(c: ConsoleContext, list: DeliveryList): { query: [string, string][]; what: string } {
  const [first, second] = list.deliveries, isSearch = filterValue(c, "q") !== "";
  const isOneEvent = isSearch && first !== undefined && !second && !list.cursor && !c.query.get("cursor");
  const [, status = "", what = "Attempts of any status"] =
    ATTEMPT_STATUSES.find(([ours]) => ours === filterValue(c, "status")) ?? [];
  const query = Object.entries({
    status,
    event_type: filterValue(c, "type"),
    event_id: isOneEvent ? first.row.id ?? idOfKey(first.key) : "",
    after: filterValue(c, "after"),
    before: filterValue(c, "before"),
  });
  return { query, what: isSearch && !isOneEvent ? `${what}, without the search,` : what };
}

/** Redirects `/deliveries` and the URL of an attempt. Their filters have the API's names. @throws ApiError 404 */
export async function toDeliveries(c: ConsoleContext): Promise<View> {
  const { row } = await endpointOfPath(c), id = c.params.delivery_id as AttemptId | undefined;
  const attempt = id && await attemptOf(c.services.kv, row.id, id), status = filterValue(c, "status");
  const times = { after: filterValue(c, "after"), before: filterValue(c, "before") };
  if (!attempt && status === "failed" && filterValue(c, "event_type") + filterValue(c, "event_id") === "") {
    return redirect(withQuery(new URL(`${baseOf(row)}/attempts`, c.url), times));
  }
  const to = withQuery(new URL(baseOf(row), c.url), {
    status: ATTEMPT_STATUSES.find(([, theirs]) => theirs === status)?.[0] ?? status,
    type: filterValue(c, "event_type"),
    q: filterValue(c, "event_id"),
    ...times,
    ...attempt && { event: attempt.event_id, attempt: String(attempt.attempt) },
  });
  return redirect(to + (attempt ? "#detail" : "#deliveries"));
}
