/** Finds the cause of a failure (`lib/failures/attempt_causes.ts`) in an error's code or in a server's error page. Pure. */
import type { AttemptCause } from "../failures/attempt_causes.ts";

/** Codes of `node:net` and `node:tls`. The first match counts. OpenSSL's versions differ in the prefix of an alert. */
const BY_CODE: [code: RegExp, cause: AttemptCause][] = [
  [/^ECONNREFUSED$/, "connection_refused"],
  [/^E(HOST|NET)(UNREACH|DOWN)$/, "host_unreachable"],
  [/^CERT_HAS_EXPIRED$/, "certificate_expired"],
  [/^CERT_NOT_YET_VALID$/, "certificate_not_yet_valid"],
  [/^(ERR_TLS_CERT_ALTNAME_INVALID|HOSTNAME_MISMATCH)$/, "certificate_name_mismatch"],
  [/^DEPTH_ZERO_SELF_SIGNED_CERT$/, "certificate_self_signed"],
  [/^(SELF_SIGNED_CERT_IN_CHAIN|CERT_UNTRUSTED)$/, "certificate_untrusted"],
  [/^UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT)/, "certificate_chain_incomplete"],
  [
    /^(CERT_|ERROR_IN_CERT_|UNABLE_TO_DE|INVALID_(CA|PURPOSE)$|PATH_LENGTH_EXCEEDED$|UNSPECIFIED$)/,
    "certificate_invalid",
  ],
  [/^ERR_SSL_.*NO_APPLICATION_PROTOCOL$/, "http2_only"],
  [/^ERR_SSL_.*(ALERT_PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL)$/, "tls_version"],
  [/^ERR_SSL_.*(HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY|DH_KEY_TOO_SMALL)$/, "tls_ciphers"],
  [/^ERR_SSL_.*UNRECOGNI[SZ]ED_NAME$/, "tls_unknown_name"],
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/, "tls_not_spoken"],
  [/^ERR_SSL_.*CERTIFICATE_REQUIRED$/, "client_certificate_required"],
  [
    /^ERR_SSL_.*ALERT_(UNKNOWN_CA|(BAD|UNSUPPORTED)_CERTIFICATE|CERTIFICATE_\w+)$/,
    "client_certificate_rejected",
  ],
];

/** Deno's TLS library has no codes, and `node:tls` on Deno gives several of its errors the same one. */
const BY_RUSTLS_MESSAGE: [words: RegExp, cause: AttemptCause][] = [
  [/alert: UnrecognisedName/, "tls_unknown_name"],
  [/alert: ProtocolVersion|incompatible: Server(DoesNotSupportTls|TlsVersion)/, "tls_version"],
  [/alert: (HandshakeFailure|InsufficientSecurity)/, "tls_ciphers"],
  [/alert: NoApplicationProtocol/, "http2_only"],
  [/alert: CertificateRequired/, "client_certificate_required"],
  [/alert: (UnknownCA|(Bad|Unsupported)Certificate|Certificate)/, "client_certificate_rejected"],
  [/corrupt message of type InvalidContentType/, "tls_not_spoken"],
  [/peer certificate: (Expired|certificate expired)/, "certificate_expired"],
  [/peer certificate: (NotValidYet|certificate not valid yet)/, "certificate_not_yet_valid"],
  [/peer certificate: (NotValidForName|certificate not valid for name)/, "certificate_name_mismatch"],
  [/peer certificate: UnknownIssuer/, "certificate_chain_incomplete"],
  [/peer certificate: .*CaUsedAsEndEntity/, "certificate_self_signed"],
  [/invalid peer certificate/, "certificate_invalid"],
];

export const causeOfRustlsMessage = (message: string): AttemptCause | undefined =>
  BY_RUSTLS_MESSAGE.find(([words]) => words.test(message))?.[1];

/** Of an error of a socket. Whoever throws it may name the cause in `attemptCause`. */
export function causeOfError(error: unknown): AttemptCause | undefined {
  const { code = "", message, attemptCause } = error as {
    code?: unknown;
    message?: unknown;
    attemptCause?: AttemptCause;
  };
  // Only these messages are the library's own: others may quote the receiver's certificate.
  const fromMessage = /^(ERR_SSL_|$)/.test(String(code)) ? causeOfRustlsMessage(String(message)) : undefined;
  return attemptCause ?? fromMessage ?? BY_CODE.find(([pattern]) => pattern.test(String(code)))?.[1];
}

/** Codes that say only that the other side closed the connection. */
export const isClosedCode = (code: string): boolean =>
  /^(ECONNRESET|ECONNABORTED|EPIPE|UND_ERR_SOCKET)$/.test(code);

/** Some servers report a fault of the connection in an error page: nginx, Apache, Go and Node. */
const BY_PAGE: [words: RegExp, cause: AttemptCause][] = [
  [
    /plain HTTP request was sent to HTTPS port|speaking plain HTTP to an SSL|HTTP request to an HTTPS server/,
    "tls_required",
  ],
  [/No required SSL certificate was sent/, "client_certificate_required"],
  [/400 The SSL certificate error/, "client_certificate_rejected"],
  [/^Missing ALPN Protocol, expected `h2`/, "http2_only"],
];
const PAGE_BYTES = 1_024;
const latin1 = new TextDecoder("latin1");

export function causeOfPage(status: number, body: Uint8Array): AttemptCause | undefined {
  if (status !== 400 && status !== 403) return undefined;
  const text = latin1.decode(body.subarray(0, PAGE_BYTES));
  return BY_PAGE.find(([words]) => words.test(text))?.[1];
}
