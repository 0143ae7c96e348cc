/** Why an endpoint's events are not delivered, and since when. */
import type { EndpointReason, EndpointStatus } from "../delivery/endpoints/status.ts";
import { LATE_AFTER_MS } from "../delivery/delays/lateness.ts";
import type { CurrentDelay } from "./delays/current_delay.ts";
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";
import type { EndpointId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { DeadLetters } from "../../lib/store/jobs/pending_jobs.ts";
import type { DeadLetter } from "../../lib/store/rows/jobs.ts";
import { CAUSE_BY_REASON } from "./statuses.ts";
import type { Waiting } from "./waiting.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Failure } from "../../lib/store/rows/troubles.ts";
import type { IncidentRow } from "../../lib/store/rows/incidents.ts";

/**
 * - `failing`: all attempts fail.
 * - `degraded`: some types or a share of requests fail, while others succeed.
 * - `code`: its transformation has failed on events.
 * - `backoff`: old events wait for scheduled retries, though the endpoint is not failing.
 * - `retrying`: the same, for events that are not old yet.
 * - `catching_up`: it works through what an outage has left.
 * - `blocked`: events have waited for long behind a failed event of their owner.
 * - `behind`: old events are queued, because the receiver takes them too slowly.
 * - `held_up`: old events are queued, because the service does not send them.
 * - `own_fault`: a fault on our side keeps its events from being sent.
 * - `throttled`: its receiver has asked to wait, with `Retry-After`.
 * - `rate_limited`: events have waited for long for its `max_per_second`.
 * - `stopped`: lost events have stopped their owners at an ordered endpoint.
 * - `held`: its partner is suspended.
 * - `paused`, `off`: somebody paused or disabled it, or the service disabled it.
 * - `missed`: it is enabled again, and what it missed was not delivered.
 * - `given_up`: events ran out of attempts within the last day.
 */
export type Cause =
  | "failing"
  | "degraded"
  | "code"
  | "backoff"
  | "retrying"
  | "catching_up"
  | "blocked"
  | "behind"
  | "held_up"
  | "own_fault"
  | "throttled"
  | "rate_limited"
  | "stopped"
  | "held"
  | "paused"
  | "off"
  | "missed"
  | "given_up";

/** These resolve without the visitor. They are shown, but not counted as needing them. */
const UNATTENDED: ReadonlySet<string> = new Set<Cause>(["retrying", "catching_up", "own_fault"]);

export const needsPerson = ({ cause }: { cause: string }): boolean => !UNATTENDED.has(cause);

/** Young retries are no incident, and neither is one bad event. */
export function isIncident({ cause, retrying = 0, given_up, delay }: Trouble): boolean {
  if (cause !== "backoff" && cause !== "given_up") return cause !== "retrying";
  return retrying + given_up > 1 || delay !== null;
}

interface Facts extends Waiting {
  status: EndpointStatus;
  reason: EndpointReason;
  /** Events that were given up within the last day. */
  given_up: number;
  /** Owners that are stopped. */
  stopped: number;
}

/** An endpoint as a survey has found it (`index/survey.ts`). */
export interface Surveyed extends Facts {
  tenant: Pick<TenantRow, "id" | "name" | "external_id"> | null;
  /** Null: its events are delivered in time, or it has none. */
  cause: Cause | null;
  /** When its trouble began, Unix ms. */
  since: number;
  /** Its latest failed attempt. */
  last: Failure | null;
  degraded: IncidentRow | null;
}

export interface Trouble extends Surveyed {
  cause: Cause;
}

const CAUSE_BY_DELAY: Readonly<Record<CurrentDelay["cause"], Cause>> = {
  blocked: "blocked",
  throttled: "throttled",
  rate_limited: "rate_limited",
  slow: "behind",
  retrying: "backoff",
  service: "held_up",
};

/** How many events of an endpoint are not where they should be. */
export const eventsOf = (t: Pick<Trouble, "waiting" | "missed" | "given_up">): number =>
  t.waiting + t.missed + t.given_up;

export const oldest = (times: readonly (number | null)[]): number | null =>
  times.reduce((a, b) => a === null ? b : b === null ? a : Math.min(a, b), null);

export function sinceOf({ reason, row, health, oldest_waiting_at, missed_since }: Facts): number {
  const began = reason === "attempts_failing"
    ? health?.failing_since
    : CAUSE_BY_REASON[reason] === "degraded"
    ? row.degraded?.since
    : null;
  return began ?? oldest([oldest_waiting_at, missed_since, row.delayed?.since ?? null]) ??
    health?.failing_since ??
    (row.enabled ? health?.last_failure_at : null) ?? row.updated_at;
}

/** @param retryingSince when the oldest event occurred that has failed and waits */
export function causeOf(t: Facts, hasOwnFault: boolean, retryingSince: number = Infinity): Cause | null {
  const { reason, countedAt: now } = t;
  // An outage may have begun after the count.
  const isUncounted = reason === "attempts_failing" && (t.health?.last_failure_at ?? 0) > now;
  const isDegraded = t.row.enabled && t.row.degraded !== undefined || t.delay !== null;
  if (eventsOf(t) === 0 && !isUncounted && !isDegraded) return null;
  const cause = CAUSE_BY_REASON[reason];
  if (cause !== null) return cause;
  if (t.stopped > 0) return "stopped";
  if (t.missed > 0) return "missed";
  if (t.delay?.cause === "throttled") return "throttled";
  if (hasOwnFault && t.waiting > 0) return "own_fault";
  if (reason === "catching_up") return "catching_up";
  if (t.delay !== null) return CAUSE_BY_DELAY[t.delay.cause];
  if (t.waiting > 0 && retryingSince < now - LATE_AFTER_MS) return "backoff";
  if (t.given_up > 0) return "given_up";
  return t.in_backoff > 0 ? "retrying" : null;
}

/** These deliveries ended without an attempt, and nothing is wrong with their endpoint. */
const WITHOUT_ATTEMPT: ReadonlySet<AttemptError | null> = new Set([
  "endpoint_disabled",
  "cancelled",
  "event_unavailable",
]);

export const hasFailed = ({ status, error }: AttemptRow): boolean =>
  status !== "succeeded" && status !== "skipped" && !WITHOUT_ATTEMPT.has(error);

export interface Stuck {
  jobs: number;
  events: number;
  since: number | null;
  /** How many of the events are for which endpoint. Those of other jobs are not fanned out yet. */
  of: ReadonlyMap<EndpointId, number>;
  /** Code of the fault that was met last. */
  error: string | null;
  /** The dead letters of damaged rows, which the other fields leave out. */
  damaged: DeadLetter[];
  /** There are more dead letters than were counted. */
  more: boolean;
}

/** The dead letters: work of the service itself that failed again and again. */
export async function stuckJobs(kv: Kv): Promise<Stuck> {
  const of = new Map<EndpointId, number>();
  const stuck: Stuck = { jobs: 0, events: 0, since: null, of, error: null, damaged: [], more: false };
  const letters = new DeadLetters(kv);
  for await (const value of letters) {
    if (value.damage !== undefined) {
      stuck.damaged.push(value);
      continue;
    }
    const { job } = value, events = job.kind === "deliver" ? job.items.length : job.events.length;
    stuck.jobs++;
    stuck.events += events;
    stuck.since = oldest([stuck.since, value.created_at]);
    stuck.error = value.error;
    if (job.kind === "deliver") of.set(job.endpoint, (of.get(job.endpoint) ?? 0) + events);
  }
  return { ...stuck, more: letters.isCut };
}
