/**
 * What becomes of an event, endpoint by endpoint: who receives it, which rule says no to the others, every attempt so far, and what comes next
 * and when. It only reads. The rules are those of fan-out (S1). The caller says which endpoints a trace may name.
 */
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { filtered, MISMATCHES } from "../../../lib/events/match.ts";
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { Directory } from "../endpoints/directory.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import type { Matcher, Verdict } from "../matching/matcher.ts";
import { withoutPolicy } from "../model/endpoint_policy.ts";
import { codeErrorOf } from "../transform/waiting_for_code.ts";
import { type Awaited, standingOf } from "../order/standing.ts";
import { ProgressReader, rulesDecide } from "./progress.ts";
import {
  type DeliveryFacts,
  type DeliveryReason,
  type DeliveryStatus,
  deliveryStatus,
  isOpen,
  isUntried,
  type Position,
} from "./status.ts";
import { type Found, lookThroughJobs } from "./trace_jobs.ts";

export interface TraceDeps extends PendingDeps {
  directory: Directory;
  matcher: Matcher;
  windowOf(event: StoredEvent): Promise<number>;
}

/** The older vocabulary, which has a status and its reason in one word. */
export const TRACE_STATES = [
  "not_matched",
  "waiting_for_fan_out",
  "queued",
  "in_flight",
  "retrying",
  "held",
  "waiting_in_order",
  "missed",
  "waiting_for_code",
  "succeeded",
  "skipped",
  "dead",
  "dead_lettered",
  "forgotten",
  "unknown",
] as const;
export type TraceState = typeof TRACE_STATES[number];

/** The state of a delivery that has ended or is held. That of any other is its position. */
const STATES: Partial<Record<DeliveryReason, TraceState>> = {
  delivered: "succeeded",
  skipped_by_code: "skipped",
  cancelled: "dead",
  event_unavailable: "dead",
  no_retry_left: "dead",
  endpoint_disabled: "missed",
  endpoint_paused: "held",
  partner_suspended: "held",
};

/** `changed_since`: it matches now, and did not when the event was fanned out. */
export const TRACE_RULES = [...MISMATCHES, "filter", "created_after_event", "changed_since"] as const;
export type TraceRule = typeof TRACE_RULES[number];

/** The attempt to come. `error`: as things stand it ends dead with this, without a request. */
export interface NextAttempt {
  attempt: number;
  /** Unix ms; null when nobody knows: it goes on with the partner's reactivation. */
  at: number | null;
  error: AttemptError | null;
}

export interface EndpointTrace {
  endpoint: EndpointRow;
  /** `none`: the event was not for this endpoint, or retention has taken its rows. */
  status: DeliveryStatus | "none";
  reason: DeliveryReason | "not_matched" | "forgotten";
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
  const reader = new ProgressReader(d, targets);
  const readFacts = (): Promise<DeliveryFacts[]> =>
    Promise.all(targets.map(async (target) => (await reader.facts(target, [event.key])).get(event.key)!));
  const [before, verdicts] = await Promise.all([readFacts(), d.matcher.verdicts(event, targets)]);
  const open = before.filter((one, i) => isOpen(one) && (one.state || !verdicts[i] || mayDiffer(one, event)));
  const found = await lookThroughJobs(event, open, d);
  const until = event.at + await d.windowOf(event), now = d.now(), scene = { event, found, until, now };
  // A delivery may have ended, and left its job row, since its state was read.
  const all = open.some(({ state }) => state === null) ? await readFacts() : before;
  return await Promise.all(all.map(async (facts, i): Promise<EndpointTrace> => {
    const { target: { row }, state } = facts, verdict = verdicts[i] ?? null;
    const attempts = await reader.attempts(row.id, state?.ids.slice(-MAX_ATTEMPTS_SHOWN) ?? []);
    const standing = await standingOf(d.kv, row, event);
    const absent = standing?.place ? null : whyAbsent(facts, verdict, scene);
    const waitsFor = !absent && isOpen(facts) ? standing?.awaits ?? null : null;
    const codeError = !absent && isOpen(facts) ? await codeErrorOf(d.kv, row, event) : null;
    const position = codeError !== null
      ? "waiting_for_code"
      : waitsFor
      ? "waiting_in_order"
      : positionOf(facts, scene);
    return {
      endpoint: withoutPolicy(row),
      rule: null,
      next: null,
      ...absent ?? explain(facts, position, scene),
      ...codeError !== null && { codeError },
      waitsFor,
      holdsUp: Boolean(standing?.place) && standing!.awaits === null,
      attempts: attempts.filter((one) => one !== null),
      replayableUntil: event.body !== null && until > now && verdict === null ? until : null,
    };
  }));
}

/** `until`: the end of the event's replay window. */
type Scene = { event: StoredEvent; found: Found; until: number; now: number };
type Explanation = Pick<EndpointTrace, "status" | "reason" | "state"> & Partial<EndpointTrace>;

const mayDiffer = ({ target }: DeliveryFacts, event: StoredEvent): boolean =>
  !rulesDecide(target, { ...event, erased: event.body === null });

/** Why the event has no delivery at this endpoint. Null: it has one, because a row answers for it (J1) or will. */
function whyAbsent(facts: DeliveryFacts, verdict: Verdict, scene: Scene): Explanation | null {
  const { row } = facts.target, { event, found, until, now } = scene;
  const hasJob = found.deliver.has(row.id) || found.parked.has(row.id) || found.dead.has(row.id);
  if (facts.state !== null || facts.missed || hasJob) return null;
  const absent = (rule: TraceRule): Explanation => (
    { status: "none", reason: "not_matched", state: "not_matched", rule: row.enabled ? rule : "disabled" }
  );
  if (verdict?.rule === "filter") return { ...absent("filter"), ...verdict };
  const rule = filtered(event, row) ?? (row.created_at > event.at ? "created_after_event" : null);
  if (rule !== null) return absent(rule);
  if (now > until + DAY_MS) return { status: "none", reason: "forgotten", state: "forgotten" };
  if (found.fanout || found.deadFanout || found.unsure.has(row.id) || !mayDiffer(facts, event)) return null;
  return absent(row.filter && event.body === null ? "filter" : "changed_since");
}

function positionOf({ target: { row: { id } }, state }: DeliveryFacts, { found }: Scene): Position {
  const job = found.deliver.get(id), isDead = found.dead.has(id) || state === null && found.deadFanout;
  if (isDead && !job && !found.parked.has(id)) return "dead_lettered";
  if (!isUntried(state)) return "backoff";
  if (job || state || found.parked.has(id)) return job?.claimed ? "in_flight" : "queued";
  if (found.fanout) return found.fanout.claimed ? "in_flight" : "waiting_for_fan_out";
  return found.unsure.has(id) ? "unknown" : "in_flight";
}

function explain(facts: DeliveryFacts, position: Position, { event, found, until, now }: Scene): Explanation {
  const { target: { row, suspended }, state: stored, last } = facts, rate = row.max_per_second;
  const own = found.deliver.get(row.id), job = own ?? (stored === null ? found.fanout : null);
  // Deliveries are also deferred for a slow receiver. The rate is the cause if it is low, or more wait than a second lets through.
  const isBacklog = (found.ready.get(row.id) ?? 0) > Math.max(1, rate ?? 0);
  const isRateLimited = Boolean(
    rate && (job?.claimed ? isBacklog : own?.deferred && (rate <= 1 || isBacklog)),
  );
  const told = deliveryStatus({ ...facts, position, isRateLimited }, now), { reason } = told;
  if (!isOpen(facts)) return { ...told, state: STATES[reason]! };
  const state = STATES[reason] === "held" ? "held" : position === "backoff" ? "retrying" : position;
  if (state === "waiting_for_code" || state === "dead_lettered" || state === "unknown") {
    return { ...told, state };
  }
  const at = (position === "backoff" ? last?.next_attempt_at : job?.at) ?? null;
  // What the attempt comes to without a request, as things stand (deliver.ts, `resultWithoutRequest`).
  const isGone = event.body === null || suspended && at !== null && at > until;
  const error = !row.enabled ? "endpoint_disabled" : isGone ? "event_unavailable" : null;
  const dueAt = (at: number | null): Explanation => ({
    ...told,
    state,
    next: { attempt: (stored?.attempt ?? 0) + 1, at, error },
  });
  // The time of a claimed row is the end of its claim.
  if (reason === "rate_limited") return { ...dueAt(job!.claimed ? null : job!.at), rateLimit: rate! };
  if (reason !== "throttled") return dueAt(state === "held" || state === "waiting_in_order" ? null : at);
  const end = throttledUntil(row, now)!;
  return { ...dueAt(Math.max(at ?? 0, end)), throttledUntil: end };
}
