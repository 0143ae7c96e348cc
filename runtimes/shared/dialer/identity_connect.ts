/**
 * TLS with an endpoint's own settings: a client certificate, private authorities, or both. It runs over a socket that
 * the caller opens, and hands on the connection only when the server is verified, so before any byte of a request.
 *
 * Sessions are never resumed across identities. On Node they are cached per connector, and a connector belongs to one
 * pool and so to one identity. Deno resumes only under the verifier that began the session, and creates a new one for
 * each connection with `ca` or a key.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { buildConnector } from "undici";
import { CONNECT_TIMEOUT_MS } from "../../../lib/http/dial_result.ts";
import { literalOf } from "../../../lib/http/ssrf/url.ts";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import { nameMismatch } from "../sockets/node_tls.ts";
import { explainHandshakeFailure } from "./handshake_causes.ts";
import { PacedStream, type Turn } from "./paced_stream.ts";

/** Opens a connection to the judged address, without TLS. */
export type OpenSocket = () => Promise<Socket>;

/** What an `OwnVerifier` works with. */
export interface Handshakes {
  open: OpenSocket;
  turn: Turn;
  /** A handshake in which the library refuses no certificate. @param maxVersion absent: the newest */
  secure(plain: Duplex, maxVersion?: "TLSv1.2"): Promise<tls.TLSSocket>;
}

/**
 * For a runtime whose `node:tls` does not check enough against `ca`. It is called once per identity, and returns what
 * makes a connection with a verified chain. The name is checked afterwards.
 */
export type OwnVerifier = (ca: string) => (handshakes: Handshakes) => Promise<tls.TLSSocket>;

export interface IdentityOptions {
  /** PEM of a private certificate authority to trust instead of the platform's. */
  ca?: string;
  ownVerifier?: OwnVerifier;
}

/** What is built from an identity's PEM. */
interface Prepared {
  contexts: Map<tls.SecureVersion, tls.SecureContext>;
  verified: ReturnType<OwnVerifier> | undefined;
}

/** Shared by all pools of an identity, since parsing takes milliseconds (L1). */
const preparedIdentities = new WeakMap<TlsIdentity, Prepared>();

/**
 * @param turn awaited before each step of a handshake, whose cost the endpoint's owner chooses (L1)
 * @returns what makes one verified connection. Nothing is parsed before its first call.
 */
export function identityConnector(
  url: URL,
  identity: TlsIdentity,
  options: IdentityOptions,
  turn: Turn,
): (target: buildConnector.Options, open: OpenSocket) => Promise<tls.TLSSocket> {
  const hostname = literalOf(url.hostname) ?? url.hostname, isPrivate = identity.ca !== undefined;
  const connectors = new Map<tls.SecureVersion, buildConnector.connector>();

  function connectorFor(maxVersion: tls.SecureVersion): buildConnector.connector {
    const prepared = prepare(identity, options), isStrict = prepared.verified === undefined;
    const secureContext = prepared.contexts.get(maxVersion) ?? tls.createSecureContext({
      cert: identity.certificate,
      key: identity.key,
      ca: identity.ca ?? options.ca,
      allowPartialTrustChain: isPrivate, // an intermediate, or the server's own certificate, is enough
      minVersion: "TLSv1.2",
      maxVersion,
    });
    prepared.contexts.set(maxVersion, secureContext);
    const connector = connectors.get(maxVersion) ?? buildConnector({
      secureContext,
      timeout: CONNECT_TIMEOUT_MS,
      rejectUnauthorized: isStrict,
      checkServerIdentity: (_, certificate) =>
        isStrict ? nameMismatch(hostname, certificate, isPrivate) : undefined,
    });
    connectors.set(maxVersion, connector);
    return connector;
  }

  return async (target, open) => {
    async function secure(plain: Duplex, maxVersion: tls.SecureVersion = "TLSv1.3"): Promise<tls.TLSSocket> {
      const paced = new PacedStream(plain, turn).on("error", () => {}); // the handshake reports it
      try {
        await turn();
        if (paced.errored) throw paced.errored;
        return await handshake(connectorFor(maxVersion), {
          ...target,
          httpSocket: paced as Duplex as Socket,
        });
      } catch (error) {
        paced.destroy();
        throw error;
      } finally {
        paced.unpace();
      }
    }
    const { verified } = prepare(identity, options);
    if (verified === undefined) return await secure(await open());
    const socket = await verified({ open, secure, turn });
    try {
      const mismatch = nameMismatch(hostname, socket.getPeerCertificate(), isPrivate);
      if (mismatch !== undefined) throw mismatch;
      return socket;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  };
}

const handshake = (
  connect: buildConnector.connector,
  target: buildConnector.Options,
): Promise<tls.TLSSocket> =>
  new Promise((resolve, reject) => {
    // It returns the socket, though its type does not say so.
    const opening = connect(
      target,
      (...[error, socket]) => error === null ? resolve(socket as tls.TLSSocket) : reject(error),
    ) as unknown as tls.TLSSocket;
    explainHandshakeFailure(opening);
  });

function prepare(identity: TlsIdentity, { ownVerifier }: IdentityOptions): Prepared {
  const prepared = preparedIdentities.get(identity) ??
    { contexts: new Map(), verified: identity.ca === undefined ? undefined : ownVerifier?.(identity.ca) };
  preparedIdentities.set(identity, prepared);
  return prepared;
}
