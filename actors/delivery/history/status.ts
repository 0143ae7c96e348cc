/** A delivery's status and its reason. Lists, traces, resends and Svix's API look their words up from these. Pure. */
import type { AttemptRow, DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { hasNoAttempt } from "../attempts/delivery_state.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import type { Target } from "../model/target.ts";
import { DELIVERY_STATUSES } from "../../../lib/events/statuses.ts";

export type DeliveryStatus = typeof DELIVERY_STATUSES[number];

/** How a delivery's last attempt has ended it, with the status that this gives. */
const ENDINGS = {
  delivered: "succeeded",
  skipped_by_code: "skipped",
  cancelled: "cancelled",
  event_unavailable: "failed",
  no_retry_left: "failed",
} as const;
export type Ending = keyof typeof ENDINGS;

/** Where the next attempt waits. It stays in one of the `BLOCKED` positions even if its endpoint is resumed. */
const BLOCKED = ["waiting_for_code", "waiting_in_order", "dead_lettered"] as const;
const POSITIONS = [...BLOCKED, "waiting_for_fan_out", "queued", "in_flight", "backoff", "unknown"] as const;
export type Position = typeof POSITIONS[number];

const OF_ENDPOINT = [
  "endpoint_disabled",
  "endpoint_paused",
  "partner_suspended",
  "throttled",
  "rate_limited",
] as const;
/** The reasons at an endpoint that is not deleted. */
export const DELIVERY_REASONS = [...Object.keys(ENDINGS) as Ending[], ...OF_ENDPOINT, ...POSITIONS] as const;
export type DeliveryReason = typeof DELIVERY_REASONS[number] | "endpoint_deleted";

export interface DeliveryFacts {
  target: Target;
  state: DeliveryState | null;
  /** It has a `missed` row. */
  missed: boolean;
  /** Its latest attempt. Needed only if `needsLastAttempt`. */
  last: AttemptRow | null;
  /** These two need job rows, so lists leave them out. They change the reason, and never the status. */
  position?: Position;
  isRateLimited?: boolean;
}

export function deliveryStatus(
  facts: DeliveryFacts,
  now: number,
): { status: DeliveryStatus; reason: DeliveryReason } {
  const { target: { row }, state, last } = facts;
  if (facts.missed) return { status: "missed", reason: "endpoint_disabled" };
  if (isOpen(facts)) return { status: openStatus(row, !hasNoAttempt(state)), reason: delayOf(facts, now) };
  const reason = endingOf(state!, last);
  return { status: ENDINGS[reason], reason };
}

/** Only the attempt's row has the time of the retry, and tells a cancelled delivery from a dead one. */
export const needsLastAttempt = ({ status, final }: DeliveryState): boolean =>
  status === "failed" || status === "dead" && final === true;

/** Whether the first attempt of the delivery, or of its latest resend, is still to be recorded. */
export const isUntried = (state: DeliveryState | null): boolean =>
  state === null || state.attempt < state.first;

/** Whether an attempt is to come. A failed test has none. */
export const isOpen = ({ state, missed, last }: DeliveryFacts): boolean =>
  !missed &&
  (isUntried(state) || state!.status === "failed" && !state!.final && last?.next_attempt_at !== null);

/** The status of an open delivery. What comes due at a disabled or deleted endpoint ends without a request. */
export function openStatus({ enabled, deleted_at }: EndpointRow, hasAttempt: boolean): DeliveryStatus {
  if (deleted_at !== null) return "cancelled";
  return !hasAttempt ? "waiting" : enabled ? "retrying" : "failed";
}

/** @param last without it, a cancelled delivery cannot be told from one whose event is gone */
export function endingOf({ status, final }: DeliveryState, last: AttemptRow | null = null): Ending {
  if (status === "succeeded") return "delivered";
  if (status === "skipped") return "skipped_by_code";
  const error = last?.error ?? (final && "event_unavailable");
  return error === "cancelled" || error === "event_unavailable" ? error : "no_retry_left";
}

function delayOf(facts: DeliveryFacts, now: number): DeliveryReason {
  const { target: { row, suspended }, position = "unknown" } = facts;
  if (row.deleted_at !== null) return "endpoint_deleted";
  if (!row.enabled) return "endpoint_disabled";
  if (BLOCKED.some((one) => one === position)) return position;
  if (row.paused_at) return "endpoint_paused";
  if (suspended) return "partner_suspended";
  if (position !== "in_flight" && throttledUntil(row, now) !== null) return "throttled";
  return facts.isRateLimited ? "rate_limited" : position;
}

/** An event's status. `none`: it was for none of the endpoints. */
export const overallStatus = (deliveries: readonly { status: string }[]): DeliveryStatus | "none" =>
  DELIVERY_STATUSES.find((status) => deliveries.some((one) => one.status === status)) ?? "none";
