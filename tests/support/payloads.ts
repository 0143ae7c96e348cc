/** Payloads that the store compresses, and a way to look into their stored bytes. */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { zstdDecompressSync } from "node:zlib";

const FRAME_MAGIC = Buffer.from("28b52ffd", "hex");

/** Base64 that looks random and is the same on each run. It compresses to three quarters. */
export const noise = (chars: number): string =>
  createHash("shake256", { outputLength: chars }).update(`${chars}`).digest("base64").slice(0, chars);

/**
 * A stored value as text, followed by the content of a Zstandard frame in it. A search for leaked or erased content
 * must use this, or it finds nothing in a compressed payload. Of a frame that spans rows, only whole blocks are seen.
 */
export function storedText(value: Uint8Array): string {
  const bytes = Buffer.from(value), at = bytes.indexOf(FRAME_MAGIC);
  try {
    return at < 0 ? `${bytes}` : `${bytes}\n${zstdDecompressSync(bytes.subarray(at))}`;
  } catch {
    return `${bytes}`;
  }
}
