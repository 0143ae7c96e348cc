/** The 501 for routes of Svix's API that are not translated. It names our own way where there is one. */
import type { ApiError } from "../../../lib/errors.ts";
import { svixError } from "./errors.ts";

/** The first pattern that matches the path gives the alternative. */
const ALTERNATIVES: readonly [path: RegExp, alternative: string][] = [
  [
    /\/(destination|stream|ingest|connector)(\/|$)/,
    "The service delivers to HTTPS endpoints only: POST /v1/tenants/{tenant_id}/webhooks.",
  ],
  [/\/transformation(\/|$)/, "Use PUT /v1/webhooks/{webhook_id}/transformation."],
  [/\/(oauth|oauth-config)$/, "Set auth with PATCH /v1/webhooks/{webhook_id}."],
  [/\/(mtls|mtls-config|ca)$/, "Set tls with PATCH /v1/webhooks/{webhook_id}."],
  [/\/replay-missing$/, "Use POST /v1/webhooks/{webhook_id}/recoveries."],
  [/\/bulk-replay$/, "Use POST /v1/webhooks/{webhook_id}/replay."],
  [/\/cancel-msgs$/, "Use POST /v1/webhooks/{webhook_id}/cancellations."],
  [/\/test-attempt$/, "Use POST /v1/webhooks/{webhook_id}/test."],
  [/\/(bulk-expunge|expunge-all-contents)$/, "Set retention with PATCH /v1/tenants/{tenant_id}."],
  [
    /\/(poller|polling-endpoint|events|search|raw)(\/|$)/,
    "Use GET /v1/tenants/{tenant_id}/events. An event can appear after newer ones, so overlap each poll by 5 minutes and deduplicate by id.",
  ],
  [
    /\/(operational-webhook|alert-email)(\/|$)/,
    "Subscribe a platform endpoint to endpoint.* with POST /v1/webhooks.",
  ],
  [/\/(stats|count|rate-limit-status)(\/|$)/, "Use GET /v1/webhooks/{webhook_id} or GET /metrics."],
  [/\/(auth|integration|management)(\/|$)/, "Use POST /v1/keys for API keys."],
];

export function unsupportedRoute(path: string): ApiError {
  const alternative = ALTERNATIVES.find(([pattern]) => pattern.test(path.replace(/\/$/, "")))?.[1];
  return svixError(
    501,
    "not_implemented",
    `Cannot serve this route of Svix's API. ${alternative ?? "The service's own API is at /docs/api."} ` +
      "/docs/reference/svix-api lists the supported routes.",
  );
}
