/** Pages of attempts in the order of their ids: those at one endpoint, and those of one event. */
import { mapInBatches } from "../../../lib/batches.ts";
import { type AttemptId, type EventKey, PREFIX, ulidFloor } from "../../../lib/ids.ts";
import type { Range } from "../../../lib/store/events/blocks.ts";
import { readRows, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow, AttemptStatus } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { readAttempts } from "../attempts/attempt_store.ts";
import { MAX_FIRST_LAG_MS, readState } from "../attempts/delivery_state.ts";
import { type EventFilter, fitsEvent } from "./list_events.ts";
import {
  isInRange,
  isInWindow,
  type Page,
  type PageRequest,
  rangeOf,
  readPage,
  type TimeWindow,
} from "./page.ts";
import { type AttemptSourceDeps, candidateAttempts } from "./failures/failed_attempts.ts";

/** Its window is about the attempt's own time. */
export interface AttemptFilter extends EventFilter {
  /** The statuses that `accepts` may accept, for the choice of an index. Absent: any. */
  statuses?: readonly AttemptStatus[] | undefined;
  accepts(row: AttemptRow): boolean;
}

export interface ListedAttempt {
  endpoint: EndpointRow;
  row: AttemptRow;
}

/** Endpoints whose rows one request reads at once. Others wait behind those reads (F1). */
const ENDPOINTS_AT_ONCE = 5;

/** The ids that attempts of a window may have: an id has the attempt's time, or one up to 3 s earlier. */
export const idRangeOf = ({ since, until }: TimeWindow): Range => ({
  from: since === undefined ? undefined : idFloor(since - MAX_FIRST_LAG_MS),
  to: until === undefined ? undefined : idFloor(until),
});

export const idFloor = (at: number): string => `${PREFIX.delivery}_${ulidFloor(at)}`;

export function listAttemptsAtEndpoint(
  d: AttemptSourceDeps,
  endpoint: EndpointRow,
  filter: AttemptFilter,
  request: PageRequest,
): Promise<Page<ListedAttempt>> {
  return readPage<AttemptRow, ListedAttempt>({
    candidates: candidateAttempts(d, endpoint.id, filter.statuses, rangeOf(request, idRangeOf(filter))),
    positionOf: ({ id }) => id,
    fits: (row) => fitsAttempt(filter, row),
    async load(rows) {
      if (filter.channel === undefined) return rows.map((row) => ({ endpoint, row }));
      const events = await readRows(d.kv, rows.map(({ event }) => event));
      return rows.flatMap((row) => {
        const event = events.get(row.event);
        return event !== undefined && fitsEvent(filter, event) ? { endpoint, row } : [];
      });
    },
  }, request.limit);
}

export async function listAttemptsOfEvent(
  kv: Kv,
  event: StoredEvent,
  endpoints: readonly EndpointRow[],
  filter: AttemptFilter,
  request: PageRequest,
): Promise<Page<ListedAttempt>> {
  const range = rangeOf(request, idRangeOf(filter));
  const all = fitsEvent(filter, event) ? await attemptRefsOf(kv, event.key, endpoints) : [];
  return await readPage<AttemptRef, ListedAttempt>({
    candidates: all.filter(({ id }) => isInRange(id, range))
      .sort((a, b) => (a.id < b.id) === request.reverse ? 1 : -1),
    positionOf: ({ id }) => id,
    fits: () => true,
    load: async (refs) =>
      (await inBatches(refs, (ref) => readRef(kv, ref))).flat().filter(({ row }) => fitsAttempt(filter, row)),
  }, request.limit);
}

/** Null: none of the endpoints has such an attempt of this event. */
export async function findAttempt(
  kv: Kv,
  event: EventKey,
  endpoints: readonly EndpointRow[],
  id: AttemptId,
): Promise<ListedAttempt | null> {
  const ref = (await attemptRefsOf(kv, event, endpoints)).find((one) => one.id === id);
  return ref === undefined ? null : (await readRef(kv, ref))[0] ?? null;
}

/** Maps with a few endpoints' reads under way at a time. */
export const inBatches = <T, R>(items: readonly T[], read: (item: T) => Promise<R>): Promise<R[]> =>
  mapInBatches(items, ENDPOINTS_AT_ONCE, read);

const fitsAttempt = (filter: AttemptFilter, row: AttemptRow): boolean =>
  isInWindow(row.created_at, filter) && (filter.types?.has(row.event_type) ?? true) && filter.accepts(row);

interface AttemptRef {
  endpoint: EndpointRow;
  id: AttemptId;
}

async function attemptRefsOf(
  kv: Kv,
  event: EventKey,
  endpoints: readonly EndpointRow[],
): Promise<AttemptRef[]> {
  const lists = await inBatches(endpoints, async (endpoint) => {
    const { row } = await readState(kv, endpoint.id, event);
    return (row?.ids ?? []).map((id) => ({ endpoint, id }));
  });
  return lists.flat();
}

async function readRef(kv: Kv, { endpoint, id }: AttemptRef): Promise<ListedAttempt[]> {
  const [row] = await readAttempts(kv, endpoint.id, [id]);
  return row ? [{ endpoint, row }] : [];
}
