/** Where an event stands in its line at an endpoint, for people. It only reads. */
import type { EventId } from "../../../lib/ids.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type LineRef, orderKeys, type PlaceRow } from "../../../lib/store/rows/order.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { inLine, isLive, lineOf, seqOf } from "./line.ts";
import { firstUnseen, isSeen } from "./seen.ts";

/** The first event of a line that has not ended. */
export interface Awaited {
  sequence: number;
  /** Null: it is still with its Fanout job. */
  id: EventId | null;
  /** It has stopped its owner. */
  stopped: boolean;
}

export interface Standing {
  ref: LineRef;
  /** Null: it is still with its Fanout job. */
  place: PlaceRow | null;
  /** Null: it is the first itself. */
  awaits: Awaited | null;
}

/** Null: it stands in no line, or has ended. */
export async function standingOf(
  kv: Kv,
  endpoint: EndpointRow,
  event: StoredEvent,
): Promise<Standing | null> {
  const line = inLine(event, orderOf(endpoint));
  if (line === null) return null;
  const ref = lineOf(endpoint.id, line);
  const [{ value: row }, { value: place }] = await kv.getMany([
    orderKeys.line(ref),
    orderKeys.place(ref, line.seq),
  ]);
  if (!isLive(row) || place === null && isSeen(row, line.seq)) return null;
  const { head } = row;
  const first: Awaited = head !== undefined && seqOf(head) < firstUnseen(row)
    ? { sequence: seqOf(head), id: head.item.id, stopped: head.state === "stopped" }
    : { sequence: firstUnseen(row), id: null, stopped: false };
  return { ref, place, awaits: first.sequence < line.seq ? first : null };
}
