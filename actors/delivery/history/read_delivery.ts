/** One event at one endpoint: its status and its attempts. */
import { inScope } from "../../../lib/events/match.ts";
import { type EventId, type GivenId, idOfKey } from "../../../lib/ids.ts";
import { givenIdsOf, keysOfIds } from "../../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { readState } from "../attempts/delivery_state.ts";
import type { Target } from "../model/target.ts";
import type { ListedEvent } from "./list_events.ts";
import { type Progress, type ProgressDeps, ProgressReader } from "./progress.ts";

export interface DeliveryHistory extends ListedEvent, Progress {
  /** The event's id on the wire, and the one that its producer gave it. */
  id: EventId;
  givenId: GivenId | null;
  /** Oldest first. */
  attempts: AttemptRow[];
  /** A resend has been queued, and has no attempt yet. */
  isQueued: boolean;
}

/** An event that was resent over and over has more. */
const MAX_ATTEMPTS_READ = 100;

/** @param id either id of the event @returns null if the event is not stored, or was not for this endpoint */
export async function readDelivery(
  d: ProgressDeps,
  target: Target,
  id: string,
): Promise<DeliveryHistory | null> {
  const { kv } = d, endpoint = target.row, reader = new ProgressReader(d, [target]);
  const sees = (event: StoredRow): boolean => inScope({ ...event, about: null }, endpoint);
  const [event] = await readRows(
    kv,
    (await keysOfIds(kv, [id], scopeOfEndpoint(endpoint), sees)).slice(0, 1),
  );
  if (event === undefined) return null;
  const [key, row] = event;
  // The status is read last. So while it may still change, `isQueued` tells the caller to read again.
  const [{ row: state }, given] = await Promise.all([
    readState(kv, endpoint.id, key),
    givenIdsOf(kv, [event]),
  ]);
  const [progress] = await reader.at(endpoint.id, [{ key, row }]);
  if (!progress) return null;
  const ids = new Set([...state?.ids ?? [], ...progress.lastAttempt ? [progress.lastAttempt] : []]);
  const attempts = await reader.attempts(endpoint.id, [...ids].slice(-MAX_ATTEMPTS_READ));
  return {
    key,
    row,
    ...progress,
    id: row.id ?? idOfKey(key),
    givenId: given.get(key) ?? null,
    attempts: attempts.filter((one) => one !== null),
    isQueued: state !== null && state.attempt < state.first,
  };
}
