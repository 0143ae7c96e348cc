/** Tells apart failed TLS handshakes that have the same error code, by the certificate that the server presents. */
import type tls from "node:tls";
import type { AttemptCause } from "../../../lib/failures/attempt_causes.ts";
import { causeOfError } from "../../../lib/http/causes.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import { type Connector, createSocket, openTcp, type Target, whenReady } from "./open_socket.ts";

const MAX_CHAIN_LENGTH = 8;
/** An authority whose key was discarded. Reading one of the platform's needs a permission that the service lacks. */
const NOBODY = `-----BEGIN CERTIFICATE-----
MIIBdzCCAR2gAwIBAgIUFOtt5Q/3EFdLwoa+OVivERU6oVQwCgYIKoZIzj0EAwIw
ETEPMA0GA1UEAwwGTm9ib2R5MB4XDTI2MTIyNjE2MzQzOVoXDTI2MTIyNzE2MzQz
OVowETEPMA0GA1UEAwwGTm9ib2R5MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
lSrXVQx14TkRlHjkqMzUvk1iwqASTABurfFuxMGe7bEpU8E3c5uGDgXpbWvM1Y3q
JFe7n92T7T+xN0rVzCES8aNTMFEwHQYDVR0OBBYEFPBoOwFO8SkW9+gXqLLJGlag
2iCoMB8GA1UdIwQYMBaAFPBoOwFO8SkW9+gXqLLJGlag2iCoMA8GA1UdEwEB/wQF
MAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhAMQ/PI59Cq4re4uEp6r/vQ1sefj42PWi
x+BlSa/PCEA0AiBN5aPOXzboE+wgEq1XqFhyt03FghOHDBor10rrJybY6A==
-----END CERTIFICATE-----`;

/**
 * In TLS 1.2 a missing client certificate and a lack of shared cipher suites are the same alert. Only in the first case has
 * the server sent its certificate by then. This wraps `destroy`, because the certificate is gone when the error is emitted.
 */
export function explainHandshakeFailure(socket: tls.TLSSocket): void {
  const destroy = socket.destroy;
  socket.destroy = (error?: Error & { code?: unknown }) => {
    const isAmbiguous = /HANDSHAKE_FAILURE$/.test(String(error?.code)) &&
      causeOfError(error) === "tls_ciphers";
    if (isAmbiguous && !socket.destroyed && presentedChain(socket).length > 0) {
      Object.assign(error!, { attemptCause: "client_certificate_required" });
    }
    return destroy.call(socket, error);
  };
}

/**
 * Deno reports a certificate outside its dates as one with an unknown issuer, and does not show it. After that error a second
 * handshake reads the dates. It sends no request, and the attempt fails whatever it finds.
 * @param plain opens a socket to the same judged address (D3)
 */
export function withDateCheck(connect: Connector, plain: Connector): Connector {
  return (target, done, told) =>
    connect(target, (...result) => {
      const [error] = result;
      if (error === null || causeOfError(error) !== "certificate_chain_incomplete") return done(...result);
      void checkDates(target, plain).catch(() => undefined)
        .then((attemptCause) => done(Object.assign(error, { attemptCause }), null));
    }, told);
}

async function checkDates(
  target: Target,
  plain: Connector,
): Promise<AttemptCause | undefined> {
  // With a `ca` Deno creates a verifier for this connection alone, so no other one can resume its session.
  const unverified = { rejectUnauthorized: false, ca: NOBODY };
  const httpSocket = await openTcp(plain, target);
  try {
    const socket = await whenReady(createSocket({ ...target, httpSocket }, unverified)) as tls.TLSSocket;
    const chain = presentedChain(socket), now = realNow();
    socket.destroy();
    if (chain.some(({ valid_to }) => Date.parse(valid_to) < now)) return "certificate_expired";
    return chain.some(({ valid_from }) => Date.parse(valid_from) > now)
      ? "certificate_not_yet_valid"
      : undefined;
  } finally {
    httpSocket.destroy();
  }
}

/** Empty when the server has sent none, or one that the runtime cannot parse. */
function presentedChain(socket: tls.TLSSocket): tls.DetailedPeerCertificate[] {
  const chain: tls.DetailedPeerCertificate[] = [];
  try {
    let next = socket.getPeerCertificate(true);
    while (next?.raw && !chain.includes(next) && chain.length < MAX_CHAIN_LENGTH) {
      chain.push(next);
      next = next.issuerCertificate;
    }
  } catch {
    // The error's own code stands.
  }
  return chain;
}
