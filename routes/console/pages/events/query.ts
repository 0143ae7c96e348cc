/** The query of a list of events, and its translation to that of `GET /v1/events`. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { filtersOf, scopeFilter } from "../export/download.ts";
import type { StatusFilter } from "../../../../actors/search/status_filter.ts";
import type { Place } from "../../reach.ts";

/** The filters that take a name, with their labels. */
export const NAME_FILTERS = {
  type: "Type",
  tenant_id: "Tenant",
  owner_id: "Owner",
  channel: "Channel",
  identity_id: "Identity",
} as const;

/** The values of `status`. Each selects the events whose badge says so. */
export const STATUSES: ReadonlyMap<string, { text: string; filter: StatusFilter }> = new Map([
  ["delivered", { text: "Delivered", filter: "succeeded" }],
  ["pending", { text: "Pending", filter: "waiting" }],
  ["retrying", { text: "Retrying", filter: "retrying" }],
  ["failed", { text: "Failed", filter: "failed_or_missed" }],
  ["undelivered", { text: "Undelivered", filter: "undelivered" }],
  ["cancelled", { text: "Cancelled", filter: "cancelled" }],
]);

/** The values of `range`, which replaces `since` and `until`. */
export const RANGES: ReadonlyMap<string, { text: string; ms: number }> = new Map([
  ["1h", { text: "Last hour", ms: HOUR_MS }],
  ["24h", { text: "Last 24 hours", ms: DAY_MS }],
  ["7d", { text: "Last 7 days", ms: 7 * DAY_MS }],
  ["30d", { text: "Last 30 days", ms: 30 * DAY_MS }],
]);

const API_FILTERS: readonly string[] = ["q", "match", ...Object.keys(NAME_FILTERS), "since", "until"];

/** The filters that are in force, without empty fields, the position in the list, and times that a range replaces. */
export function chosenFilters(params: URLSearchParams): URLSearchParams {
  const range = params.get("range") ?? "", chosen = new URLSearchParams();
  for (const name of [...API_FILTERS, "status"]) {
    const value = params.get(name)?.trim();
    if (value) chosen.set(name, value);
  }
  if (RANGES.has(range) || range === "all") {
    for (const name of ["since", "until"]) chosen.delete(name);
  }
  if (RANGES.has(range)) chosen.set("range", range);
  if (!chosen.has("q")) chosen.delete("match");
  return chosen;
}

/** The same with a fixed time range, because a cursor is bound to it. */
export function fixedFilters(params: URLSearchParams, now: number): URLSearchParams {
  const query = chosenFilters(params), range = RANGES.get(query.get("range") ?? "");
  if (range !== undefined) query.set("since", new Date(now - range.ms).toISOString());
  query.delete("range");
  return query;
}

/** @throws ApiError 400 for an unknown status */
export function apiQuery(query: URLSearchParams, place: Place): Record<string, string | undefined> {
  const filters = filtersOf({ query }, API_FILTERS), status = STATUSES.get(query.get("status") ?? "");
  if (query.has("status") && status === undefined) {
    throw invalidRequest([{ path: "status", message: `must be one of ${[...STATUSES.keys()].join(", ")}` }]);
  }
  const tenant_id = place.tenant?.id ?? filters.tenant_id;
  return { ...filters, ...scopeFilter(place), tenant_id, delivery_status: status?.filter };
}
