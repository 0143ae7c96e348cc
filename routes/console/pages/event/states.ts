/** The status of a delivery in an event's trace, and the reason for it. */
import type { TraceRule, TraceState } from "../../../../actors/delivery/history/trace.ts";
import { DELIVERY_STATUSES } from "../../../../actors/search/delivery_status.ts";
import type { Traced } from "../../../api/events/trace.ts";
import type { Status } from "../../ui/kit.ts";
import { STATUS_OF } from "../events/cells.tsx";

export type TracedDelivery = Traced["endpoints"][number];

/** The states in which no attempt is to come. Null: retention has deleted what would tell the status. */
const ENDED: Partial<Record<TraceState, Status | null>> = {
  not_matched: "skipped",
  skipped: "skipped",
  succeeded: "delivered",
  missed: "failed",
  dead: "failed",
  forgotten: null,
};

export const isOpen = ({ state }: TracedDelivery): boolean => !(state in ENDED);

/** The status that lists show for this delivery. */
export function statusOf({ state, attempts, next }: TracedDelivery): Status | null {
  if (state === "dead" && attempts.at(-1)?.error === "cancelled") return "cancelled";
  if (state in ENDED) return ENDED[state] ?? null;
  if (attempts.length === 0) return "pending";
  return next?.error === "endpoint_disabled" ? "failed" : "retrying";
}

/** The worst status of the deliveries that matched. */
export function worstStatus(matched: readonly TracedDelivery[]): Status | null {
  if (matched.length === 0) return "skipped";
  const statuses = new Set(matched.map(statusOf));
  return DELIVERY_STATUSES.map((name) => STATUS_OF[name]).find((status) => statuses.has(status)) ?? null;
}

const STATES: Partial<Record<TraceState, string>> = {
  held: "The endpoint is paused, unverified or suspended.",
  missed: "The endpoint was disabled.",
  waiting_for_code: "It waits for the next version of the endpoint's transformation.",
  dead_lettered: "The service failed to process it, and keeps it until that is fixed.",
  forgotten: "Its attempts are past the retention period.",
  unknown: "Too many events are undelivered to tell when its turn comes.",
};

const RULES: Record<TraceRule, string> = {
  deleted: "The endpoint is deleted.",
  disabled: "The endpoint is disabled.",
  test_events_are_never_fanned_out: "A test event goes only to the endpoint that was tested.",
  other_scope: "The event is outside the endpoint's scope.",
  about_itself: "An endpoint receives no events about itself.",
  event_type: "The endpoint is not subscribed to this event type.",
  tenant_policy: "The account's policy keeps the service's own events from its endpoints.",
  identity_filter: "The endpoint is not subscribed to this identity.",
  channels: "The event has none of this endpoint's channels.",
  filter: "The endpoint's filter excludes this event.",
  created_after_event: "The endpoint was created after the event.",
  changed_since: "It did not match when the event occurred, and was changed since.",
};

export const reasonOf = ({ rule, state }: TracedDelivery): string | undefined =>
  rule === null ? STATES[state] : RULES[rule];
