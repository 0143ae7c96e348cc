/** Zstandard (RFC 8878) for stored payloads, from the runtime. `docs/decisions/compression.md` has the reasons. */
// No named imports: an application may load `mod.ts` on a runtime without Zstandard, and it never calls these.
import zlib from "node:zlib";

/** Shorter data would save about a hundred bytes, which is not worth a call's fixed cost. */
export const MIN_COMPRESSED_BYTES = 512;
const LEVEL = 1;
/** The least output buffer that `node:zlib` takes. It also allocates another one whenever one is full. */
const SPARE_BYTES = 64;

/** One frame. Runtimes may produce different frames for the same bytes, and each reads those of the others. */
export function compress(bytes: Uint8Array): Uint8Array {
  return zlib.zstdCompressSync(bytes, {
    chunkSize: bytes.length + SPARE_BYTES,
    pledgedSrcSize: bytes.length,
    params: { [zlib.constants.ZSTD_c_compressionLevel]: LEVEL },
  } as zlib.ZstdOptions);
}

/** @throws Error if the frame is malformed, or does not hold exactly `length` bytes */
export function decompress(frame: Uint8Array, length: number): Uint8Array {
  const room = length + SPARE_BYTES;
  const bytes = zlib.zstdDecompressSync(frame, { chunkSize: room, maxOutputLength: room });
  if (bytes.length !== length) {
    throw new Error(`Cannot read a stored payload: it has ${bytes.length} bytes instead of ${length}.`);
  }
  return bytes;
}
