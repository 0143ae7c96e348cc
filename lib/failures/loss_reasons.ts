/** Why a delivery ended without an attempt although no person chose that. Each text follows a count. */
export const LOSS_REASONS = {
  expired: "waited past the retention period",
  event_missing: "had a deleted or damaged event",
  filter_too_costly: "exceeded a filter's step limit",
} as const;

export type LossReason = keyof typeof LOSS_REASONS;
