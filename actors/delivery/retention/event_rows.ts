/** Finds all rows of stored events, for retention and for the deletion of a tenant. */
import { type EventKey, followsFromKey } from "../../../lib/ids.ts";
import { givenIdsOf } from "../../../lib/store/events/event_ids.ts";
import { eventRowOf, type StoredRow } from "../../../lib/store/events/event_row.ts";
import { unpack } from "../../../lib/store/events/event_store.ts";
import { type KvKey, within } from "../../../lib/store/key.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

/** On a busy instance each round of reads waits for a turn of the event loop, so a page takes few rounds. */
const READS_AT_ONCE = 50;

/** An event with the index row that names it. */
export interface Indexed {
  key: EventKey;
  /** The first event of the row: the last part of its key. */
  first: EventKey;
  /** No other event of the row comes behind it. */
  last: boolean;
}

/**
 * Every row the events were written with, but the owner's counter (O2), in an order that may break off anywhere: what leads to a row
 * goes after it. A partner's block has the key and the events of the tenant's; old index rows are blocks of one in this.
 */
export async function rowsOfEvents(kv: Kv, family: KvKey, page: readonly Indexed[]): Promise<KvKey[]> {
  const found = await getAll(kv, page.map(({ key }) => eventKeys.event(key)), READS_AT_ONCE);
  const stored = page.map(({ key }, i) => eventRowOf(key, found[i]!.value));
  const there = page.flatMap(({ key }, i): [EventKey, StoredRow][] => stored[i] ? [[key, stored[i]]] : []);
  const given = await givenIdsOf(kv, there), messages = await messagesOf(kv, there);
  return page.flatMap(({ key, first, last }, i) => {
    const row = stored[i]!, mine: KvKey[] = [];
    if (row !== null) {
      if (row.partner !== null && key === first) mine.push(eventKeys.eventOfPartner(row.partner, first));
      if (row.kind === "platform") mine.push(eventKeys.platformPending(key));
      if (row.given && row.id && !followsFromKey(row.id, key)) mine.push(eventKeys.eventOfId(row.id));
      const alias = given.get(key);
      if (alias !== undefined && row.tenant !== null) {
        const owner = { kind: row.kind, tenant: row.tenant, id: row.owner };
        mine.push(eventKeys.eventAlias(alias, owner));
        if (row.given) mine.push(eventKeys.eventGiven(key));
      }
      const message = messages.get(key);
      if (message !== undefined) mine.push(eventKeys.eventOfMessage(message, key));
      for (let index = 0; index < row.chunks; index++) mine.push(eventKeys.eventChunk(key, index));
    }
    mine.push(eventKeys.event(key)); // A damaged row reads as absent, and leaves too.
    if (last) mine.push(within(family, first));
    return mine;
  });
}

/**
 * The messages that events carry, as their data names them. A large envelope is read and parsed alone, so that the event loop goes round
 * in between (L1).
 */
async function messagesOf(kv: Kv, events: Iterable<[EventKey, StoredRow]>): Promise<Map<EventKey, string>> {
  const found = new Map<EventKey, string>();
  for (const [key, row] of events) {
    if (row.kind !== "mailbox" || row.erased) continue;
    const body = await unpack(kv, key, row).then(({ body }) => body, skipDamaged);
    if (!body) continue; // erased meanwhile
    const { message, message_id, source_message_id } = JSON.parse(new TextDecoder().decode(body)).data;
    const id = message?.id ?? message_id ?? source_message_id;
    if (typeof id === "string") found.set(key, id);
  }
  return found;
}
