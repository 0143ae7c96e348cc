/** Begins a TLS handshake with a receiver. */
import type { Buffer } from "node:buffer";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { explainHandshakeFailure } from "./handshake_causes.ts";
import { createSocket, type Target } from "./open_socket.ts";
import type { TlsSession } from "./tls_session.ts";

/** @param session absent: no session is offered or kept */
export function startHandshake(target: Target, options: ConnectionOptions, session?: TlsSession): TLSSocket {
  const create = (session?: Buffer): TLSSocket => createSocket(target, { ...options, session }) as TLSSocket;
  const socket = session?.resume(create) ?? create();
  explainHandshakeFailure(socket);
  if (options.rejectUnauthorized) describeLeafOnly(socket);
  return socket;
}

/**
 * The TLS library verifies the chain. `node:tls` then checks the name, for which it copies and describes the whole chain
 * although it reads the leaf alone. Until the handshake ends, this socket describes only the leaf.
 */
function describeLeafOnly(socket: TLSSocket): void {
  const describe = socket.getPeerCertificate;
  socket.getPeerCertificate = (() => describe.call(socket, false)) as typeof describe;
  socket.once("secureConnect", () => socket.getPeerCertificate = describe);
}
