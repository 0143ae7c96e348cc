/**
 * The precise cause of a failed attempt, beside its error code (`attempt_errors.ts`). Error codes are a closed list that
 * programs and earlier releases rely on. Causes are an open list: a reader that does not know one uses the error code.
 *
 *   { error: "tls", cause: "certificate_expired" }
 *
 * A new cause is an entry here, and a line where the failure is found.
 */
import { TOKEN_CAUSES } from "./token_causes.ts";

export interface CauseText {
  /** For a table cell: `certificate expired`. */
  label: string;
  /** Completes "The endpoint …": `has an expired certificate`. */
  does: string;
  /** The first sentence says what was observed, the rest likely causes and what to check. */
  text: string;
}

export const ATTEMPT_CAUSES = {
  // The SSRF guard.
  internal_target_refused: {
    label: "internal URL not allowed",
    does: "has an internal URL that it may not use",
    text:
      "The URL is not a public https URL, and this endpoint may not use it, so nothing was sent. Change the URL, or ask the service's operator to list its host and port in PM_INTERNAL_TARGETS and to turn on the tenant's policy.internal_targets.",
  },
  internal_address_refused: {
    label: "address not allowed",
    does: "has an internal host whose address is not allowed",
    text:
      "The internal host resolves to an address that is not allowed, so nothing was sent. Check its DNS records: every address must be private or loopback, and must not be a metadata service or this service itself.",
  },
  routing_headers_refused: {
    label: "headers not allowed",
    does: "has headers that only an internal target may get",
    text:
      "The endpoint has the header Host or X-Forwarded-Proto, but its URL is no longer an internal target that it may use, so nothing was sent. Remove those headers, or ask the service's operator to check PM_INTERNAL_TARGETS and the tenant's policy.internal_targets.",
  },

  // The name.
  dns_no_address: {
    label: "no address",
    does: "has a host name without an address",
    text:
      "The host name does not exist or has no address, so nothing was sent. Check its spelling, and that it has an A or AAAA record.",
  },
  dns_server_failure: {
    label: "DNS error",
    does: "has a host name whose DNS lookup fails",
    text:
      "The lookup of the host name failed with an error such as SERVFAIL, so nothing was sent. Check the domain's name servers, its delegation and its DNSSEC signatures.",
  },
  dns_timeout: {
    label: "DNS timeout",
    does: "has a host name whose DNS lookup times out",
    text:
      "The DNS lookup of the host name timed out, so nothing was sent. Check that the domain's name servers are running and reachable on port 53.",
  },
  dns_search_domain: {
    label: "search domain fails",
    does: "has an internal host whose lookup fails in a search domain",
    text:
      "The lookup of the internal host failed in one of this service's DNS search domains, so nothing was sent. The log line search_domain_fails and the doctor name that domain. Repair its name servers, remove it from /etc/resolv.conf, or lower ndots there.",
  },

  // The connection.
  connection_refused: {
    label: "refused",
    does: "refuses the connection",
    text:
      "The connection was refused, so nothing was sent. Usually nothing listens on this port, or a firewall rejects the connection. Check that the server is running and listens on this host and port.",
  },
  host_unreachable: {
    label: "unreachable",
    does: "cannot be reached",
    text:
      "The network reported the receiver's IP address as unreachable, so nothing was sent. Check its DNS records and its firewall.",
  },
  no_route: {
    label: "no route",
    does: "has no address that this service can reach",
    text:
      "This service has no route to any of the receiver's addresses, so nothing was sent. Usually the receiver has only IPv6 addresses and the service only IPv4, or the reverse: add a DNS record of the other kind.",
  },
  connect_timeout: {
    label: "connect timeout",
    does: "does not accept the connection in time",
    text:
      "The connection was not established in time, so nothing was sent. The server may be down, a firewall may drop the packets, or the DNS record may be out of date: check each of them.",
  },
  proxy_cannot_connect: {
    label: "no connection",
    does: "cannot be reached by this service's proxy",
    text:
      "This service's proxy could not connect to the receiver, so nothing was sent. Check that the server listens on this host and port, and that its firewall allows this service.",
  },
  closed_before_request: {
    label: "closed early",
    does: "closes the connection before the request",
    text:
      "The connection was closed before the request was sent. Check the receiver's firewall and its connection limit, and that it serves this host name.",
  },
  closed_without_response: {
    label: "no response",
    does: "closes the connection without a response",
    text:
      "The request was sent, and the connection was closed without a response. The receiver may have processed the event: check its logs for a crash, a restart or a size limit. If the URL begins with http, check that the port does not expect TLS.",
  },
  stale_connection: {
    label: "connection lost",
    does: "loses a kept-alive connection",
    text:
      "The request was sent on a kept-alive connection, and nothing came back. Usually the receiver or a firewall had already closed that connection. The request is repeated at once on a new one, and uses no scheduled attempt.",
  },

  // The response.
  malformed_response: {
    label: "malformed response",
    does: "sends a malformed response",
    text:
      "The request was sent, but the response is not valid HTTP. It must begin with a status line such as HTTP/1.1 200 OK: check that this port belongs to a web server.",
  },
  response_not_strict: {
    label: "malformed response",
    does: "sends a response that is not strict HTTP/1.1",
    text:
      "The request was sent, but the response is not strict HTTP/1.1, which this service's fetch transport needs. The receiver may have processed the event: check its status line and headers, and that it sends no 100 Continue.",
  },
  response_too_long: {
    label: "response too long",
    does: "sends response headers that are too long",
    text:
      "The request was sent, but the response's headers are too long, or arrive in too many pieces. The receiver may have processed the event: make it send fewer headers and interim responses.",
  },
  redirect_to_https: {
    label: "redirect to https",
    does: "redirects to https",
    text:
      "The receiver redirected the request to https, and redirects are not followed. Change the URL to https. If this is an internal target that normally sits behind a proxy, use a platform key to give the endpoint the headers X-Forwarded-Proto: https and Host, with the application's public name, and make the application trust the former.",
  },
  protocol_switched: {
    label: "protocol switched",
    does: "switches to another protocol",
    text:
      "The receiver responded with 101 Switching Protocols. The URL probably leads to a WebSocket route: use the webhook's route.",
  },
  http2_only: {
    label: "HTTP/2 only",
    does: "speaks only HTTP/2",
    text:
      "The receiver speaks only HTTP/2, and deliveries use HTTP/1.1. Enable HTTP/1.1 on the server, or put a proxy in front of it.",
  },

  // The TLS handshake.
  tls_not_spoken: {
    label: "port without TLS",
    does: "does not respond with TLS on its port",
    text:
      "The URL begins with https, but the response to the handshake was not TLS. The port probably serves plain HTTP: fix the port, or enable TLS there.",
  },
  tls_required: {
    label: "port needs TLS",
    does: "expects TLS on its port",
    text: "The URL begins with http, but the receiver expects TLS on this port. Change the URL to https.",
  },
  tls_version: {
    label: "TLS version",
    does: "rejects TLS 1.2 and 1.3",
    text:
      "The TLS handshake found no common protocol version. Deliveries use TLS 1.2 or 1.3: check that the server has one of them enabled.",
  },
  tls_ciphers: {
    label: "handshake rejected",
    does: "rejects the TLS handshake",
    text:
      "The receiver rejected the TLS handshake. Most likely there is no common cipher suite: enable TLS 1.3, or an ECDHE suite with AES-GCM or ChaCha20. Some servers respond the same way to a host name that they have no certificate for.",
  },
  tls_unknown_name: {
    label: "TLS host name",
    does: "rejects its host name in the TLS handshake",
    text:
      "The receiver rejected the host name in the TLS handshake (SNI). It probably has no certificate for this name: add one to the server, or fix the URL.",
  },
  tls_handshake_timeout: {
    label: "TLS timeout",
    does: "does not finish the TLS handshake in time",
    text:
      "The receiver accepted the connection but did not finish the TLS handshake in time, so nothing was sent. Check that it serves TLS on this port and is not overloaded.",
  },

  // The receiver's certificate.
  certificate_expired: {
    label: "certificate expired",
    does: "has an expired certificate",
    text:
      "The receiver's certificate, or one in its chain, has expired. Renew it, and any expired intermediate, then reload the server.",
  },
  certificate_not_yet_valid: {
    label: "certificate not yet valid",
    does: "has a certificate that is not valid yet",
    text:
      "The receiver's certificate is not valid yet. Check its start date, and the clock of whatever issued it.",
  },
  certificate_name_mismatch: {
    label: "certificate for another name",
    does: "has a certificate for another name",
    text:
      "The receiver's certificate is for another host name. Add the URL's host to its subject alternative names, or fix the URL.",
  },
  certificate_self_signed: {
    label: "self-signed certificate",
    does: "has a self-signed certificate",
    text:
      "The receiver's certificate is self-signed. Use one from a public authority, or add it to the endpoint as a trusted authority.",
  },
  certificate_untrusted: {
    label: "untrusted authority",
    does: "has a certificate from an untrusted authority",
    text:
      "The receiver's certificate comes from an authority that is not trusted. Use a public authority, or add this one to the endpoint as a trusted authority.",
  },
  certificate_chain_incomplete: {
    label: "unknown issuer",
    does: "has a certificate whose issuer is unknown",
    text:
      "The issuer of the receiver's certificate is unknown. Usually an intermediate certificate is missing. Make the server send its full chain; for a private authority, add that to the endpoint as a trusted authority.",
  },
  certificate_other_authority: {
    label: "not from the trusted authority",
    does: "has a certificate that does not chain to its trusted authority",
    text:
      "The receiver's certificate does not chain to the endpoint's own trusted authority. Another authority may have issued it, or an intermediate may be missing. Replace the authority under Advanced › Certificates, or make the server send its full chain. Public authorities do not count while the endpoint has its own.",
  },
  certificate_invalid: {
    label: "invalid certificate",
    does: "has an invalid certificate",
    text:
      "The receiver's certificate failed verification. It may be revoked, have a weak key or a bad signature, or have been issued for another purpose: check it, and replace it.",
  },
  certificate_old_format: {
    label: "X.509 v1 certificate",
    does: "has a certificate in an old format",
    text:
      "The receiver's certificate has the old format X.509 v1 or an irregular encoding, which can be verified here only over TLS 1.2. Issue it again with a subject alternative name, or enable TLS 1.2.",
  },

  // Our certificate.
  client_certificate_required: {
    label: "client certificate required",
    does: "requires a client certificate",
    text: "The receiver requires a client certificate. Add a certificate and its key to the endpoint.",
  },
  client_certificate_rejected: {
    label: "client certificate rejected",
    does: "rejects the client certificate",
    text:
      "The receiver rejected the client certificate. Check that it has not expired, includes its intermediates, and comes from an authority that the receiver trusts.",
  },
  closed_after_client_certificate: {
    label: "closed after handshake",
    does: "closes new connections, perhaps because of the client certificate",
    text:
      "A new connection was closed without a response. Some servers reject a client certificate this way: check that the receiver trusts the certificate's authority. If it does, it may have processed the event: check its logs.",
  },
  client_certificate_expired: {
    label: "client certificate expired",
    does: "rejects the expired client certificate",
    text:
      "The endpoint's client certificate has expired, and the receiver rejected it. Give the endpoint a renewed certificate.",
  },

  // The receiver's own decision.
  aborted_by_receiver: {
    label: "aborted by the receiver",
    does: "refuses events and asks for no retry",
    text:
      "The receiver responded with the header webhook-delivery: abort-message, so this delivery is not retried. You can still resend the event.",
  },

  // Our credentials.
  credentials_rejected: {
    label: "401 with credentials",
    does: "responds with 401 to its credentials",
    text:
      "The receiver responded with 401 to a request with the endpoint's credentials. They may be wrong, or signature verification may have failed. Enter them again under Advanced › Authentication, check that it expects this method, and compare its signing secret with this endpoint's.",
  },
  oauth2_token_forbidden: {
    label: "403 with token",
    does: "responds with 403 to its OAuth2 token",
    text:
      "The receiver responded with 403 to a request with an OAuth2 token. The token probably lacks a scope or a role. Check the scopes under Advanced › Authentication, and grant the client its roles at the token server. A test then gets a new token. If it still fails, read the receiver's response.",
  },
  oauth2_token_rejected: {
    label: "401 with token",
    does: "responds with 401 to its OAuth2 token",
    text:
      "The receiver responded with 401 to a request with an OAuth2 token. It may not accept the token, or signature verification may have failed. Check the scopes and the audience under Advanced › Authentication and that the receiver trusts this token server, and compare its signing secret with this endpoint's.",
  },

  unsubscribed: {
    label: "unsubscribed",
    does: "no longer subscribes to the event",
    text:
      "The endpoint no longer subscribes to this event's type or channels, so its delivery was cancelled. To send it, subscribe again and resend it.",
  },

  ...TOKEN_CAUSES,
} as const satisfies Record<string, CauseText>;

/** A cause that a destination kind declares (`lib/destinations/causes.ts`). */
export type DestinationCause = string & { readonly ofDestination: true };
export type AttemptCause = keyof typeof ATTEMPT_CAUSES | DestinationCause;
