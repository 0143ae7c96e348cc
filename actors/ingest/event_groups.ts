/** Splits a request's events into commands: up to a hundred events of one owner that surely fit one commit. */
import { channelChars } from "../../lib/events/channels.ts";
import { JsonText } from "../../lib/json/json.ts";
import { isNobody, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { type CustomEvent, MAX_BATCH_EVENTS } from "../outbox/custom_owner.ts";
import { extrasChars } from "../../lib/store/events/payload/extras.ts";

/** Events of an owner that are one command. */
export interface Group {
  owner: OwnerRef;
  indexes: number[];
  events: CustomEvent[];
  chars: number;
  keyBytes: number;
}

/** A longer event is a command of its own: if it is too large, it is refused alone. */
const MAX_GROUP_CHARS = 100_000;
/** Leaves room for the keys of the index and of the request's own rows. */
const MAX_GROUP_KEY_BYTES = 50_000;
/** The keys of an event's rows, without its owner and its `event_id`. */
const EVENT_KEY_BYTES = 200;
/** The key of the row that leads from a computed id to its event. */
const EMITTED_KEY_BYTES = 40;
/** In UTF-8, of one UTF-16 unit. */
const MAX_CHAR_BYTES = 3;

export const nameOf = (owner: OwnerRef): string => `${owner.tenant} ${owner.id}`;

export function grouped(events: Iterable<[number, OwnerRef, CustomEvent]>, maxReads: number): Group[] {
  const groups: Group[] = [], open = new Map<string, Group>();
  for (const [index, owner, event] of events) {
    const name = nameOf(owner), { type, data, event_id, channels } = event;
    // Type, owner and channels are also in the index rows of the tenant and of its partner.
    const chars = (data instanceof JsonText ? data.text.length : 0) +
      2 * (type.length + JSON.stringify(owner.id).length) + 3 * channelChars(channels) +
      (event.extras ? extrasChars(event.extras) : 0) +
      (event.warnings ? JSON.stringify(event.warnings).length : 0); // An idempotency key's row holds them.
    const keyBytes = EVENT_KEY_BYTES + (event.emittedId ? EMITTED_KEY_BYTES : 0) +
      (event_id ? MAX_CHAR_BYTES * (event_id.length + owner.id.length) : 0);
    // Without an owner's counter the commit checks each `event_id`, and the request's Idempotency-Key.
    const most = isNobody(owner) ? Math.min(MAX_BATCH_EVENTS, maxReads - 1) : MAX_BATCH_EVENTS;
    let group = open.get(name);
    if (
      group === undefined || group.events.length === most || group.chars + chars > MAX_GROUP_CHARS ||
      group.keyBytes + keyBytes > MAX_GROUP_KEY_BYTES
    ) {
      open.set(name, group = { owner, indexes: [], events: [], chars: 0, keyBytes: 0 });
      groups.push(group);
    }
    group.indexes.push(index);
    group.events.push(event);
    group.chars += chars;
    group.keyBytes += keyBytes;
  }
  return groups;
}
