/** Why a recovery stops by itself, and what to do then. The store and the API follow this list. */
export const STOP_REASONS = {
  failing: "The endpoint is failing again: 10 consecutive deliveries failed. Fix the receiver, then resume.",
  disabled: "The endpoint was disabled. Enable it, then resume.",
  deleted: "The endpoint was deleted.",
} as const;

export type StopReason = keyof typeof STOP_REASONS;
