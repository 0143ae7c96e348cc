/** One page of events, with what its rows show beside the API's fields. */
import { oldestEventAt } from "../../../../actors/search/candidates.ts";
import { readExcerptsById } from "../../../../actors/search/excerpts.ts";
import { ApiError } from "../../../../lib/errors.ts";
import type { TenantId } from "../../../../lib/ids.ts";
import type { SearchPage } from "../../../api/search/schemas.ts";
import { LIST_LIMIT_DEFAULT } from "../../../server/schemas.ts";
import { refusedFields, warnedFields } from "../../filters.tsx";
import type { ConsoleContext, DownloadView } from "../../table.ts";
import { download, filtersOf, placeOfPath } from "../export/download.ts";
import { type Place, tenantNames } from "../../reach.ts";
import type { Excerpt } from "../../../../lib/search/excerpt.ts";
import { apiQuery, fixedFilters } from "./query.ts";

export interface Results {
  place: Place;
  /** The filters, with a fixed time range. */
  query: URLSearchParams;
  /** Null: a filter was refused. */
  page: SearchPage | null;
  errors: { id: string; message: string }[];
  /** The tenants' names. Null: all rows are of one tenant. */
  tenants: ReadonlyMap<string, string> | null;
  /** By the event's id. */
  excerpts: ReadonlyMap<string, Excerpt>;
  /** Where a scan that is under way will end. Unix ms. */
  oldest: number | null;
}

export async function readResults(c: ConsoleContext, place: Place): Promise<Results> {
  const query = fixedFilters(c.query, c.now), { services: { kv }, visitor: { key } } = c;
  let page: SearchPage | null = null, errors: Results["errors"];
  try {
    page = await c.api.call<SearchPage>("GET /v1/events", {
      query: { ...apiQuery(query, place), cursor: c.query.get("cursor") ?? undefined },
    });
    errors = warnedFields(page as Parameters<typeof warnedFields>[0]);
  } catch (thrown) {
    const isUnknownTenant = thrown instanceof ApiError && thrown.code === "tenant_not_found";
    errors = isUnknownTenant
      ? [{ id: "tenant_id", message: "No tenant has this id." }]
      : refusedFields(thrown);
  }
  const events = page?.data ?? [];
  const [tenants, excerpts, oldest] = await Promise.all([
    place.tenant === null
      ? tenantNames({ kv, key }, events.map((one) => one.tenant_id as TenantId | null))
      : null,
    readExcerptsById(kv, key, events),
    page !== null && isScanning(page) ? oldestEventAt(kv, place.scope) : null,
  ]);
  return { place, query, page, errors, tenants, excerpts, oldest };
}

/** Whether the request has spent its budget before the page was full. */
export const isScanning = ({ search, data }: SearchPage): boolean =>
  !search.complete && data.length < LIST_LIMIT_DEFAULT;

export async function exportEvents(c: ConsoleContext): Promise<DownloadView> {
  const filters = apiQuery(fixedFilters(c.query, c.now), await placeOfPath(c));
  return await download(c, "/v1/export/events", { ...filters, ...filtersOf(c, ["payload"]) });
}
