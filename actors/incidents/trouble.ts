/** Why an endpoint's events are not delivered, and since when. */
import type { EndpointReason, EndpointStatus } from "../delivery/endpoints/status.ts";
import { throttleOf } from "../delivery/endpoints/throttle.ts";
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";
import type { EndpointId } from "../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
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
 * - `behind`: old events are queued for their first attempt.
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
  | "behind"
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

/** Young retries are no incident. Neither is one bad event, unless others of its owner wait behind it. */
export function isIncident({ cause, retrying = 0, given_up, waiting, due, in_backoff }: Trouble): boolean {
  if (cause !== "backoff" && cause !== "given_up") return cause !== "retrying";
  return retrying + given_up > 1 || waiting > due + in_backoff;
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

/** A retry may take so long without anybody being told. */
const BEHIND_MS = 5 * MINUTE_MS;
/** Beside so many due first attempts, retries are not what delays the endpoint. */
const LONG_QUEUE = 1_000;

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
  return began ?? oldest([oldest_waiting_at, missed_since]) ?? health?.failing_since ??
    (row.enabled ? health?.last_failure_at : null) ?? row.updated_at;
}

export function causeOf(t: Facts, hasOwnFault: boolean): Cause | null {
  const { reason, countedAt: now } = t;
  // An outage may have begun after the count.
  const isUncounted = reason === "attempts_failing" && (t.health?.last_failure_at ?? 0) > now;
  if (eventsOf(t) === 0 && !isUncounted && !(t.row.enabled && t.row.degraded !== undefined)) return null;
  const cause = CAUSE_BY_REASON[reason];
  if (cause !== null) return cause;
  if (t.stopped > 0) return "stopped";
  if (t.missed > 0) return "missed";
  const late = t.waiting > 0 && t.oldest_waiting_at! < now - BEHIND_MS, until = throttleOf(t.row)?.until ?? 0;
  // A backlog between two short throttles has the same cause.
  if (late && until > now - MINUTE_MS) return "throttled";
  if (hasOwnFault && t.waiting > 0) return "own_fault";
  if (reason === "catching_up") return "catching_up";
  if (late) {
    const queued = t.waiting - t.in_backoff;
    if (queued / (t.row.max_per_second ?? Infinity) * SECOND_MS > MINUTE_MS) return "rate_limited";
    return t.retrying && t.due - t.retrying < LONG_QUEUE ? "backoff" : "behind";
  }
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
