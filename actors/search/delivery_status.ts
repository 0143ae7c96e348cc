/** The delivery status of listed events, over the endpoints that a key may know of. */
import { mapInBatches } from "../../lib/batches.ts";
import { UNSENT } from "../../lib/failures/attempt_errors.ts";
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import { filtered } from "../../lib/events/match.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { readAttempts } from "../delivery/attempts/attempt_store.ts";
import { readState } from "../delivery/attempts/delivery_state.ts";
import type { Directory } from "../delivery/endpoints/directory.ts";
import type { ListedEvent } from "../delivery/history/list_events.ts";
import { type Progress, type ProgressDeps, ProgressReader } from "../delivery/history/progress.ts";
import type { Target } from "../delivery/model/target.ts";

export interface EndpointDelivery extends Progress {
  endpoint: EndpointRow;
  attempt: AttemptRow | null;
}

export interface StatusDeps extends ProgressDeps {
  directory: Pick<Directory, "refresh" | "candidates" | "endpoint">;
}

/** So many endpoints share their reads of states. Attempts may need a read each, so fewer endpoints read those at once (F1). */
const ENDPOINTS_PER_POOL = 32, ENDPOINTS_AT_ONCE = 4;
/** How many entries of a delivery are searched for one with a request. */
const MAX_LOOK_BACK = 10;
/** Each may hold the waiting deliveries of its endpoints in memory. */
const MAX_SHARED_READERS = 4;

/**
 * @param events all within the key's reach
 * @param readers shared by the calls of one request, so that they read the same endpoints' jobs only once
 */
export async function deliveriesOf(
  d: StatusDeps,
  key: Pick<KeyRow, "level">,
  events: readonly ListedEvent[],
  readers: Map<string, ProgressReader> = new Map(),
): Promise<Map<EventKey, EndpointDelivery[]>> {
  const found = new Map<EventKey, EndpointDelivery[]>(events.map(({ key }) => [key, []]));
  if (events.length === 0) return found;
  await d.directory.refresh();
  const byEndpoint = new Map<EndpointId, { target: Target; events: ListedEvent[] }>();
  const candidates = await Promise.all(events.map(({ row }) => d.directory.candidates(row)));
  for (const [i, event] of events.entries()) {
    for (const target of candidates[i]!) {
      if (!isVisible(key, target.row) || !mayHaveReceived(target.row, event)) continue;
      byEndpoint.getOrInsert(target.row.id, { target, events: [] }).events.push(event);
    }
  }
  const groups = [...byEndpoint.values()], name = [...byEndpoint.keys()].sort().join();
  const reader = readers.get(name) ?? new ProgressReader(d, groups.map(({ target }) => target));
  if (readers.size < MAX_SHARED_READERS) readers.set(name, reader);
  const progressOfGroup = await mapInBatches(
    groups,
    ENDPOINTS_PER_POOL,
    ({ target, events }) => reader.at(target.row.id, events),
  );
  for (let i = 0; i < groups.length; i += ENDPOINTS_AT_ONCE) {
    const read = groups.slice(i, i + ENDPOINTS_AT_ONCE).map(
      async ({ target: { row: endpoint }, events }, j) => {
        const progress = progressOfGroup[i + j]!;
        const newest = await reader.attempts(endpoint.id, progress.flatMap((one) => one?.lastAttempt ?? []));
        const attempts = await Promise.all(newest.map((row) => lastRequest(d.kv, endpoint.id, row)));
        return events.flatMap(({ key }, i): [EventKey, EndpointDelivery][] => {
          const attempt = attempts.find((row) => row?.event === key) ?? null;
          return progress[i] ? [[key, { ...progress[i], endpoint, attempt }]] : [];
        });
      },
    );
    for (const [key, delivery] of (await Promise.all(read)).flat()) found.get(key)!.push(delivery);
  }
  return found;
}

/** The delivery's last attempt that made a request. If none did, its newest entry, which says why. */
async function lastRequest(
  kv: Kv,
  endpoint: EndpointId,
  newest: AttemptRow | null,
): Promise<AttemptRow | null> {
  if (newest === null || !UNSENT.has(newest.error) || newest.attempt === 1) return newest;
  const { row: state } = await readState(kv, endpoint, newest.event);
  const rows = await readAttempts(kv, endpoint, state?.ids.slice(-MAX_LOOK_BACK) ?? []);
  return rows.findLast((row) => row !== null && !UNSENT.has(row.error)) ?? newest;
}

/** Of the endpoints in the scopes of an event that the key reaches. */
export const isVisible = ({ level }: Pick<KeyRow, "level">, endpoint: EndpointRow): boolean =>
  level === "platform" || endpoint.tenant_id !== null || level === "partner" && endpoint.partner_id !== null;

/** False saves the reads. A test goes to its endpoint whatever that subscribes to. */
const mayHaveReceived = (endpoint: EndpointRow, { row }: ListedEvent): boolean =>
  row.kind === "platform" || endpoint.updated_at >= row.at ||
  filtered({ ...row, about: null }, endpoint) === null;
