/** Zstandard (RFC 8878) for stored payloads, from the runtime. `docs/decisions/compression.md` has the reasons. */
import { Buffer } from "node:buffer";
// No named imports: an application may load `mod.ts` on a runtime without Zstandard, and it never calls these.
import zlib from "node:zlib";
import { MAX_ENVELOPE_BYTES } from "../../../limits.ts";
import { ZstdContext } from "./zstd_context.ts";

/** Shorter data would save about a hundred bytes, which is not worth a call's fixed cost. */
export const MIN_COMPRESSED_BYTES = 512;
const OPTIONS: zlib.ZstdOptions = { params: { [zlib.constants.ZSTD_c_compressionLevel]: 1 } };

const compressor = new ZstdContext(() => zlib.createZstdCompress(OPTIONS), MAX_ENVELOPE_BYTES);
const decompressor = new ZstdContext(() => zlib.createZstdDecompress(), MAX_ENVELOPE_BYTES);
let isReusable: boolean | undefined;

/** Whether this runtime's contexts agree with its public functions, frame after frame. It is tested on first use. */
export function reusesContexts(): boolean {
  try {
    return isReusable ??= [300, 200].every((times) => {
      const sample = Buffer.from("sample".repeat(times));
      return sample.equals(zlib.zstdDecompressSync(compressor.process(sample)!)) &&
        sample.equals(decompressor.process(zlib.zstdCompressSync(sample, OPTIONS))!);
    });
  } catch {
    return isReusable = false;
  }
}

/** One frame, valid until the next call. Runtimes may produce different frames, and each reads those of the others. */
export function compress(bytes: Uint8Array): Uint8Array {
  return reusesContexts() && compressor.process(bytes) || zlib.zstdCompressSync(bytes, OPTIONS);
}

/**
 * The result is valid until the next call.
 * @throws Error if the frame is malformed, or does not hold exactly `length` bytes
 */
export function decompress(frame: Uint8Array, length: number): Uint8Array {
  const bytes = reusesContexts() && decompressor.process(frame) ||
    zlib.zstdDecompressSync(frame, { maxOutputLength: length });
  if (bytes.length === length) return bytes;
  decompressor.reset();
  throw new Error(`Cannot read a stored payload: it has ${bytes.length} bytes instead of ${length}.`);
}
