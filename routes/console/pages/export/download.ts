/** Downloads of the lists. Each takes the query of its page, and runs the API's export with the visitor's key. */
import { fromInputTime } from "../../format.ts";
import { type Place, placeOf } from "../../reach.ts";
import type { ConsoleContext, DownloadView } from "../../table.ts";

type Query = Record<string, string | undefined>;

const TIMES = ["since", "until", "after", "before"];

/** The named fields of the page's query, as the API takes them. */
export const filtersOf = (c: Pick<ConsoleContext, "query">, names: readonly string[]): Query =>
  Object.fromEntries(names.map((name) => {
    const value = c.query.get(name)?.trim() ?? "";
    return [name, TIMES.includes(name) ? fromInputTime(value) : value];
  }));

export const scopeFilter = (place: Place): Query => ({
  tenant_id: place.tenant?.id,
  partner_id: place.partner?.id,
});

export const placeOfPath = (c: ConsoleContext): Promise<Place> =>
  placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);

export async function download(c: ConsoleContext, path: string, filters: Query): Promise<DownloadView> {
  const query = { ...filters, ...filtersOf(c, ["format"]) };
  return { kind: "download", response: await c.api.response(`GET ${path}`, { params: c.params, query }) };
}

const ATTEMPT_FILTERS = ["event_type", "event_id", "after", "before"];

export const exportDeliveries = (c: ConsoleContext): Promise<DownloadView> =>
  download(c, "/v1/webhooks/{webhook_id}/deliveries/export", filtersOf(c, ["status", ...ATTEMPT_FILTERS]));

export const exportFailedAttempts = async (c: ConsoleContext): Promise<DownloadView> =>
  await download(c, "/v1/export/failed-attempts", {
    ...scopeFilter(await placeOfPath(c)),
    ...filtersOf(c, ATTEMPT_FILTERS),
  });
