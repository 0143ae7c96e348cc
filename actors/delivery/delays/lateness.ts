/** Decides from a count whether an endpoint's events wait too long, and why (T2). Pure. */
import { invariant } from "../../../lib/errors.ts";
import type { OwnFaults } from "../../../lib/http/own_faults.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DelayCause } from "../../../lib/store/rows/delays.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { throttleOf } from "../endpoints/throttle.ts";
import type { Bottleneck } from "../scheduling/bottleneck.ts";
import type { Lanes } from "../scheduling/lanes.ts";
import { type Backlog, type EndpointBacklog, NOTHING } from "../stats/backlog.ts";
import { OLDEST_KEPT, type WaitGroup, type WaitKind, type Waits } from "../stats/waits.ts";

export const LATE_AFTER_MS = 5 * MINUTE_MS;
/** Fewer failing events may be bad events, and fewer blocked ones get the longer time. */
const MANY_EVENTS = 10;
invariant(MANY_EVENTS <= OLDEST_KEPT, "a count has the times that the rules ask for");

/** So many events have waited for so long. */
type Threshold = [events: number, ms: number];
/** A delay begins at one of the first thresholds, and lasts while the second holds (hysteresis). */
const RULES: Readonly<Record<WaitKind, { begins: Threshold[]; lasts: Threshold }>> = {
  dead_lettered: { begins: [[1, LATE_AFTER_MS]], lasts: [1, MINUTE_MS] },
  blocked: { begins: [[1, LATE_AFTER_MS], [MANY_EVENTS, MINUTE_MS]], lasts: [1, MINUTE_MS] },
  queued: { begins: [[1, LATE_AFTER_MS]], lasts: [1, MINUTE_MS] },
  background: { begins: [[1, LATE_AFTER_MS]], lasts: [1, LATE_AFTER_MS] },
  retrying: { begins: [[MANY_EVENTS, LATE_AFTER_MS]], lasts: [MANY_EVENTS / 2, LATE_AFTER_MS] },
};
/** No attempt lasts this long, so an endpoint with due events and no result for this time gets no requests. */
const SILENT_MS = 2 * MINUTE_MS;

export interface WaitFacts {
  /** Under its tenant's policy. */
  row: EndpointRow;
  health: HealthRow | null;
  backlog: EndpointBacklog;
  waits: Waits;
  /** These two are what this instance has seen. */
  bottleneck: Bottleneck | null;
  hasOwnFault: boolean;
  /** When the backlog was counted, Unix ms. */
  at: number;
}

/** What this instance has seen of its endpoints. */
export interface Observations {
  lanes: Pick<Lanes, "bottleneck">;
  ownFaults: Pick<OwnFaults, "of">;
}

export function waitFactsOf(
  seen: Observations,
  counted: Backlog,
  row: EndpointRow,
  health: HealthRow | null,
): WaitFacts {
  const backlog = counted.endpoints.get(row.id) ?? NOTHING;
  return {
    ...{ row, health, backlog, at: counted.at },
    waits: counted.waits?.get(row.id) ?? {},
    bottleneck: backlog.due > 0 ? seen.lanes.bottleneck(row.id) : null,
    hasOwnFault: seen.ownFaults.of([row.id]).length > 0,
  };
}

/** The events that are late. */
export interface Lateness extends WaitGroup {
  kind: WaitKind;
  cause: Exclude<DelayCause, "outage">;
}

/** The kinds that have reached a threshold. The count alone tells this, so most endpoints need no read. */
export const lateKinds = (waits: Waits, isDelayed: boolean, at: number): WaitKind[] =>
  (Object.keys(RULES) as WaitKind[]).filter((kind) =>
    (isDelayed ? [RULES[kind].lasts] : RULES[kind].begins)
      .some(([events, ms]) => at - (waits[kind]?.oldest[events - 1] ?? at) >= ms)
  );

/** Whether the receiver has accepted an event lately. A low rate limit lets successes be far apart. */
export const advances = ({ row, health, at }: WaitFacts): boolean =>
  at - (health?.last_success_at ?? 0) <
    Math.max(LATE_AFTER_MS, 2 * SECOND_MS / (row.max_per_second ?? Infinity));

/** Whether a job has been due for a minute without a claim. */
export const isBehindSchedule = ({ waits, at }: WaitFacts): boolean =>
  (waits.firstDue ?? at) < at - MINUTE_MS;

/** Null: no event is late. */
export function findLateness(facts: WaitFacts): Lateness | null {
  const { row, waits, at } = facts, kinds = lateKinds(waits, row.delayed !== undefined, at);
  // In a long ordered backlog, some owner's event has always just failed for the first time.
  const isPassing = (waits.blocked?.item.attempt ?? 0) - (waits.blocked?.item.first ?? 0) === 1 &&
    kinds.includes("queued");
  const kind = kinds.find((kind) =>
    kind === "background" ? !advances(facts) : kind !== "blocked" || !isPassing
  );
  return kind === undefined ? null : { ...waits[kind]!, kind, cause: causeOf(kind, facts) };
}

function causeOf(kind: WaitKind, facts: WaitFacts): Lateness["cause"] {
  const { row, health, backlog, waits, bottleneck, at } = facts;
  if (kind === "dead_lettered" || facts.hasOwnFault) return "service";
  // A backlog between two short throttles has the same cause.
  if ((throttleOf(row)?.until ?? 0) > at - MINUTE_MS) return "throttled";
  if (kind === "blocked") return "blocked";
  if (kind === "retrying" && backlog.in_backoff >= backlog.due) return "retrying";
  const gapMs = SECOND_MS / (row.max_per_second ?? Infinity);
  const heardAt = Math.max(health?.last_success_at ?? 0, health?.last_failure_at ?? 0);
  // Retries may wait for their host's rate, which only the instance that sends to the host knows.
  const isOverdue = kind !== "retrying" && (backlog.due === 0 || isBehindSchedule(facts));
  const isNeglected = bottleneck === null && isOverdue && at - heardAt > SILENT_MS + gapMs;
  if (bottleneck?.ours || isNeglected) return "service";
  if (bottleneck?.code === "max_per_second" || waits[kind]!.events * gapMs > MINUTE_MS) return "rate_limited";
  // Another instance may have the endpoint's lane, and has then seen more than this one.
  const before = row.delayed?.cause;
  return bottleneck === null && !row.ordering && (before === "service" || before === "rate_limited")
    ? before
    : "slow";
}
