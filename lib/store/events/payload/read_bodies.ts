/** Reads the payloads of events whose rows are at hand, with their chunk rows if they have any. */
import type { EventKey } from "../../../ids.ts";
import type { Key } from "../../key.ts";
import { getAll, type Kv, type KvEntryMaybe, MAX_CHUNK_BYTES } from "../../kv.ts";
import { eventKeys } from "../../rows/events.ts";
import type { StoredRow } from "../event_row.ts";
import { DamagedRowError } from "../../damage/damaged_row.ts";
import { MIN_COMPRESSED_BYTES } from "./compression.ts";
import { type Extras, splitPayload } from "./extras.ts";

/** Null: the payload was erased, possibly after its event's row was read. */
export type Body = { body: Uint8Array<ArrayBuffer>; extras?: Extras } | null;
export type BodyReader = (key: EventKey, row: StoredRow) => Promise<Body>;

/** A few milliseconds of decompression. */
const BYTES_PER_ROUND = 2 ** 20;
/** Longer envelopes are stored compressed and with their length, which shows a cut. */
const MAX_PARSED_BYTES = 2 * MIN_COMPRESSED_BYTES;
const decoder = new TextDecoder();

export function readBody(kv: Kv, key: EventKey, row: StoredRow): Body | Promise<Body> {
  if (row.chunks === 0) return checked(key, () => row.body as Uint8Array<ArrayBuffer> | null);
  return getAll(kv, chunkKeys(key, row)).then((chunks) => joined(key, row, chunks));
}

/**
 * `readBody` for many rows. The short chunks of small events are prefetched together. A large event is read only when
 * it is asked for, and after each megabyte a row is read again. The event loop runs during those reads (L1).
 */
export async function prefetchBodies(kv: Kv, rows: ReadonlyMap<EventKey, StoredRow>): Promise<BodyReader> {
  const small = [...rows].filter(([, row]) => row.chunks > 0 && row.bodyBytes <= MAX_CHUNK_BYTES);
  const entries = small.length === 0
    ? []
    : await getAll(kv, small.flatMap(([key, row]) => chunkKeys(key, row)));
  const chunksOf = Map.groupBy(entries, ({ key }) => key[1]);
  let expanded = 0;
  return async (key, row) => {
    if (row.bodyBytes <= MAX_CHUNK_BYTES && (expanded += row.bodyBytes) > BYTES_PER_ROUND) {
      expanded = 0;
      await kv.get(eventKeys.event(key));
    }
    const chunks = chunksOf.get(key);
    return chunks === undefined ? readBody(kv, key, row) : joined(key, row, chunks);
  };
}

const chunkKeys = (key: EventKey, { chunks }: StoredRow): Key<Uint8Array>[] =>
  Array.from({ length: chunks }, (_, i) => eventKeys.eventChunk(key, i));

function joined(key: EventKey, row: StoredRow, chunks: readonly KvEntryMaybe<Uint8Array>[]): Body {
  const parts = chunks.map(({ value }) => value);
  return parts.every((part) => part !== null) ? checked(key, () => row.join(parts)) : null;
}

/** @throws DamagedRowError for a body that does not decompress, and for a short one that is not JSON */
function checked(key: EventKey, decode: () => Uint8Array<ArrayBuffer> | null): Body {
  try {
    const payload = decode(), parts = payload && splitPayload(payload);
    if (parts === null || payload!.length > MAX_PARSED_BYTES) return parts;
    JSON.parse(decoder.decode(parts.body));
    parts.extras?.forms.forEach(({ data }) => JSON.parse(decoder.decode(data)));
    return parts;
  } catch {
    throw new DamagedRowError(eventKeys.event(key));
  }
}
