/** An HTTPS receiver that notes who sent each request. */
import { once } from "node:events";
import type net from "node:net";
import tls from "node:tls";

export interface Visit {
  /** The common name of the client certificate. Null: there was none. */
  client: string | null;
  /** Counts connections, from 1. */
  connection: number;
}

export interface TlsReceiver extends Disposable {
  port: number;
  visits: Visit[];
}

/** @param isClosing it ends each connection after one response */
export async function tlsReceiver(options: tls.TlsOptions, isClosing = false): Promise<TlsReceiver> {
  const visits: Visit[] = [], sockets = new Set<tls.TLSSocket>();
  const server = tls.createServer(options, (socket) => {
    const connection = sockets.add(socket).size;
    socket.on("error", () => {}).on("data", (chunk) => {
      if (!String(chunk).startsWith("POST ")) return;
      visits.push({ client: socket.getPeerCertificate()?.subject?.CN as string ?? null, connection });
      socket.write(`HTTP/1.1 204 No Content\r\n${isClosing ? "connection: close\r\n" : ""}\r\n`);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as net.AddressInfo).port,
    visits,
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}
