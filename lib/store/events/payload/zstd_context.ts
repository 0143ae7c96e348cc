/**
 * One native Zstandard context that is used for frame after frame.
 *
 * Each call of `zstdCompressSync` creates a stream and a context. For a kilobyte that costs more than the work, and on
 * Node the stream and its buffer stay until a full garbage collection. `node:zlib` has no public way to use a stream
 * synchronously, so this calls its handle as `zstdCompressSync` does. `compression.ts` tests that before relying on it.
 */
import { Buffer } from "node:buffer";
import type { ZstdCompress as ZstdStream } from "node:zlib";

type Span = [bytes: Uint8Array, offset: number, length: number];

interface Internals {
  _handle: { writeSync(flush: number, ...spans: [...input: Span, ...output: Span]): void };
  /** After a write: the unused bytes of the output, and of the input. */
  _writeState: Uint32Array;
}

const END_OF_FRAME = 2;

export class ZstdContext {
  #stream: ZstdStream & Internals | null = null;
  #output: Buffer | null = null;

  /** @param outputBytes the size of the buffer that all results share */
  constructor(readonly createStream: () => ZstdStream, readonly outputBytes: number) {}

  /**
   * Compresses or decompresses one whole frame. The result is valid until the next call.
   * @returns null on any failure, also if the result does not fit
   */
  process(input: Uint8Array): Uint8Array | null {
    try {
      const stream = this.#stream ??= this.createStream().on("error", () => {}) as ZstdStream & Internals;
      const output = this.#output ??= Buffer.alloc(this.outputBytes), unused = stream._writeState;
      unused[0] = 0;
      stream._handle.writeSync(END_OF_FRAME, input, 0, input.length, output, 0, output.length);
      if (!stream.destroyed && unused[0] > 0 && unused[1] === 0) return output.subarray(0, -unused[0]);
    } catch {
      // The caller repeats the work with the public function, which reports the error if there is one.
    }
    this.reset();
    return null;
  }

  /** Drops the context, which may be in the middle of a frame. */
  reset(): void {
    this.#stream?.destroy();
    this.#stream = null;
  }
}
