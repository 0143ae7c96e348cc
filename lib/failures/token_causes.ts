/** The causes of an attempt that got no OAuth2 token. They are part of `attempt_causes.ts`. */

export const TOKEN_CAUSES = {
  token_invalid_client: {
    label: "OAuth2 client refused",
    does: "has OAuth2 credentials that its token server refuses",
    text:
      "The token server refused the client id or secret (invalid_client). Enter them again under Advanced › Authentication: the secret may have expired or been replaced. A client without a secret needs its certificate registered, and the token URL for mutual TLS.",
  },
  token_invalid_scope: {
    label: "OAuth2 scope refused",
    does: "asks for an OAuth2 scope that its token server refuses",
    text:
      "The token server refused the scopes, the audience or the resource (invalid_scope, invalid_target). Fix them under Advanced › Authentication, or grant them to the client.",
  },
  token_grant_refused: {
    label: "OAuth2 grant refused",
    does: "has an OAuth2 client that may not get tokens",
    text:
      "The token server does not let this client get a token (unauthorized_client, unsupported_grant_type). Enable the client credentials grant for it, and check its secret.",
  },
  token_dpop_required: {
    label: "token server requires DPoP",
    does: "has an OAuth2 client that requires DPoP",
    text:
      "The token server requires a DPoP proof, which this service does not send. Turn DPoP off for this client. In Okta, the option is in the application's general settings.",
  },
  token_refused: {
    label: "token refused",
    does: "gets no token from its token server",
    text:
      "The token server refused the token request. Read its response, and check the client, the scopes and the audience under Advanced › Authentication.",
  },
  token_url_not_found: {
    label: "token URL not found",
    does: "has a token URL that is not found",
    text:
      "The token URL responded with 404, 405 or 410. It is probably not the token endpoint: copy token_endpoint from the provider's /.well-known/openid-configuration.",
  },
  token_redirect: {
    label: "token URL redirects",
    does: "has a token URL that redirects",
    text:
      "The token server responded with a redirect, and none is followed. Set the token URL to the final one, which is not the login page.",
  },
  token_rate_limited: {
    label: "token server rate limit",
    does: "has a token server that limits its requests",
    text:
      "The token server responded with 429 Too Many Requests. Raise its rate limit for this client, or the lifetime of its tokens.",
  },
  token_server_error: {
    label: "token server error",
    does: "has a token server that fails",
    text: "The token server responded with a 5xx status. Check its response and its logs.",
  },
  token_missing: {
    label: "no token in response",
    does: "has a token URL that returns no token",
    text:
      "The token server reported success, but its response has no access_token, or is cut off or too long. Check that the token URL is the token endpoint and not a web page.",
  },
  token_unusable: {
    label: "unusable token",
    does: "gets a token that cannot be sent",
    text:
      "The token server issued a token that cannot be sent as a bearer token. It must be of type Bearer, consist of visible ASCII, and fit into a header. If its type is DPoP, turn DPoP off for this client.",
  },
  token_timeout: {
    label: "token server timeout",
    does: "has a token server that does not respond in time",
    text:
      "The token server did not respond within the attempt's time. Check that it is running and that its firewall allows these requests.",
  },
  token_unreachable: {
    label: "token server unreachable",
    does: "has a token server that cannot be reached",
    text:
      "The connection to the token server failed before there was a response. Check that it listens on the host and port of the token URL, and whether it requires a client certificate.",
  },
  token_dns: {
    label: "token URL does not resolve",
    does: "has a token URL whose host does not resolve",
    text: "The host name of the token URL could not be resolved. Check its spelling and its DNS records.",
  },
  token_certificate: {
    label: "token server certificate",
    does: "has a token server with an invalid certificate",
    text:
      "The token server's certificate failed verification. It may be expired, for another name, or from an untrusted authority. Fix it there, or add its private authority to the endpoint.",
  },
  token_client_certificate: {
    label: "token server client certificate",
    does: "has a token server that requires a valid client certificate",
    text:
      "The token server requires a client certificate, or rejected the endpoint's. Give the endpoint one that the token server trusts.",
  },
  token_tls: {
    label: "token server TLS",
    does: "has a token server whose TLS handshake fails",
    text:
      "The TLS handshake with the token server failed. Check that it serves TLS 1.2 or 1.3 on the port of the token URL, with a valid certificate.",
  },
  token_url_blocked: {
    label: "token URL blocked",
    does: "has a token URL that is blocked",
    text:
      "SSRF protection blocked the token request. Usually the host resolves to a private or reserved IP address: use a public https URL. An internal host needs the operator's PM_INTERNAL_TARGETS and the tenant's policy.internal_targets.",
  },
} as const;

export type TokenCause = keyof typeof TOKEN_CAUSES;
