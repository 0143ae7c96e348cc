/**
 * Connections to a judged address and nowhere else (D3): the look-up is answered with it, while the URL's name stays in SNI and in the
 * certificate check.
 *
 * undici's own connector makes them, with `node:net` and `node:tls`. On Deno Deploy `node:tls` is reported to fail where Deno's own TLS does not:
 * the far side sends an alert, or the certificate of another host. After such a fault the connection is made once more, with the host's `fallbackTls`.
 * No request has been sent by then. An endpoint with its own TLS settings never falls back, since `fallbackTls` has no client
 * certificate and trusts the public authorities.
 */
import type { LookupFunction, Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { buildConnector } from "undici";
import { CONNECT_TIMEOUT_MS } from "../../../lib/http/dial_result.ts";
import { classifyCode } from "../../../lib/http/outcome.ts";
import type { EgressProxy } from "../../../lib/settings/egress.ts";
import { explainHandshakeFailure } from "./handshake_causes.ts";
import { openTcp } from "./open_socket.ts";
import { proxyConnector } from "./dialer_proxy.ts";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import { identityConnector, type IdentityOptions } from "./identity_connect.ts";
import type { Turn } from "./paced_stream.ts";

/** Like undici's connector. `told` hears when it begins, and when TCP is there. */
export type Connector = (
  target: buildConnector.Options,
  done: buildConnector.Callback,
  told?: (step: "begun" | "tcp") => void,
) => void;

export interface TlsOptions extends IdentityOptions {
  /** Connects to `address` with another implementation of TLS. Absent: the runtime has one alone. */
  fallbackTls?(url: URL, address: string, ca?: string): Promise<Socket>;
  /** The runtime's `node:tls` reports an expired certificate as one with an unknown issuer. */
  hidesCertificateDates?: boolean;
  /** Every connection is a tunnel through it. */
  proxy?: EgressProxy | null;
}

export function makeConnector(url: URL, address: string, options: TlsOptions): Connector {
  if (!options.proxy) return directConnector(url, address, options);
  // Without `fallbackTls`, which opens a socket of its own and would bypass the proxy.
  const { proxy, fallbackTls: _, ...rest } = options;
  return proxyConnector(proxy, url, address, directConnector(url, address, rest));
}

/** With `httpSocket` in its target it makes the handshake on that socket, and opens none. */
function directConnector(url: URL, address: string, { ca, fallbackTls }: TlsOptions): Connector {
  const connect = buildConnector({
    lookup: pinnedLookup(url.hostname, address),
    timeout: CONNECT_TIMEOUT_MS,
    rejectUnauthorized: true, // said aloud: NODE_TLS_REJECT_UNAUTHORIZED must not turn it off
    autoSelectFamily: false,
    ...(ca === undefined ? {} : { ca }),
  });
  return (target, done, told) => {
    told?.("begun");
    // It returns the socket, though its type does not say so.
    const opening = connect(target, (...[error, socket]) => {
      if (error === null) done(null, socket);
      else if (fallbackTls === undefined || !mayBeOurs(error)) done(error, null);
      else fallbackTls(url, address, ca).then((own) => done(null, own), () => done(error, null));
    }) as unknown as Socket;
    if (target.protocol === "https:") explainHandshakeFailure(opening as TLSSocket);
    if (told) opening.once("connect", () => told("tcp"));
  };
}

/** For an endpoint's own TLS settings. @param plain a connector of `makeConnector` */
export function withIdentity(
  plain: Connector,
  url: URL,
  identity: TlsIdentity,
  options: TlsOptions,
  turn: Turn,
): Connector {
  const secure = identityConnector(url, identity, options, turn);
  // A handshake of its own for each kind of authority, because Deno's checks differ between them.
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
  const { hostname, host, protocol, port } = url;
  return new Promise((answer) =>
    makeConnector(url, address, options)({ hostname, host, protocol, port }, (error, socket) => {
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
