/** Reads the payload excerpts of a page of events. */
import type { EventKey } from "../../lib/ids.ts";
import { type Excerpt, excerptOf } from "../../lib/search/excerpt.ts";
import { prefetchBodies } from "../../lib/store/events/payload/read_bodies.ts";
import { type Kv, MAX_CHUNK_BYTES } from "../../lib/store/kv.ts";
import { byteSize } from "../../lib/text/text.ts";
import type { ListedEvent } from "../delivery/history/list_events.ts";

/**
 * A large payload would have to be decompressed whole, so its size stands for it.
 * @param events the caller has checked that its key may read their payloads
 */
export async function readExcerpts(kv: Kv, events: readonly ListedEvent[]): Promise<Map<EventKey, Excerpt>> {
  const bodyOf = await prefetchBodies(kv, new Map(events.map(({ key, row }) => [key, row])));
  const excerpts = new Map<EventKey, Excerpt>();
  for (const { key, row } of events) {
    const lead = row.kind === "custom" ? row.owner : "",
      isLarge = !row.erased && row.bodyBytes > MAX_CHUNK_BYTES;
    const body = isLarge ? null : await bodyOf(key, row);
    excerpts.set(
      key,
      body
        ? excerptOf(body, lead)
        : { lead, rest: isLarge ? `(${byteSize(row.bodyBytes)})` : "(payload erased)" },
    );
  }
  return excerpts;
}
