/** The cause of an incident for each reason of an endpoint's status, and the status that people see for each cause. */
import type { EndpointReason } from "../delivery/endpoints/status.ts";
import type { Cause, Trouble } from "./trouble.ts";

/** Null: the endpoint accepts events, so its undelivered events decide the cause. */
export const CAUSE_BY_REASON: Readonly<Record<EndpointReason, Cause | null>> = {
  deleted: "off",
  disabled_manually: "off",
  disabled_automatically: "off",
  unverified: "paused",
  paused_manually: "paused",
  partner_suspended: "held",
  attempts_failing: "failing",
  transformation_failing: "code",
  types_failing: "degraded",
  share_failing: "degraded",
  throttled: "throttled",
  catching_up: null,
  blocked_in_order: null,
  rate_limited: null,
  receiver_slow: null,
  retries_waiting: null,
  service_delayed: null,
  nothing_delivered: null,
  no_incident: null,
};

export const WORST_FIRST = [
  "failing",
  "degraded",
  "disabled",
  "failed",
  "paused",
  "retrying",
  "pending",
  "recovering",
  "healthy",
] as const;

export type CauseStatus = typeof WORST_FIRST[number];

const STATUS_BY_CAUSE: Readonly<Record<Cause, CauseStatus>> = {
  failing: "failing",
  code: "failing",
  degraded: "degraded",
  throttled: "degraded",
  off: "disabled",
  stopped: "failed",
  missed: "failed",
  given_up: "failed",
  held: "paused",
  paused: "paused",
  backoff: "retrying",
  blocked: "pending",
  behind: "pending",
  held_up: "pending",
  own_fault: "pending",
  rate_limited: "pending",
  catching_up: "recovering",
  retrying: "retrying",
};

/** An incident has the status of a degraded endpoint, and otherwise that of its cause. */
export const statusOfTrouble = ({ status, cause }: Trouble): CauseStatus =>
  status === "degraded" ? status : STATUS_BY_CAUSE[cause];
