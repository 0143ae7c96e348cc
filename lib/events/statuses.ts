/** The statuses of attempts and deliveries, and the selectors over them. Schemas and command options share these lists. */

/** What needs attention comes first. An event has the first status that one of its deliveries has. */
export const DELIVERY_STATUSES = [
  "failed",
  "missed",
  "retrying",
  "waiting",
  "succeeded",
  "cancelled",
  "skipped",
] as const;

export const STATUS_FILTERS = ["undelivered", "failed_or_missed", ...DELIVERY_STATUSES] as const;

export const ATTEMPT_STATUSES = ["succeeded", "failed", "dead", "skipped"] as const;

export const STORED_SELECTORS = ["all", "delivered", "skipped", "cancelled"] as const;
