/**
 * The events that have an attempt at an endpoint, newest first. They come from the endpoint's own rows, so an endpoint with
 * rare events in a busy tenant is listed as quickly as any other.
 */
import { takesEvent } from "../../../lib/events/match.ts";
import { type EventKey, PREFIX, ulidTime } from "../../../lib/ids.ts";
import { merged } from "../../../lib/merged.ts";
import { BUCKET_CHARS, type Range, rowsIn, TAIL_CHARS } from "../../../lib/store/events/blocks.ts";
import { entriesOfScope } from "../../../lib/store/events/event_index.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { attemptKeys, type AttemptStatus } from "../../../lib/store/rows/attempts.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { eventsOfRow } from "../attempts/attempt_store.ts";
import { isInRange } from "./page.ts";

/** With `isMark` it is only a position that the scan has passed, at the cost `weight`. The caller may stop there. */
export interface RecordedEvent {
  key: EventKey;
  isMark?: true;
  weight?: number;
}

const DELIVERY = `${PREFIX.delivery}_`;
/** After so many rows of retries the scan skips to the time of the next event. */
const MAX_IDLE_ROWS = 32;
const MAX_SKIPPED_EVENTS = 500;
/** A row costs as much as so many entries of an index. */
const ROW_WEIGHT = 40;

/** @param status leaves out events whose last attempt has another status */
export function recordedEvents(
  kv: Kv,
  endpoint: EndpointRow,
  range: Range,
  status?: AttemptStatus,
): AsyncGenerator<RecordedEvent> {
  async function* withState(): AsyncGenerator<RecordedEvent> {
    const rows = rowsIn(kv, attemptKeys.deliveryStatesOf(endpoint.id), { ...range, reverse: true });
    for await (const { position, value } of rows) {
      const isOther = status !== undefined && value.status !== null && value.status !== status;
      yield { key: position as EventKey, ...isOther && { isMark: true, weight: ROW_WEIGHT } };
    }
  }
  if (status !== undefined && status !== "succeeded") return withState();
  // Of two items with one key the later stream's is taken.
  return merged([firstAttempts(kv, endpoint, range), withState()]);
}

/** A first attempt that succeeded has no state row. It is stored, or has a pointer, in its event's bucket of time. */
async function* firstAttempts(kv: Kv, endpoint: EndpointRow, range: Range): AsyncGenerator<RecordedEvent> {
  const from = DELIVERY + bucketOf(range.from ?? "");
  for (let start: string | null = range.to ?? ""; start !== null;) {
    const bounds: Range = { from, to: `${DELIVERY}${bucketOf(start)}~`, reverse: true };
    const events: EventKey[] = [];
    const take = (): RecordedEvent[] => events.splice(0).sort().reverse().map((key) => ({ key }));
    let bucket = "", idleRows = 0;
    start = null;
    for await (const { position, value } of rowsIn(kv, attemptKeys.attemptsOf(endpoint.id), bounds)) {
      const current = bucketOf(position.slice(DELIVERY.length));
      if (current !== bucket) yield* take();
      if (current !== bucket && idleRows >= MAX_IDLE_ROWS) {
        const key = bucket + "0".repeat(TAIL_CHARS) as EventKey;
        yield { key, isMark: true, weight: idleRows * ROW_WEIGHT };
        start = await eventBefore(kv, endpoint, key);
        break;
      }
      bucket = current;
      const own = eventsOfRow(endpoint.id, position, value).filter((key) => bucketOf(key) === bucket);
      events.push(...own.filter((key) => isInRange(key, range)));
      idleRows = own.length > 0 ? 0 : idleRows + 1;
    }
    yield* take();
  }
}

const bucketOf = (ulid: string): string => ulid.slice(0, BUCKET_CHARS);

/** The newest event below `to` that the endpoint may have received. Null: there is none. */
async function eventBefore(kv: Kv, endpoint: EndpointRow, to: EventKey): Promise<EventKey | null> {
  let skipped = 0;
  for await (
    const { key, type, item_types } of entriesOfScope(kv, scopeOfEndpoint(endpoint), { to, reverse: true })
  ) {
    const isOther = type !== undefined && endpoint.updated_at < ulidTime(key) &&
      !takesEvent(endpoint.events, { type, item_types });
    if (!isOther || ++skipped === MAX_SKIPPED_EVENTS) return key;
  }
  return null;
}
