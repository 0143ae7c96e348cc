/** A TCP server on this machine that a test puts in the place of PostgreSQL. */
import type { Buffer } from "node:buffer";
import { once } from "node:events";
import net from "node:net";

export interface Peer {
  socket: net.Socket;
  /** The next chunk; null when the client has gone. */
  read(): Promise<Buffer | null>;
  write(bytes: Uint8Array): Promise<void>;
  /** Reads until the client has gone. */
  gone(): Promise<void>;
}

export interface FakeServer extends Disposable {
  port: number;
  url: string;
}

/** Serves each connection with `serve`, and ends it then. */
export async function listen(serve: (peer: Peer) => Promise<unknown>): Promise<FakeServer> {
  const open = new Set<net.Socket>();
  const server = net.createServer({ noDelay: true }, (socket) => {
    open.add(socket.on("error", () => {}));
    serve(peerOf(socket)).catch(() => {}).finally(() => socket.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as net.AddressInfo;
  return {
    port,
    url: `postgres://shop:secret@127.0.0.1:${port}/shop`,
    [Symbol.dispose]() {
      server.close();
      for (const socket of open) socket.destroy();
    },
  };
}

function peerOf(socket: net.Socket): Peer {
  const chunks = socket[Symbol.asyncIterator]();
  const read = () => chunks.next().then(({ value }) => value ?? null, () => null);
  return {
    socket,
    read,
    write: (bytes) => new Promise((resolve) => socket.write(bytes, () => resolve())),
    async gone() {
      while (await read() !== null);
    },
  };
}
