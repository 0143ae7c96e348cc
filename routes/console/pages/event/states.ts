/** The status of a delivery in an event's trace, and the reason for it. */
import type { TraceRule } from "../../../../actors/delivery/history/trace.ts";
import type { Traced } from "../../../api/events/trace.ts";
import type { Status } from "../../ui/kit.ts";
import { STATUS_OF } from "../events/cells.tsx";

export type TracedDelivery = Traced["endpoints"][number];

export const isOpen = ({ status, next }: TracedDelivery): boolean =>
  status === "waiting" || status === "retrying" || next !== null;

/** Null: retention has deleted what would tell the status. */
export const statusOf = ({ status, status_reason }: TracedDelivery): Status | null =>
  status_reason === "forgotten" ? null : STATUS_OF[status];

const REASONS: Partial<Record<TracedDelivery["status_reason"], string>> = {
  endpoint_paused: "The endpoint is paused or unverified.",
  partner_suspended: "Deliveries to the endpoint are suspended.",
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
  source: "The endpoint gets only events that its source has verified.",
  identity_filter: "The endpoint is not subscribed to this identity.",
  channels: "The event has none of this endpoint's channels.",
  filter: "The endpoint's filter excludes this event.",
  created_after_event: "The endpoint was created after the event.",
  changed_since: "It did not match when the event occurred, and was changed since.",
};

export const reasonOf = ({ rule, status, status_reason }: TracedDelivery): string | undefined =>
  rule !== null ? RULES[rule] : status === "missed" ? "The endpoint was disabled." : REASONS[status_reason];
