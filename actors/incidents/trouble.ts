/**
 * The endpoints of a place whose events are in backoff, wait too long, were missed or were given up, each with its cause.
 * All others have no figure in the backlog, so nothing is read of them.
 */
import { endpointStatus } from "../delivery/endpoints/status.ts";
import { throttleOf } from "../delivery/endpoints/throttle.ts";
import type { Target } from "../delivery/model/target.ts";
import { type Backlog, NOTHING } from "../delivery/stats/backlog.ts";
import { recentHours } from "../delivery/stats/charts/recent_hours.ts";
import { ALL_ENDPOINTS, totalOf } from "../delivery/stats/stats.ts";
import { type AttemptSourceDeps, candidateAttempts } from "../delivery/history/failures/failed_attempts.ts";
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { getAll, type Kv } from "../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow } from "../../lib/store/rows/attempts.ts";
import { catchUpKeys } from "../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { DeadLetters } from "../../lib/store/jobs/pending_jobs.ts";
import type { DeadLetter } from "../../lib/store/rows/jobs.ts";
import type { IncidentDeps, Scoped } from "./deps.ts";
import { CAUSE_BY_REASON } from "./statuses.ts";
import { backlogMs, limitedBy, type Waiting, withCurrentRun } from "./waiting.ts";
import { skipDamaged } from "../../lib/store/damage/damaged_row.ts";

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

export interface Trouble extends Waiting {
  cause: Cause;
  /** Events that were given up within the last day. */
  given_up: number;
  /** Owners that are stopped. */
  stopped: number;
}

export interface Troubles {
  /** Worst first. */
  found: Trouble[];
  /** Events on their way to any endpoint of the place, also to those that need nobody. */
  waiting: number;
  /** Of those, the ones that have had an attempt and will get another. */
  retrying: number;
  /** False: more endpoints than were looked at have something. */
  complete: boolean;
}

/** A retry may take so long without anybody being told. */
const BEHIND_MS = 5 * MINUTE_MS;
/** Beside so many due first attempts, retries are not what delays the endpoint. */
const LONG_QUEUE = 1_000;
/** No incident has more endpoints than this. */
export const MAX_LOOKED_AT = 1_000;

/** How many events of an endpoint are not where they should be. */
export const eventsOf = (t: Pick<Trouble, "waiting" | "missed" | "given_up">): number =>
  t.waiting + t.missed + t.given_up;

/** @param stuck events of dead letters, which are an incident of their own. */
export async function troubleIn(
  s: IncidentDeps,
  place: Scoped,
  backlog: Backlog,
  stuck: ReadonlyMap<EndpointId, number>,
  own: TenantEndpoints,
): Promise<Troubles> {
  const given = await givenUp(s, place, own);
  const figures = [...new Set([...backlog.endpoints.keys(), ...given.keys(), ...own ?? []])].map((id) => {
    const has = backlog.endpoints.get(id) ?? NOTHING;
    return {
      ...has,
      id,
      waiting: Math.max(0, has.waiting - (stuck.get(id) ?? 0)),
      given_up: given.get(id) ?? 0,
      stopped: backlog.lines.get(id)?.stopped ?? 0,
    };
  }).sort((a, b) => eventsOf(b) - eventsOf(a));
  const candidates = own === null ? figures : figures.filter(({ id }) => own.has(id));
  const looked = candidates.slice(0, MAX_LOOKED_AT);
  await s.directory.refresh();
  const targets = await Promise.all(
    looked.map(async ({ id }) => await s.directory.endpoint(id).catch(skipDamaged) ?? null),
  );
  const here = looked.flatMap((has, i) => {
    const target = targets[i];
    return target && target.row.deleted_at === null && isIn(place, target) ? [{ ...has, target }] : [];
  });
  const [health, runs] = await Promise.all([
    getAll(s.kv, here.map(({ id }) => endpointKeys.health(id))),
    getAll(s.kv, here.map(({ id }) => catchUpKeys.run(id))),
  ]);
  const caused = here.flatMap(({ target, id: _, given_up, stopped, ...has }, i): Trouble[] => {
    const { row, suspended } = target, { value } = health[i]!;
    const one = {
      ...withCurrentRun(has, runs[i]!.value),
      given_up,
      stopped,
      row,
      suspended,
      health: value,
      etaMs: backlogMs(s, has, row, value),
      bottleneck: limitedBy(s, has, row),
      countedAt: backlog.at,
    };
    const cause = causeOf(one, s.guard.ownFaults.of([row.id]).length > 0, s.now());
    return cause === null ? [] : [{ ...one, cause }];
  }).sort((a, b) => Number(needsPerson(b)) - Number(needsPerson(a)));
  const recovering = await Promise.all(caused.map((one) => isRecovering(s, one)));
  const found = caused.filter((_, i) => !recovering[i]), recovered = caused.filter((_, i) => recovering[i]);
  return {
    found,
    waiting: here.reduce((sum, { waiting }) => sum + waiting, 0) +
      recovered.reduce((sum, { missed }) => sum + missed, 0),
    retrying: here.reduce((sum, { retrying = 0, target }) => sum + (target.row.enabled ? retrying : 0), 0),
    complete: candidates.length <= MAX_LOOKED_AT,
  };
}

/** Whether what it lost is being delivered. Then it needs nobody. */
async function isRecovering({ recoveries }: IncidentDeps, { cause, row }: Trouble): Promise<boolean> {
  if (cause !== "missed" && cause !== "given_up") return false;
  return (await recoveries.of(row.id))[0]?.state === "running";
}

export const oldest = (times: readonly (number | null)[]): number | null =>
  times.reduce((a, b) => a === null ? b : b === null ? a : Math.min(a, b), null);

function isIn({ scope }: Scoped, { row, partner }: Target): boolean {
  if (scope.level === "tenant") return row.tenant_id === scope.tenant;
  return scope.level === "platform" || partner === scope.partner;
}

function causeOf(t: Omit<Trouble, "cause">, hasOwnFault: boolean, present: number): Cause | null {
  const now = t.countedAt;
  const { reason } = endpointStatus(
    { ...t, codeFails: t.for_code !== undefined, catchUp: t.run ?? null },
    present,
  );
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

/** Null: the place is not a tenant. */
export type TenantEndpoints = ReadonlySet<EndpointId> | null;

export async function tenantEndpoints(kv: Kv, { scope }: Scoped): Promise<TenantEndpoints> {
  if (scope.level !== "tenant") return null;
  const rows = kv.list({ prefix: endpointKeys.endpointsOfScope(scope) });
  return new Set(await Array.fromAsync(rows, ({ key }) => key.at(-1) as EndpointId));
}

/** The endpoints whose events were given up within the last day. @param own a tenant's, which are read one by one. */
async function givenUp(
  { kv, now, schema }: IncidentDeps,
  { scope }: Scoped,
  own: TenantEndpoints,
): Promise<ReadonlyMap<EndpointId, number>> {
  const subjects = own !== null ? [...own] : [scope.level === "partner" ? scope.partner : ALL_ENDPOINTS];
  const lists = await Promise.all(subjects.map((subject) => recentHours({ kv, now }, subject, now())));
  const named = lists.flatMap((hours) =>
    Object.entries(totalOf(hours).given_up ?? {}) as [EndpointId, number][]
  );
  return new Map(
    await Promise.all(
      named.map(async ([id, events]) => [id, await notSince({ kv, schema }, id, events)] as const),
    ),
  );
}

/** These deliveries ended without an attempt, and nothing is wrong with their endpoint. */
const WITHOUT_ATTEMPT: ReadonlySet<AttemptError | null> = new Set([
  "endpoint_disabled",
  "cancelled",
  "event_unavailable",
]);

export const hasFailed = ({ status, error }: AttemptRow): boolean =>
  status !== "succeeded" && status !== "skipped" && !WITHOUT_ATTEMPT.has(error);

/** Attempts of an endpoint that are looked through for those that were the last of their delivery. */
const MAX_ATTEMPTS_READ = 100;

/** Of the events that were given up, those that nobody has sent again since. Where none is found, nobody knows better. */
export async function notSince(
  d: AttemptSourceDeps,
  endpoint: EndpointId,
  events: number,
): Promise<number> {
  const dead = new Set<EventKey>();
  let read = 0, endings = 0;
  for await (
    const value of candidateAttempts(d, endpoint, ["dead"], { reverse: true })
  ) {
    if (value.status === "dead" && hasFailed(value)) {
      dead.add(value.event);
      endings++;
    }
    if (endings === events || ++read === MAX_ATTEMPTS_READ) break;
  }
  const states = await getAll(
    d.kv,
    [...dead].map((event) => attemptKeys.deliveryState(endpoint, event)),
  );
  const again = states.filter(({ value }) => value?.status !== "dead").length;
  // An event whose resend also failed was counted each time.
  return again > 0 && again === dead.size ? 0 : events - again - (endings - dead.size);
}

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
