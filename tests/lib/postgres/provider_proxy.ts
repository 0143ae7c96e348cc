/** A proxy in front of a test's PostgreSQL that fails as those of Neon and Supabase do. */
import { Buffer } from "node:buffer";
import net from "node:net";
import { listen } from "./fake_server.ts";

export type ProxyError = [sqlstate: string, message: string];

export interface ProviderProxy extends Disposable {
  url: string;
  /** While set, each login gets this error. */
  refusal: ProxyError | null;
  refusedLogins: number;
  /** The next call that holds `text` reaches the server. Its response becomes this error, and the session stays. */
  lostResponse: { text: string; error: ProxyError } | null;
  cutConnections(): void;
}

const READY_FOR_QUERY = Buffer.from("Z\0\0\0\x05I");

function errorResponse([sqlstate, message]: ProxyError): Buffer {
  const bytes = Buffer.from(`E....SFATAL\0C${sqlstate}\0M${message}\0\0`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

/** @param serverPort absent: it only refuses */
export async function startProviderProxy(serverPort?: number): Promise<ProviderProxy> {
  const clients = new Set<net.Socket>();
  const listener = await listen(async ({ socket, read, write }) => {
    let chunk = await read(), replacement: ProxyError | null = null;
    if (proxy.refusal !== null) {
      proxy.refusedLogins++;
      return await write(errorResponse(proxy.refusal));
    }
    if (serverPort === undefined) return;
    clients.add(socket);
    const server = net.connect({ host: "127.0.0.1", port: serverPort, noDelay: true });
    server.on("error", () => {}).on("close", () => socket.destroy()).on("data", (bytes: Buffer) => {
      if (replacement === null) socket.write(bytes);
      else if (bytes.includes(READY_FOR_QUERY)) {
        socket.write(Buffer.concat([errorResponse(replacement), READY_FOR_QUERY]));
        replacement = null;
      }
    });
    for (; chunk !== null; chunk = await read()) {
      if (proxy.lostResponse !== null && chunk.includes(proxy.lostResponse.text)) {
        [replacement, proxy.lostResponse] = [proxy.lostResponse.error, null];
      }
      server.write(chunk);
    }
    server.destroy();
  });
  const proxy: ProviderProxy = {
    // The backoff is kept by login, and another test may get the same port.
    url: `postgres://pylota:${crypto.randomUUID()}@127.0.0.1:${listener.port}/postgres?sslmode=disable`,
    refusal: null,
    refusedLogins: 0,
    lostResponse: null,
    cutConnections: () => clients.forEach((socket) => socket.destroy()),
    [Symbol.dispose]: listener[Symbol.dispose],
  };
  return proxy;
}
