/** Reads the incidents of degraded endpoints. */
import type { EndpointId } from "../../../lib/ids.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { incidentKeys, type IncidentRow } from "../../../lib/store/rows/incidents.ts";

const MAX_LISTED = 10_000, PAGE = 500;

/** The incidents of these endpoints. An endpoint that is not degraded costs no read. */
export async function readIncidents(
  kv: Kv,
  rows: readonly EndpointRow[],
): Promise<Map<EndpointId, IncidentRow>> {
  const ids = rows.filter((row) => row.degraded && row.enabled && row.deleted_at === null).map(({ id }) =>
    id
  );
  const found = ids.length === 0 ? [] : await getValues(kv, ids.map(incidentKeys.incident));
  return new Map(ids.flatMap((id, i) => found[i] ? [[id, found[i]]] : []));
}

/** The open incidents of all endpoints. */
export async function listIncidents(kv: Kv): Promise<Map<EndpointId, IncidentRow>> {
  const rows = kv.list({ prefix: incidentKeys.incidents() }, { limit: MAX_LISTED, batchSize: PAGE });
  return new Map(await Array.fromAsync(rows, ({ key, value }) => [key[1] as EndpointId, value] as const));
}
