/** One page of events for the list and the search box: the page's query goes to `GET /v1/events`. */
import { ApiError } from "../../../../lib/errors.ts";
import { type EndpointId, type TenantId, ulidTime } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { keysOfScope } from "../../../../lib/store/events/event_index.ts";
import { getAll } from "../../../../lib/store/kv.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { holds } from "../../../../actors/accounts/reach.ts";
import type { FoundEvent, SearchPage } from "../../../api/search/schemas.ts";
import { nameOf } from "../../incident_words.ts";
import { type Place, tenantNames } from "../../reach.ts";
import type { ConsoleContext, DownloadView } from "../../table.ts";
import { refusedFields, warnedFields } from "../deliveries.tsx";
import { download, filtersOf, placeOfPath, scopeFilter } from "../export/download.ts";

export const FILTERS = ["type", "channel", "owner_id", "tenant_id", "identity_id", "since", "until"] as const;

/** The values of `range`, which replaces `since` and `until`. */
export const RANGES: ReadonlyMap<string, { text: string; ms: number }> = new Map([
  ["1h", { text: "Last hour", ms: HOUR_MS }],
  ["24h", { text: "Last 24 hours", ms: DAY_MS }],
  ["7d", { text: "Last 7 days", ms: 7 * DAY_MS }],
  ["30d", { text: "Last 30 days", ms: 30 * DAY_MS }],
]);

/** What event rows call the things that they refer to. */
export interface Names {
  /** Null: all rows are of one tenant. */
  tenants: ReadonlyMap<string, string> | null;
  /** Null: the visitor may not open endpoints or attempts. */
  endpoints: ReadonlyMap<string, string> | null;
}

export interface Results {
  place: Place;
  /** The page's query with a fixed time range, because a cursor is bound to it. */
  query: URLSearchParams;
  /** Null: a filter was refused. */
  page: SearchPage | null;
  errors: { id: string; message: string }[];
  names: Names;
  /** Where a scan that is under way will end. Unix ms. */
  oldest: number | null;
}

/** @param params the page's query, where it differs from the request's */
export async function readResults(c: ConsoleContext, place: Place, params = c.query): Promise<Results> {
  const query = withFixedRange(params, c.now);
  let page: SearchPage | null = null, errors: Results["errors"];
  try {
    page = await c.api.call<SearchPage>("GET /v1/events", {
      query: { ...apiQuery(query, place), cursor: query.get("cursor") ?? undefined },
    });
    errors = warnedFields(page as Parameters<typeof warnedFields>[0]);
  } catch (thrown) {
    const isUnknownTenant = thrown instanceof ApiError && thrown.code === "tenant_not_found";
    errors = isUnknownTenant
      ? [{ id: "tenant_id", message: "No tenant has this id." }]
      : refusedFields(thrown);
  }
  const [names, oldest] = await Promise.all([
    namesOf(c, place, page?.data ?? []),
    page?.search.method === "text" && !page.search.complete ? oldestEventAt(c, place) : null,
  ]);
  return { place, query, page, errors, names, oldest };
}

export async function exportEvents(c: ConsoleContext): Promise<DownloadView> {
  const filters = apiQuery(withFixedRange(c.query, c.now), await placeOfPath(c));
  return await download(c, "/v1/export/events", { ...filters, ...filtersOf(c, ["payload"]) });
}

export async function namesOf(
  c: ConsoleContext,
  place: Place,
  events: readonly FoundEvent[],
): Promise<Names> {
  const { kv } = c.services;
  const ids = new Set(events.flatMap(({ delivery }) => delivery.endpoints.map((one) => one.webhook_id)));
  const [tenants, rows] = await Promise.all([
    place.tenant === null
      ? tenantNames({ kv, key: c.visitor.key }, events.map((event) => event.tenant_id as TenantId | null))
      : null,
    holds(c.visitor.key, "webhooks:read")
      ? getAll(kv, [...ids].map((id) => endpointKeys.endpoint(id as EndpointId)))
      : null,
  ]);
  const endpoints = rows?.flatMap(({ value }) => value ?? []).map((row): [string, string] => [
    row.id,
    nameOf({ ...row, url: maskedUrl(row) }),
  ]);
  return { tenants, endpoints: endpoints === undefined ? null : new Map(endpoints) };
}

function apiQuery(query: URLSearchParams, place: Place): Record<string, string | undefined> {
  const filters = filtersOf({ query }, ["q", "match", ...FILTERS]);
  return { ...filters, ...scopeFilter(place), tenant_id: place.tenant?.id ?? filters.tenant_id };
}

function withFixedRange(params: URLSearchParams, now: number): URLSearchParams {
  const query = new URLSearchParams([...params].filter(([, value]) => value.trim() !== ""));
  const range = RANGES.get(query.get("range") ?? "");
  if (range !== undefined || query.get("range") === "all") {
    for (const name of ["since", "until"]) query.delete(name);
  }
  if (range !== undefined) query.set("since", new Date(now - range.ms).toISOString());
  query.delete("range");
  return query;
}

async function oldestEventAt(c: ConsoleContext, place: Place): Promise<number | null> {
  for await (const key of keysOfScope(c.services.kv, place.scope, {})) return ulidTime(key);
  return null;
}
