/**
 * The mail parser keeps the body of each part in a `Blob`. Deno's give their bytes only in a later round of the event loop, and a
 * job of the side thread ends in the round in which it began. These have them ready.
 */
import { concatBytes } from "../../../lib/bytes.ts";

class ReadyBlob {
  readonly #bytes: ArrayBuffer;

  constructor(parts: Uint8Array[]) {
    this.#bytes = concatBytes(parts).buffer;
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return Promise.resolve(this.#bytes);
  }
}

globalThis.Blob = ReadyBlob as unknown as typeof Blob;
