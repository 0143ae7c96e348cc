/**
 * Why the service disables an endpoint by itself. Each reason says what happened and what to do.
 * A new reason is a line here, and its condition in `actors/delivery/endpoints/health.ts`.
 * The store, the API, the event `webhook.disabled` and the console follow this list.
 */
export const DISABLED_REASONS = {
  gone:
    "The receiver responded with 410 Gone. Check the URL, then enable the endpoint and resend its undelivered events.",
  failing:
    "At least 100 consecutive attempts failed over 24 hours or more. Fix the receiver, then enable the endpoint and resend its undelivered events.",
  requested:
    "The receiver asked for it with the response header webhook-delivery: disable. When it wants events again, enable the endpoint and resend its undelivered events.",
} as const;

export type DisabledReason = keyof typeof DISABLED_REASONS;
