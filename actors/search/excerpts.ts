/** Reads the payload excerpts of a page of events. */
import { typeSent } from "../../lib/events/bare_body.ts";
import { type EventKey, idOfKey, ulidOfEventId } from "../../lib/ids.ts";
import { type Excerpt, excerptOf } from "../../lib/search/excerpt.ts";
import type { StoredRow } from "../../lib/store/events/event_row.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import { prefetchBodies } from "../../lib/store/events/payload/read_bodies.ts";
import { type Kv, MAX_CHUNK_BYTES } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { byteSize } from "../../lib/text/text.ts";
import { reachesEvent, scopeOf } from "../accounts/model/reach.ts";
import type { ListedEvent } from "../delivery/history/list_events.ts";
import { eventsWithId } from "./exact_ids.ts";
import { inVersion, type Pinned, rankAt } from "../../lib/events/payload_versions.ts";

/**
 * A large payload would have to be decompressed whole, so its size stands for it.
 * @param events the caller has checked that its key may read their payloads
 * @param endpoint whose forms are shown. Default: each event's `data`.
 */
export async function readExcerpts(
  kv: Kv,
  events: readonly ListedEvent[],
  endpoint?: Pinned,
): Promise<Map<EventKey, Excerpt>> {
  const bodyOf = await prefetchBodies(kv, new Map(events.map(({ key, row }) => [key, row])));
  const excerpts = new Map<EventKey, Excerpt>();
  for (const { key, row } of events) {
    const lead = row.kind === "custom" ? row.owner : "",
      isLarge = !row.erased && row.bodyBytes > MAX_CHUNK_BYTES;
    const payload = isLarge ? null : await bodyOf(key, row);
    const body = payload && inVersion(payload, endpoint ? rankAt(endpoint, row.at) : Infinity).body;
    excerpts.set(
      key,
      body
        ? {
          ...excerptOf(body, lead),
          ...row.type === "webhook.test" && { typeSent: typeSent({ type: row.type, body }) },
        }
        : { lead, rest: isLarge ? `(${byteSize(row.bodyBytes)})` : "(payload erased)" },
    );
  }
  return excerpts;
}

/** The same for events as the API has listed them to this key, by their ids. */
export async function readExcerptsById(
  kv: Kv,
  reader: KeyRow,
  listed: readonly { id: string }[],
): Promise<Map<string, Excerpt>> {
  const sees = (row: StoredRow): boolean => reachesEvent(reader, row),
    events = new Map<string, ListedEvent>();
  const read = async (keys: EventKey[]): Promise<void> => {
    for (const [key, row] of await readRows(kv, keys)) {
      if (sees(row)) events.set(row.id ?? idOfKey(key), { key, row });
    }
  };
  await read(listed.flatMap(({ id }) => ulidOfEventId(id) ?? []));
  // Most ids hold their event's key. The others need the index of ids.
  const others = listed.flatMap(({ id }) => events.has(id) ? [] : id);
  if (others.length > 0) await read(await eventsWithId(kv, others, scopeOf(reader), sees) ?? []);
  const excerpts = await readExcerpts(kv, [...events.values()]);
  return new Map(Array.from(events, ([id, { key }]) => [id, excerpts.get(key)!]));
}
