/** A stream of Node's as a `Socket`. */
import type { Buffer } from "node:buffer";
import type net from "node:net";
import type { Socket } from "../../../lib/postgres/sockets.ts";

/**
 * Adapts a stream to `read` and `write` calls, with backpressure both ways: the stream is paused while a chunk is
 * unread, and a write resolves when the system has taken its bytes.
 */
export class StreamSocket implements Socket {
  readonly #stream: net.Socket;
  readonly #unread: Buffer[] = [];
  /** What follows the unread bytes: "end" of the stream, or its error. Null: it is open. */
  #outcome: "end" | Error | null = null;
  #wakeReader: (() => void) | null = null;

  constructor(stream: net.Socket) {
    this.#stream = stream;
    stream.on("data", this.receive);
    stream.on("end", () => this.#finish("end"));
    stream.on("error", (error) => this.#finish(error));
    stream.on("close", () => this.#finish(closedError()));
  }

  async read(into: Uint8Array): Promise<number | null> {
    while (this.#unread.length === 0) {
      if (this.#outcome === "end") return null;
      if (this.#outcome !== null) throw this.#outcome;
      this.#stream.resume();
      await new Promise<void>((resolve) => this.#wakeReader = resolve);
    }
    const chunk = this.#unread[0]!, length = chunk.copy(into);
    if (length === chunk.length) this.#unread.shift();
    else this.#unread[0] = chunk.subarray(length);
    return length;
  }

  write(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#stream.write(bytes, (error) => {
        // A write that `close` cancelled is reported without an error.
        if (this.#outcome instanceof Error) reject(this.#outcome);
        else if (error) reject(error);
        else resolve(bytes.length);
      });
    });
  }

  close(): void {
    this.#unread.length = 0;
    this.#finish(closedError());
    this.#stream.destroy();
  }

  /** Gives up the stream for a TLS handshake. */
  release(): net.Socket {
    this.#stream.pause().off("data", this.receive);
    // Plain text that follows the server's consent to TLS goes to the handshake, which fails on it.
    for (const chunk of this.#unread.splice(0).reverse()) this.#stream.unshift(chunk);
    return this.#stream;
  }

  /** Takes the stream's next bytes. A stream with `onread` emits no `data`, so its owner calls this. */
  readonly receive = (chunk: Buffer): void => {
    this.#unread.push(chunk);
    if (this.#wakeReader === null) this.#stream.pause();
    else this.#wake();
  };

  #finish(outcome: "end" | Error): void {
    this.#outcome ??= outcome;
    this.#wake();
  }

  #wake(): void {
    this.#wakeReader?.();
    this.#wakeReader = null;
  }
}

export const closedError = (): Error => new Error("the socket is closed");
