/**
 * Decides how a payload is spread over its event's row and its chunk rows.
 *
 * A Deno KV file is a SQLite table WITHOUT ROWID. Such a table keeps about 1,000 bytes of a row in the B-tree, and the
 * rest in overflow pages that no other row shares. So a row of 1,100 bytes takes 4,600. The bytes that would begin a
 * mostly empty page go into chunk rows instead, which stay in the B-tree.
 */
import { MAX_CHUNK_BYTES } from "../../kv.ts";

/** `plain` is what every release reads. `paged` is compressed, and fitted to the pages of a file. */
export type PayloadLayout = "plain" | "compressed" | "paged";

/** SQLite's 1,002 bytes for pages of 4,096, less the key and the other columns. */
const TREE_VALUE_BYTES = 930;
const OVERFLOW_PAGE_BYTES = 4_092;
/** A third chunk row would take about as much space as the page that it saves. */
const MAX_TAIL_CHUNKS = 2;

/** Copies, because a store may keep or serialize the whole buffer behind a view. */
export function cutIntoChunks(bytes: Uint8Array, size: number = MAX_CHUNK_BYTES): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += size) chunks.push(new Uint8Array(bytes.subarray(at, at + size)));
  return chunks;
}

/** The chunk rows for the end of a frame that follows `headerBytes` in its row. None if the row fills its pages well. */
export function tailChunks(frame: Uint8Array, headerBytes: number): Uint8Array[] {
  const excess = (headerBytes + frame.length - TREE_VALUE_BYTES) % OVERFLOW_PAGE_BYTES;
  if (excess <= 0 || excess > Math.min(frame.length, MAX_TAIL_CHUNKS * TREE_VALUE_BYTES)) return [];
  return cutIntoChunks(frame.subarray(-excess), TREE_VALUE_BYTES);
}
