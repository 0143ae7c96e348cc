/** The `Sockets` port on `node:net` and `node:tls`. Errors keep the system's `code`, such as `ECONNREFUSED`. */
import type { Buffer } from "node:buffer";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import net from "node:net";
import tls from "node:tls";
import { SECOND_MS } from "../../lib/limits.ts";
import type { Socket, Sockets, TlsOptions, TlsSocket } from "../../lib/postgres/sockets.ts";

/**
 * Node abandons one address of a host for the next after this time. Its default is a fraction of a second, less than
 * a distant server or one lost packet needs.
 */
const ADDRESS_ATTEMPT_MS = 2 * SECOND_MS;
const KEEP_ALIVE_IDLE_MS = 60 * SECOND_MS;

export const sockets: Sockets = {
  connectTcp: (host, port, signal) =>
    connect({
      host,
      port,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_IDLE_MS,
      autoSelectFamilyAttemptTimeout: ADDRESS_ATTEMPT_MS,
    }, signal),
  connectUnix: (path) => connect({ path }),
  startTls: async (socket, options) => upgrade((socket as StreamSocket).release(), options),
  readCertificate: (path) => readFile(path, "utf8"),
};

/**
 * Adapts a stream to `read` and `write` calls, with backpressure both ways: the stream is paused while a chunk is
 * unread, and a write resolves when the system has taken its bytes.
 */
class StreamSocket implements Socket {
  readonly #stream: net.Socket;
  readonly #unread: Buffer[] = [];
  /** What follows the unread bytes: "end" of the stream, or its error. Null: it is open. */
  #outcome: "end" | Error | null = null;
  #wakeReader: (() => void) | null = null;

  constructor(stream: net.Socket) {
    this.#stream = stream;
    stream.on("data", this.#receive);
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
    this.#stream.pause().off("data", this.#receive);
    // Plain text that follows the server's consent to TLS goes to the handshake, which fails on it.
    for (const chunk of this.#unread.splice(0).reverse()) this.#stream.unshift(chunk);
    return this.#stream;
  }

  readonly #receive = (chunk: Buffer): void => {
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

const closedError = (): Error => new Error("the socket is closed");

async function connect(options: net.NetConnectOpts, signal?: AbortSignal): Promise<Socket> {
  const stream = net.connect(options), socket = new StreamSocket(stream);
  try {
    await once(stream, "connect", signal && { signal });
    return socket;
  } catch (error) {
    socket.close();
    if (signal?.aborted) throw signal.reason;
    // A host with several addresses fails with one error for each, and no message of its own.
    throw error instanceof AggregateError ? error.errors[0] : error;
  }
}

function upgrade(plain: net.Socket, { hostname, verifyHostname, caCerts }: TlsOptions): TlsSocket {
  const stream = tls.connect({
    socket: plain,
    ...net.isIP(hostname) === 0 && { servername: hostname },
    secureContext: contextTrusting(caCerts),
    rejectUnauthorized: true, // whatever NODE_TLS_REJECT_UNAUTHORIZED says
    checkServerIdentity: (_, certificate) =>
      verifyHostname ? tls.checkServerIdentity(hostname, certificate) : undefined,
  });
  const handshake = new Promise((resolve, reject) => {
    stream.once("secureConnect", resolve).once("error", reject).once("close", () => reject(closedError()));
  });
  handshake.catch(() => {}); // the caller may close the socket without asking
  return Object.assign(new StreamSocket(stream), { handshake: () => handshake });
}

/** By the PEM text of the extra authorities. Parsing the default ones blocks the event loop for some 30 ms. */
const contexts = new Map<string, tls.SecureContext>();

function contextTrusting(caCerts: string[]): tls.SecureContext {
  const key = caCerts.join("\n");
  const context = contexts.get(key) ?? tls.createSecureContext({
    // As on Deno, the authorities add to the default ones, and an intermediate one is enough.
    ...caCerts.length > 0 &&
      { ca: [...tls.getCACertificates("default"), ...caCerts], allowPartialTrustChain: true },
  });
  contexts.set(key, context);
  return context;
}
