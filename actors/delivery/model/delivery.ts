/**
 * The in-memory model of the pipeline. A claim is a leased job row, which answers for deliveries. A delivery is
 * one event on its way to one endpoint. Each attempt ends in a result, and the job row leaves the store in the
 * commit that records its results (J2).
 */
import type { EventKey } from "../../../lib/ids.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Claim } from "../../../lib/store/jobs/jobs.ts";
import type { AttemptCause } from "../../../lib/failures/attempt_causes.ts";
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { DeliverItem, Job } from "../../../lib/store/rows/jobs.ts";
import type { LineRef, LineRow } from "../../../lib/store/rows/order.ts";
import type { Kept } from "./exchange.ts";
import type { Target } from "./target.ts";

/** A claimed job row, and what is still open of it (J1, J2). */
export interface OpenClaim<J extends Job = Job> extends Claim<J> {
  /** Deliveries without a result. */
  open: Set<Delivery>;
  /** Results that are not recorded yet. */
  results: Result[];
  /** When it was taken on, Unix ms: a Fanout job gives its open attempts away after 2 s. */
  takenAt: number;
  /** Its deliveries are still being made: it is not closed before they are all there. */
  opening: boolean;
  /** Platform events it fans out, marked as done when it closes. */
  platform: EventKey[];
  /** What threw and goes on alone, each as a job of its own. */
  again: Job[];
  /** Events whose filters had no turn in time, or whose large payloads had no room. They are due again when it closes. */
  putOff: Job[];
  /** Events that a line cannot take yet. They get a job when this one closes, for two at once could both send them (Q1). */
  refused: Set<EventKey>;
  /** Events of its job that are gone or damaged, although nobody has erased them (K2). */
  missing?: EventKey[];
  /** The events that it has fanned out. They are counted when it closes. */
  routed?: Routed[];
}

/** An event without its payload, and the endpoints that it matched. */
export interface Routed extends Pick<StoredEvent, "key" | "type" | "tenant" | "partner"> {
  /** The service has created it by itself. */
  isService: boolean;
  targets: Target[];
}

/** One event on its way to one endpoint. `item` is the attempt to make now. */
export interface Delivery {
  claim: OpenClaim;
  target: Target;
  item: DeliverItem;
  /** Null when the payload is gone. */
  event: StoredEvent | null;
  /** The directory's, from before the event was read or written. After a later one the event may be erased (matching/erased_events.ts). */
  generation: number;
  /**
   * What became of it so far. Null on the hot path, where nobody else can have tried it: its record checks nothing. An attempt that lasts
   * gets a state, and with it a check.
   */
  state: StateRead | null;
  started: boolean;
  /** At an ordered endpoint. */
  line?: OpenLine;
  /** Why no request is made. `unwanted`: only its line has to see the event, or another row sends it. */
  unsent?: "unwanted" | "filter_too_costly";
}

/** A state, with the versions that whoever writes it has to check. */
export interface StateRead {
  /** Null before the first attempt. */
  row: DeliveryState | null;
  /** Version of the state row. */
  versionstamp: string | null;
  /** Version of the mark beside which a first attempt would be. It counts while no state row tells of an attempt. */
  mark: string | null;
  /** Only where `row` is derived from a first attempt: the version of that attempt's own row, or null in a block. */
  firstAttempt?: string | null;
  /** Version of the endpoint's `replays` row, read before the state. When it is there, checking it replaces checking the state row. */
  replays?: string | null;
}

export interface LineRead {
  ref: LineRef;
  /** Null: there is none. */
  row: LineRow | null;
  versionstamp: string | null;
}

/** A line with deliveries in this instance. */
export interface OpenLine extends LineRead {
  name: string;
  /** The directory's, from before the row was read. */
  generation: number;
  /** All of them until their results are recorded, and those that wait at the gate, by sequence. */
  members: Set<Delivery>;
  waiting: Delivery[];
}

/** What a lane knows about the return of a refused delivery. */
export interface Return {
  /** The receiver has no room before this time has passed. */
  afterMs: number;
  /** For how long it has refused every request. */
  refusingMs: number;
}

/** The result of an attempt that tried to send a request. */
export type RequestResult = Result & { kind: "succeeded" | "failed" };

/** How an attempt ended, before it is recorded. */
export type Result =
  | {
    kind: "succeeded";
    delivery: Delivery;
    httpStatus: number;
    durationMs: number;
    at: number;
    disables?: true;
    /** Another type may still fail, so this is no recovery yet (`incidents/`). */
    partial?: true;
    /** Only where the endpoint keeps successful responses. */
    exchange?: Kept | undefined;
  }
  | {
    kind: "failed";
    delivery: Delivery;
    error: AttemptError;
    cause?: AttemptCause;
    httpStatus: number | null;
    durationMs: number;
    at: number;
    retryAfterMs?: number;
    /** It was refused while other events wait, and may return before its scheduled time. */
    returns?: Return | undefined;
    /** The lane takes the refusal for a limit's: of a rate, proven once refused events were accepted later, or of workers. */
    limit?: "suspected" | "proven" | "workers";
    /** The lane's adaptive rate answers for this refusal, which is the event's first in a row or a repeated one. */
    refusal?: "first" | "repeated";
    /** Another request has just succeeded, which the endpoint's health may not show yet. */
    followsSuccess?: true;
    /** It was an early attempt that only asked whether the receiver is back, so it is not among the failures in a row. */
    isProbe?: true;
    gone?: true;
    undeliverable?: true;
    /** The receiver asked for its endpoint to be disabled. */
    disables?: true;
    /** It was in flight when another response throttled the endpoint. Together they count as one failure. */
    alreadyThrottled?: true;
    /** A later request succeeded while this one hung, so its timeout is not among the failures in a row. */
    overtaken?: true;
    /** The requests around it in a burst have not failed, so it is not among the failures in a row either. */
    scattered?: true;
    /** Its type keeps failing while others succeed, so it does not count against the endpoint (`incidents/`). */
    partial?: true;
    /** What was sent and what came back. Absent: nothing was sent. */
    exchange?: Kept | undefined;
    /**
     * The response's request ids, sealed. Only the recorder waits for them. If the attempt did, later successes would
     * overtake it, and scattered failures would count as one outage.
     */
    requestIds?: Promise<string | undefined> | undefined;
  }
  /** No attempt can be made any more: recorded dead, without a request. `isExpired`: it waited past its window (R1). */
  | {
    kind: "dead";
    delivery: Delivery;
    error: AttemptError;
    cause?: AttemptCause;
    at: number;
    isExpired?: true;
  }
  /** The endpoint's code returned `cancel: true`: recorded without a request, and no failure. */
  | { kind: "skipped"; delivery: Delivery; at: number }
  /** The endpoint was disabled when the event was fanned out: no attempt, and a row that says so (T1). */
  | { kind: "missed"; delivery: Delivery }
  /** The endpoint is paused or its partner suspended: parked, nothing recorded. With `code`: that version of its code has failed. */
  | { kind: "parked"; delivery: Delivery; code?: number }
  /** An earlier event of its owner has not ended: it waits in its line (Q1). */
  | { kind: "behind"; delivery: Delivery }
  /** The same attempt again at `due`: a fault of ours, or no room (D4). `early`: sooner where there is room. */
  | { kind: "later"; delivery: Delivery; due: number; early?: true }
  /** Our processing threw: it goes on alone, and to the dead letters after 13 throws. */
  | { kind: "threw"; delivery: Delivery }
  /** Done before, superseded by a replay, or its endpoint is deleted. */
  | { kind: "nothing"; delivery: Delivery };

/** A result that writes an attempt's row. */
export type Recorded = Result & { kind: "succeeded" | "failed" | "dead" | "skipped" };
export type Failed = Extract<Result, { kind: "failed" }>;

export const isRecorded = (result: Result): result is Recorded =>
  result.kind === "succeeded" || result.kind === "failed" || result.kind === "dead" ||
  result.kind === "skipped";

export function openClaim<J extends Job>(claim: Claim<J>, takenAt: number): OpenClaim<J> {
  return {
    ...claim,
    takenAt,
    open: new Set(),
    results: [],
    opening: true,
    platform: [],
    again: [],
    putOff: [],
    refused: new Set(),
  };
}

/** Whether it is to end without a request, by the mark of its job or by a stored cancellation. */
export const isCancelled = ({ claim: { job }, target, item }: Delivery): boolean =>
  job.kind === "deliver" && job.cancelled === true || (target.cancellations?.selects(item) ?? false);

/** The result of a delivery that has waited past its event's replay window (R1). */
export const expired = (delivery: Delivery, at: number): Result => ({
  kind: "dead",
  delivery,
  error: "event_unavailable",
  at,
  isExpired: true,
});
