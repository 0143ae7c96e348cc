/**
 * What becomes of an event, endpoint by endpoint: who receives it, which rule says no to the others, every attempt so far, and what comes next
 * and when. It only reads. The rules are those of fan-out (S1). The caller says which endpoints a trace may name.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { within } from "../../../lib/store/key.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow, DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { isServiceEvent, type Mismatch, mismatch } from "../../../lib/events/match.ts";
import { holdersOf, type PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { Directory } from "../endpoints/directory.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import type { Matcher, Verdict } from "../matching/matcher.ts";
import { withoutPolicy } from "../model/endpoint_policy.ts";
import { heldBy, type Target } from "../model/target.ts";
import { codeErrorOf } from "../transform/waiting_for_code.ts";
import { readAttempts } from "../attempts/attempt_store.ts";
import { readState } from "../attempts/delivery_state.ts";
import { type Awaited, standingOf } from "../order/standing.ts";
import { type Found, lookThroughJobs } from "./trace_jobs.ts";

export interface TraceDeps extends PendingDeps {
  directory: Directory;
  matcher: Matcher;
  windowOf(event: StoredEvent): Promise<number>;
}

/**
 * Where the delivery of an event to an endpoint stands.
 * - `not_matched`: the rule says why.
 * - `waiting_for_fan_out`, `queued`, `in_flight`: its first attempt, or that of a replay, is still to be recorded.
 * - `held`: its partner is suspended, or it is paused.
 * - `waiting_in_order`: an earlier event of its owner has not ended. `waitsFor` names it.
 * - `missed`: the endpoint was disabled. A replay or a recovery sends it.
 * - `waiting_for_code`: the endpoint's transformation has failed on it.
 * - `skipped`: the endpoint's transformation returned `cancel: true`.
 * - `dead_lettered`: our processing of it failed again and again; an operator redrives it.
 * - `forgotten`: retention took its rows.
 * - `unknown`: too many jobs are waiting to look through.
 */
export type TraceState =
  | "not_matched"
  | "waiting_for_fan_out"
  | "queued"
  | "in_flight"
  | "retrying"
  | "held"
  | "waiting_in_order"
  | "missed"
  | "waiting_for_code"
  | "succeeded"
  | "skipped"
  | "dead"
  | "dead_lettered"
  | "forgotten"
  | "unknown";

/** `changed_since`: it matches now, and did not when the event was fanned out. */
export type TraceRule = Mismatch | "filter" | "created_after_event" | "changed_since";

/** The attempt to come. `error`: as things stand it ends dead with this, without a request. */
export interface NextAttempt {
  attempt: number;
  /** Unix ms; null when nobody knows: it goes on with the partner's reactivation. */
  at: number | null;
  error: AttemptError | null;
}

export interface EndpointTrace {
  endpoint: EndpointRow;
  state: TraceState;
  rule: TraceRule | null;
  /** Of `filter`: the part of it that says no. Absent when the payload is gone. */
  clause?: string;
  attempts: AttemptRow[];
  next: NextAttempt | null;
  waitsFor: Awaited | null;
  /** Later events of its owner wait until it has ended, or is skipped. */
  holdsUp: boolean;
  /** Until when it may be replayed to this endpoint, Unix ms; null when it may not. */
  replayableUntil: number | null;
  /** Of `waiting_for_code`: how it failed. */
  codeError?: string;
  /** Its next attempt waits until then at least, because the receiver asked. Unix ms. */
  throttledUntil?: number;
  /** The endpoint's `max_per_second`, while the delivery waits for that. */
  rateLimit?: number;
}

/** Newest attempts shown of an event that was replayed over and over. */
const MAX_ATTEMPTS_SHOWN = 200;

/** @param shown which endpoints the caller may know of. */
export async function trace(
  event: StoredEvent,
  shown: (endpoint: EndpointRow) => boolean,
  d: TraceDeps,
): Promise<EndpointTrace[]> {
  await d.directory.refresh();
  const targets = (await d.directory.candidates(event)).filter(({ row }) => shown(row));
  const [states, missed, verdicts] = await Promise.all([
    Promise.all(targets.map(({ row }) => readState(d.kv, row.id, event.key))),
    getAll(d.kv, targets.map(({ row }) => recoveryKeys.missed(row.id, event.key))),
    d.matcher.verdicts(event, targets),
  ]);
  const open = targets.filter(({ row }, i) => {
    const state = states[i]!.row;
    return isOpen(state) || state?.status === "failed" && Boolean(row.max_per_second);
  });
  const found = await lookThroughJobs(event, open.map(({ row }) => row), d);
  const until = event.at + await d.windowOf(event);
  return await Promise.all(targets.map(async (target, i): Promise<EndpointTrace> => {
    const state = states[i]!.row, { row } = target, verdict = verdicts[i] ?? null;
    const attempts = await attemptsOf(d.kv, row.id, state);
    const place: Place = missed[i]!.value
      ? { state: "missed" }
      : state === null
      ? await whileHeld(d.kv, event, target, verdict, found) ??
        beforeFirst(event, target, verdict, found, until, d.now())
      : afterSome(event, target, state, attempts.at(-1) ?? null, found, until);
    const replayable = event.body !== null && until > d.now() && verdict === null;
    const standing = await standingOf(d.kv, row, event);
    const waits = standing?.place ? standing.place.state !== "stopped" : place.state !== "not_matched";
    const waitsFor = waits ? standing?.awaits ?? null : null;
    const next = { attempt: standing?.place?.item.attempt ?? 1, at: null, error: null };
    const codeError = isOpen(state) ? await codeErrorOf(d.kv, row, event) : null;
    return {
      endpoint: withoutPolicy(row),
      rule: null,
      next: null,
      ...waitsFor === null
        ? whileThrottled(place, row, d.now()) ?? whileRateLimited(place, row, found)
        : { state: "waiting_in_order", next },
      waitsFor,
      holdsUp: Boolean(standing?.place) && standing!.awaits === null,
      ...codeError !== null && { state: "waiting_for_code", rule: null, next: null, codeError },
      attempts,
      replayableUntil: replayable ? until : null,
    };
  }));
}

type Place =
  & Pick<EndpointTrace, "state">
  & Partial<Pick<EndpointTrace, "rule" | "clause" | "next" | "throttledUntil" | "rateLimit">>;

/** No attempt comes before the end of the endpoint's throttle. Null: none holds it up. */
function whileThrottled(place: Place, row: EndpointRow, now: number): Place | null {
  const until = throttledUntil(row, now), { state, next } = place;
  if (until === null || !next || next.error !== null || state === "held" || state === "in_flight") {
    return null;
  }
  return { ...place, next: { ...next, at: Math.max(next.at ?? 0, until) }, throttledUntil: until };
}

/** Deliveries are also deferred for a slow receiver. The rate is the cause if it is low, or more wait than a second lets through. */
function whileRateLimited(place: Place, { id, max_per_second: rate }: EndpointRow, found: Found): Place {
  const job = found.deliver.get(id), { state, next } = place;
  if (!rate || !next || next.error !== null || state === "held") return place;
  const isBacklog = (found.ready.get(id) ?? 0) > Math.max(1, rate);
  // It waits in an instance's memory. The time of its row is the end of that instance's claim.
  if ((job ?? found.fanout)?.claimed) {
    return isBacklog ? { ...place, next: { ...next, at: null }, rateLimit: rate } : place;
  }
  if (!job?.deferred || rate > 1 && !isBacklog) return place;
  return { ...place, next: { ...next, at: job.at }, rateLimit: rate };
}

/** Whether a job row may answer for it whose time the state does not tell. */
const isOpen = (state: DeliveryState | null): boolean => state === null || state.attempt < state.first;

async function attemptsOf(kv: Kv, endpoint: EndpointId, state: DeliveryState | null): Promise<AttemptRow[]> {
  const ids = (state?.ids ?? []).slice(-MAX_ATTEMPTS_SHOWN);
  return (await readAttempts(kv, endpoint, ids)).filter((row) => row !== null);
}

/** Whether fan-out may have matched the event by other settings, or by another policy of the tenant. */
const changedSince = ({ row, tenantUpdatedAt = 0 }: Target, event: StoredEvent): boolean =>
  row.updated_at > event.at || isServiceEvent(event) && tenantUpdatedAt > event.at;

/** A held endpoint whose filter or policy may have changed since the event: its parked row tells what fan-out has decided. */
async function whileHeld(
  kv: Kv,
  event: StoredEvent,
  target: Target,
  verdict: Verdict,
  found: Found,
): Promise<Place | null> {
  const { row } = target;
  const mayDiffer = Boolean(row.filter) || isServiceEvent(event) && changedSince(target, event);
  if (heldBy(target) === null || !mayDiffer || !row.enabled || row.created_at > event.at) return null;
  for (const holder of holdersOf([target])) {
    const [start, end] = ["", "~"].map((rest) => within(jobKeys.parkedOf(holder), event.key + rest));
    for await (const { value } of kv.list({ start: start!, end: end! })) {
      if (value.endpoint !== row.id) continue;
      return verdict && { state: "held", next: { attempt: 1, at: null, error: null } };
    }
  }
  const isLeftOut = !found.unsure.has(row.id) && !found.dead && found.fanout === null &&
    !found.deliver.has(row.id);
  return isLeftOut && verdict === null && changedSince(target, event)
    ? { state: "not_matched", rule: "changed_since" }
    : null;
}

/** Nothing was recorded yet: was it for this endpoint at all, and who answers for it (J1)? */
function beforeFirst(
  event: StoredEvent,
  target: Target,
  verdict: Verdict,
  found: Found,
  until: number,
  now: number,
): Place {
  const { row } = target;
  const rule = mismatch(event, row);
  const job = found.deliver.get(row.id);
  if (job === undefined) {
    if (rule !== null) return { state: "not_matched", rule };
    if (verdict?.rule === "filter") return { state: "not_matched", ...verdict };
    if (row.created_at > event.at) return { state: "not_matched", rule: "created_after_event" };
    if (now > until + DAY_MS) return { state: "forgotten" };
    if (found.fanout === null && heldBy(target) === null) {
      if (found.dead) return { state: "dead_lettered" };
      if (found.unsure.has(row.id)) return { state: "unknown" };
      if (row.filter && event.body === null) return { state: "not_matched", rule: "filter" };
      // Nobody answers for it and nothing was tried: fan-out passed it by under an older version of the endpoint.
      return changedSince(target, event)
        ? { state: "not_matched", rule: "changed_since" }
        : { state: "in_flight", next: { attempt: 1, at: null, error: null } };
    }
  }
  const next = upcoming(event, target, 1, (job ?? found.fanout)?.at ?? null, until);
  if (heldBy(target) !== null && next.error === null) return { state: "held", next: { ...next, at: null } };
  if (job !== undefined) return { state: job.claimed ? "in_flight" : "queued", next };
  return { state: found.fanout!.claimed ? "in_flight" : "waiting_for_fan_out", next };
}

function afterSome(
  event: StoredEvent,
  target: Target,
  state: DeliveryState,
  last: AttemptRow | null,
  found: Found,
  until: number,
): Place {
  const replayed = state.attempt < state.first;
  if (!replayed && state.status === "succeeded") return { state: "succeeded" };
  if (!replayed && state.status === "skipped") return { state: "skipped" };
  if (!replayed && state.status === "dead") return { state: "dead" };
  if (!replayed && last !== null && last.next_attempt_at === null) return { state: "dead" }; // a test: tried once
  const job = found.deliver.get(target.row.id);
  const at = replayed ? job?.at ?? null : last?.next_attempt_at ?? null;
  const next = upcoming(event, target, replayed ? state.first : state.attempt + 1, at, until);
  if (heldBy(target) !== null && next.error === null) return { state: "held", next: { ...next, at: null } };
  if (!replayed) return { state: "retrying", next };
  return { state: job?.claimed ? "in_flight" : "queued", next };
}

/** What an attempt at `at` comes to without a request, as things stand (deliver.ts, `resultWithoutRequest`). */
function upcoming(
  event: StoredEvent,
  { row, suspended }: Target,
  attempt: number,
  at: number | null,
  until: number,
): NextAttempt {
  if (!row.enabled) return { attempt, at, error: "endpoint_disabled" };
  const gone = event.body === null || suspended && at !== null && at > until;
  return { attempt, at, error: gone ? "event_unavailable" : null };
}
