/** The status that people see for each cause of an incident. */
import type { Cause } from "./trouble.ts";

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

export const STATUS_BY_CAUSE: Readonly<Record<Cause, CauseStatus>> = {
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
  behind: "pending",
  own_fault: "pending",
  rate_limited: "pending",
  catching_up: "recovering",
  retrying: "retrying",
};
