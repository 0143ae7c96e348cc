/**
 * Connections to a judged address and nowhere else (D3): the look-up is answered with it, while the URL's name stays in SNI and in the
 * certificate check.
 *
 * They are made with `node:net` and `node:tls`. On Deno Deploy `node:tls` is reported to fail where Deno's own TLS does not:
 * the far side sends an alert, or the certificate of another host. After such a fault the connection is made once more, with the host's `fallbackTls`.
 * No request has been sent by then. An endpoint with its own TLS settings never falls back, since `fallbackTls` has no client
 * certificate and trusts the public authorities.
 */
import type { LookupFunction, Socket } from "node:net";
import tls from "node:tls";
import { classifyCode } from "../../../lib/http/outcome.ts";
import type { EgressProxy } from "../../../lib/settings/egress.ts";
import { startHandshake } from "./handshake.ts";
import { type Connector, createSocket, openTcp, type Target, whenReady } from "./open_socket.ts";
import { proxyConnector } from "./dialer_proxy.ts";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import { identityConnector, type IdentityOptions } from "./identity_connect.ts";
import type { Turn } from "./paced_stream.ts";
import type { TlsSession } from "./tls_session.ts";

export interface TlsOptions extends IdentityOptions {
  /** Connects to `address` with another implementation of TLS. Absent: the runtime has one alone. */
  fallbackTls?(url: URL, address: string, ca?: string): Promise<Socket>;
  /** The runtime's `node:tls` reports an expired certificate as one with an unknown issuer. */
  hidesCertificateDates?: boolean;
  /** Every connection is a tunnel through it. */
  proxy?: EgressProxy | null;
}

/** By `ca`. Creating a context costs about as much as a handshake, so connections without an identity share one. */
const sharedContexts = new Map<string | undefined, tls.SecureContext>();

function sharedContext(ca: string | undefined): tls.SecureContext {
  if (!sharedContexts.has(ca)) sharedContexts.set(ca, tls.createSecureContext({ ca }));
  return sharedContexts.get(ca)!;
}

/** @param session absent: no session is offered or kept */
export function makeConnector(
  url: URL,
  address: string,
  options: TlsOptions,
  session?: TlsSession,
): Connector {
  if (!options.proxy) return directConnector(url, address, options, session);
  // Without `fallbackTls`, which opens a socket of its own and would bypass the proxy.
  const { proxy, fallbackTls: _, ...rest } = options;
  return proxyConnector(proxy, url, address, directConnector(url, address, rest, session));
}

/** With `httpSocket` in its target it makes the handshake on that socket, and opens none. */
function directConnector(
  url: URL,
  address: string,
  { ca, fallbackTls }: TlsOptions,
  session?: TlsSession,
): Connector {
  const lookup = pinnedLookup(url.hostname, address);
  const open = async (target: Target, told: Parameters<Connector>[2]): Promise<Socket> => {
    const socket = target.protocol !== "https:" ? createSocket(target, { lookup }) : startHandshake(target, {
      lookup,
      secureContext: sharedContext(ca),
      rejectUnauthorized: true, // said aloud: NODE_TLS_REJECT_UNAUTHORIZED must not turn it off
    }, session);
    return await whenReady(socket.once("connect", () => told?.("tcp")));
  };
  return (target, done, told) => {
    told?.("begun");
    open(target, told).then((socket) => done(null, socket), (error) => {
      if (fallbackTls === undefined || !mayBeOurs(error)) done(error, null);
      else fallbackTls(url, address, ca).then((own) => done(null, own), () => done(error, null));
    });
  };
}

/** For an endpoint's own TLS settings. @param plain a connector of `makeConnector` */
export function withIdentity(
  plain: Connector,
  url: URL,
  identity: TlsIdentity,
  options: TlsOptions,
  turn: Turn,
  session: TlsSession,
): Connector {
  const secure = identityConnector(url, identity, options, turn, session);
  // A handshake of its own for each kind of authority, because Deno's checks differ between them.
  // The second trusts other authorities, so it does not share the session.
  const securePublicly = identity.withPlatformCa && identity.ca !== undefined
    ? identityConnector(url, { ...identity, ca: undefined }, options, turn)
    : null;
  return (target, done, told) => {
    const open = (): Promise<Socket> => openTcp(plain, target, told);
    secure(target, open).catch((error) => {
      if (securePublicly === null || !UNKNOWN_ISSUER.test(String(error.code))) throw error;
      return securePublicly(target, open);
    }).then((socket) => done(null, socket), (error) => done(error, null));
  };
}

const UNKNOWN_ISSUER = /SELF_SIGNED|^UNABLE_TO_|^CERT_UNTRUSTED$/;

/** Not a verdict on the certificate itself (`CERT_HAS_EXPIRED`, `DEPTH_ZERO_SELF_SIGNED_CERT`), nor the refusal of HTTP/1.1: those stand. */
const mayBeOurs = (error: Error & { code?: unknown }): boolean =>
  /^ERR_(SSL|TLS)_(?!.*NO_APPLICATION_PROTOCOL)/.test(String(error.code));

/** For `Dialer.tlsFails`. */
export function tlsFails(url: URL, address: string, options: TlsOptions): Promise<boolean> {
  const { hostname, protocol, port } = url;
  return new Promise((answer) =>
    makeConnector(url, address, options)({ hostname, protocol, port }, (error, socket) => {
      socket?.destroy();
      const code = String((error as { code?: unknown } | null)?.code);
      answer(classifyCode(code) === "tls" && !PRIVATE_AUTHORITY.test(code));
    })
  );
}

const PRIVATE_AUTHORITY = /SELF_SIGNED|^UNABLE_TO_/;

/** Answers with the judged address; calls back later and never throws, as node:net expects of a look-up. */
export function pinnedLookup(judgedHost: string, address: string): LookupFunction {
  const family = address.includes(":") ? 6 : 4;
  return (host, options, done) =>
    queueMicrotask(() => {
      if (host !== judgedHost) {
        done(Object.assign(new Error("not the judged host"), { code: "ssrf_blocked" }), "");
      } else if (options.all) done(null, [{ address, family }]);
      else done(null, address, family);
    });
}
