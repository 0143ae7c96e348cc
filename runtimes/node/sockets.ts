/** The `Sockets` port on `node:net` and `node:tls`. Errors keep the system's `code`, such as `ECONNREFUSED`. */
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import net from "node:net";
import { SECOND_MS } from "../../lib/limits.ts";
import type { Socket, Sockets } from "../../lib/postgres/sockets.ts";
import { startNodeTls } from "../shared/sockets/node_tls.ts";
import { StreamSocket } from "../shared/sockets/stream_socket.ts";

/**
 * Node abandons one address of a host for the next after this time. Its default is a fraction of a second, less than
 * a distant server or one lost packet needs.
 */
const ADDRESS_ATTEMPT_MS = 2 * SECOND_MS;
const KEEP_ALIVE_IDLE_MS = 60 * SECOND_MS;
/** All sockets read into it, and copy their bytes out at once. That saves an allocation and the stream's events. */
const READ_BUFFER = new Uint8Array(65_536);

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
  startTls: async (socket, options) => startNodeTls((socket as StreamSocket).release(), options),
  readCertificate: (path) => readFile(path),
};

async function connect(options: net.NetConnectOpts, signal?: AbortSignal): Promise<Socket> {
  const callback = (length: number): boolean => {
    socket.receive(Buffer.from(READ_BUFFER.subarray(0, length)));
    return true;
  };
  const stream = net.connect({ ...options, onread: { buffer: READ_BUFFER, callback } });
  const socket = new StreamSocket(stream);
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
