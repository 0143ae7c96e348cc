/**
 * TLS with an endpoint's own settings: a client certificate, private authorities, or both. It runs over a socket that
 * the caller opens, and hands on the connection only when the server is verified, so before any byte of a request.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { literalOf } from "../../../lib/http/ssrf/url.ts";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import { nameMismatch } from "../sockets/node_tls.ts";
import { startHandshake } from "./handshake.ts";
import { type Target, whenReady } from "./open_socket.ts";
import { PacedStream, type Turn } from "./paced_stream.ts";
import type { TlsSession } from "./tls_session.ts";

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
 * @param session of this identity alone. An `OwnVerifier` needs the chain, so no session is offered with one.
 * @returns what makes one verified connection. Nothing is parsed before its first call.
 */
export function identityConnector(
  url: URL,
  identity: TlsIdentity,
  options: IdentityOptions,
  turn: Turn,
  session?: TlsSession,
): (target: Target, open: OpenSocket) => Promise<tls.TLSSocket> {
  const hostname = literalOf(url.hostname) ?? url.hostname, isPrivate = identity.ca !== undefined;

  function handshake(target: Target, maxVersion: tls.SecureVersion): Promise<tls.TLSSocket> {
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
    return whenReady(startHandshake(target, {
      secureContext,
      rejectUnauthorized: isStrict,
      checkServerIdentity: (_, certificate) =>
        isStrict ? nameMismatch(hostname, certificate, isPrivate) : undefined,
    }, isStrict ? session : undefined));
  }

  return async (target, open) => {
    async function secure(plain: Duplex, maxVersion: tls.SecureVersion = "TLSv1.3"): Promise<tls.TLSSocket> {
      const paced = new PacedStream(plain, turn).on("error", () => {}); // the handshake reports it
      try {
        await turn();
        if (paced.errored) throw paced.errored;
        return await handshake({ ...target, httpSocket: paced as Duplex as Socket }, maxVersion);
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

function prepare(identity: TlsIdentity, { ownVerifier }: IdentityOptions): Prepared {
  const prepared = preparedIdentities.get(identity) ??
    { contexts: new Map(), verified: identity.ca === undefined ? undefined : ownVerifier?.(identity.ca) };
  preparedIdentities.set(identity, prepared);
  return prepared;
}
