/**
 * A connection with Deno's own TLS, as the stream that a `Connection` wants. It is for when `node:tls` fails (`runtimes/shared/dialer/dialer_connect.ts`), and not for every day:
 * Deno closes such a connection only when the far side has ended the handshake and read what was written to it. A receiver that hangs would cost a
 * file descriptor an attempt. So there is a limit to how many may wait for their far side.
 */
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";

/** Connections with Deno's own TLS whose far side keeps them from closing. */
const MAX_TLS_WAITING = 1_024;

/** Of the whole process, like the file descriptors. */
let waiting = 0;

/** Counts `work` until the far side lets it end, whoever still waits for it. */
async function counted<T>(work: Promise<T>): Promise<T> {
  waiting++;
  try {
    return await work;
  } finally {
    waiting--;
  }
}

/** Connects to `address`, with the URL's name in SNI and in the certificate check. It has no deadline: the attempt has one. */
export async function startTls(
  { hostname, port }: URL,
  address: string,
  ca?: string,
  most = MAX_TLS_WAITING,
): Promise<Socket> {
  if (waiting >= most) throw new Error("Too many TLS connections wait for their far side.");
  const tcp = await counted(Deno.connect({ hostname: address, port: Number(port || 443) }));
  tcp.setNoDelay(true);
  const conn = await Deno.startTls(tcp, { hostname, caCerts: ca === undefined ? [] : [ca] }).catch(
    (error) => {
      tcp.close(); // a name that it refuses: nobody else holds the connection
      throw error;
    },
  );
  const stream = new TlsStream(conn);
  try {
    await counted(conn.handshake());
  } catch (error) {
    stream.destroy();
    throw error;
  }
  return stream as Duplex as Socket; // a `Connection` uses it as a stream alone
}

const READ_BYTES = 16_384; // one TLS record

class TlsStream extends Duplex {
  #piece: Promise<unknown> = Promise.resolve();

  constructor(readonly conn: Deno.TlsConn) {
    super({ allowHalfOpen: false });
  }

  override _read(): void {
    const room = new Uint8Array(READ_BYTES);
    this.conn.read(room).then(
      (length) => this.push(length === null ? null : room.subarray(0, length)),
      (error) => this.destroy(error),
    );
  }

  override _write(data: Uint8Array, _encoding: string, done: (error?: Error) => void): void {
    this.#send(data).then(() => done(), done);
  }

  /** Head and body of a request in one piece. */
  override _writev(parts: { chunk: Uint8Array }[], done: (error?: Error) => void): void {
    this.#send(Buffer.concat(parts.map(({ chunk }) => chunk))).then(() => done(), done);
  }

  async #send(data: Uint8Array): Promise<void> {
    for (let sent = 0; sent < data.length && !this.destroyed;) {
      const piece = counted(this.conn.write(data.subarray(sent)));
      this.#piece = piece.catch(() => {});
      sent += await piece;
    }
  }

  /** What is on its way comes first: closed before that, the connection would last as long and nobody would count it. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    void this.#piece.then(() => this.conn.close());
    done(error);
  }
}
