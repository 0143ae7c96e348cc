/**
 * Resend: past events go to one endpoint again. Read this file first of its folder.
 *
 *   request ─▶ Selection ─▶ select/search.ts ─▶ queue/new_runs.ts ─▶ Deliver jobs, behind the endpoint's new events
 *
 * Named events are queued within the request (`queue/queue_now.ts`), and so is a small selection that includes delivered
 * ones. Any other is stored as a recovery (`recovery/`), which searches and queues a window of events at a time.
 *
 * A delivery that a job is about to send gets no new run, and a job that is a dead letter is put back (`redrive/`). If all
 * of an endpoint's retries are wanted, they need none either: a catch-up brings them forward, on their own schedule.
 *
 * A resend also lifts the endpoint's throttle, for which its events would wait. A single named event passes it instead.
 */
import { invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import type { EndpointId, EventKey, Id } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptStatus } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { loss, storedSelector } from "../../../lib/store/rows/recoveries.ts";
import type { CatchUps } from "../catch_up/catch_ups.ts";
import { throttledUntil, withThrottleLifted } from "../endpoints/throttle.ts";
import { heldBy, type Target } from "../model/target.ts";
import { MAX_COUNTED, MAX_QUEUED_EVENTS, MAX_SCANNED } from "./limits.ts";
import { latestWrite, readProgress, readTracked, type ResendProgress, track } from "./progress.ts";
import { queueNow } from "./queue/queue_now.ts";
import { type Recoveries, targetOf } from "./recovery/recoveries.ts";
import type { StepDeps } from "./recovery/step.ts";
import { redriveSelected } from "./redrive/dead_letters.ts";
import { findAll, type Found, isQueued, isSendable, type Sendable } from "./select/search.ts";
import {
  COUNTED_AS,
  isUndelivered,
  type Selection,
  SELECTORS,
  type Standing,
  type StatusSelector,
} from "./select/selection.ts";
import { seenBy } from "./select/sendable.ts";

export interface ResenderDeps extends StepDeps {
  recoveries: Recoveries;
  /** @throws ApiError 409 with deliveries off */
  demandDeliveries(action: string): void;
  catchUps: Pick<CatchUps, "retryNow" | "resume">;
  /** The endpoint's lane sends without waiting for its pause. */
  endPause(endpoint: EndpointId): void;
  /** Makes due what waited for a throttle. */
  wake(endpoint: EndpointId): Promise<unknown>;
}

export interface ResendRequest extends Pick<Selection, "types" | "since" | "until"> {
  status: StatusSelector;
  /** Ids on the wire, or those of the producer. */
  event_ids?: string[] | undefined;
}

export type ReplayRequest =
  | { event_ids: string[] }
  | { keys: EventKey[] }
  | { since: number; until: number; status?: AttemptStatus | undefined };

export interface Resent {
  count: number;
  by_status: Record<typeof COUNTED_AS[Standing], number>;
  /** False: the counts are lower bounds. */
  exact: boolean;
  /** The events wait until the endpoint is resumed, or its partner is reactivated. */
  held: boolean;
  recovery_id: Id<"recovery"> | null;
  /** Of a tracked resend. */
  resend_id?: Id<"resend">;
}

interface Counted {
  selection: Selection;
  /** Those that can be sent, oldest first. */
  events: Sendable[];
  exact: boolean;
  /** The standings of which some deliveries may need to be sent, or ended. */
  unserved: Set<Standing>;
}

/** Undelivered events are counted in the order of a delivery's way, so that one which moves on meanwhile is found. */
const STAGES: Standing[][] = [["pending"], ["failing"], ["missed", "dead"]];

export class Resender {
  constructor(readonly d: ResenderDeps) {}

  /** Counts what `resend` would send, also for a disabled endpoint. Changes nothing. @throws ApiError 404 */
  async preview(endpoint: EndpointId, request: ResendRequest, limit: number = MAX_COUNTED): Promise<Resent> {
    const target = await targetOf(endpoint, this.d);
    return resultOf(target, await this.#count(target, request, limit), null);
  }

  /**
   * @param audit joins the first commit
   * @param limit bounds the count, not what is sent
   * @throws ApiError 404; 409 for a disabled endpoint, or with deliveries off; 400 if the ids name too many events
   */
  async resend(
    endpoint: EndpointId,
    request: ResendRequest,
    audit: readonly Write[] = [],
    limit: number = MAX_COUNTED,
    isTracked = false,
  ): Promise<Resent> {
    this.d.demandDeliveries("resend");
    const { d } = this, target = await targetOf(endpoint, d), extra = [...audit];
    if (!target.row.enabled) {
      throw invalidState("Cannot resend: the endpoint is disabled.", "Enable it first.");
    }
    const counted = await this.#count(target, request, limit), { selection } = counted;
    const isSingle = request.event_ids?.length === 1 && counted.events.length <= 1;
    const isFiltered =
      (selection.keys ?? selection.types ?? selection.since ?? selection.until) !== undefined;
    const isOfUndelivered = isUndelivered(selection.standings);
    let recovery: Id<"recovery"> | null = null;
    if (selection.keys || !isOfUndelivered && isFew(counted)) {
      demandFew(counted);
      await queueNow(target, counted.events, { isSingle, onlyIdle: true, extra: extra.splice(0) }, d);
    } else {
      const byCatchUp = isOfUndelivered && !isFiltered && heldBy(target) === null;
      const standings = selection.standings.filter((one) =>
        one !== "pending" && !(byCatchUp && one === "failing")
      );
      // The recovery comes first: at an ordered endpoint it keeps the retries behind older events (Q1).
      if (standings.some((one) => counted.unserved.has(one))) {
        recovery = await this.#recover(endpoint, request, standings, counted, extra.splice(0));
      }
      await redriveSelected(endpoint, selection, d);
      if (byCatchUp && counted.unserved.has("failing")) await d.catchUps.retryNow(endpoint, extra.splice(0));
    }

    const events = counted.events.map(({ key, state }) => ({ key, first: (state.row?.attempt ?? 0) + 1 }));
    const list = { endpoint, events, created_at: d.now(), ...recovery && { recovery } };
    // The progress of a single event is its new attempt.
    const isBulk = !isSingle && (events.length > 0 || !counted.exact);
    if (isBulk) extra.push(latestWrite(list, counted.exact));
    if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
    if (isBulk || !isFiltered) await this.#liftThrottle(target);
    const result = resultOf(target, counted, recovery);
    return isTracked ? { ...result, resend_id: await track(list, d) } : result;
  }

  /**
   * Unlike a resend, a replay also queues what a job is about to send, takes a disabled endpoint, and lifts no throttle.
   * @throws ApiError 404; 409 with deliveries off; 400 for too many events
   */
  async replay(
    endpoint: EndpointId,
    request: ReplayRequest,
    extra: Write[] = [],
  ): Promise<{ queued: number }> {
    this.d.demandDeliveries("replay");
    const { target, events } = await this.previewReplay(endpoint, request);
    const named = "keys" in request ? request.keys : "event_ids" in request ? request.event_ids : [];
    await queueNow(target, events, { isSingle: named.length === 1, onlyIdle: false, extra }, this.d);
    return { queued: events.length };
  }

  /** What `replay` would queue. Changes nothing. @throws ApiError 404; 400 for too many events */
  async previewReplay(
    endpoint: EndpointId,
    request: ReplayRequest,
  ): Promise<{ target: Target; events: Sendable[] }> {
    const target = await targetOf(endpoint, this.d);
    const keys = "event_ids" in request ? await this.#keysOf(target, request.event_ids) : undefined;
    const attempts = "status" in request ? request.status : undefined;
    const selection = { standings: SELECTORS.all, keys, attempts, ...request };
    const { found, exact } = await findAll(target, selection, MAX_SCANNED, this.d),
      events = found.filter(isSendable);
    demandFew({ events, exact });
    return { target, events };
  }

  /** @throws ApiError 404 */
  tracked(endpoint: EndpointId, id: Id<"resend">): Promise<ResendProgress> {
    return readTracked(this.d.kv, endpoint, id);
  }

  /** The endpoint's unfinished resends, and the latest one if it is recent. */
  async progress(endpoint: EndpointId): Promise<ResendProgress[]> {
    return await readProgress(endpoint, await this.d.recoveries.of(endpoint), this.d);
  }

  #keysOf(target: Target, ids: string[]): Promise<EventKey[]> {
    return keysOfIds(this.d.kv, ids, scopeOfEndpoint(target.row), seenBy(target));
  }

  async #count(
    target: Target,
    { status, event_ids, ...filter }: ResendRequest,
    limit: number,
  ): Promise<Counted> {
    const keys = event_ids && await this.#keysOf(target, event_ids);
    const standings: Standing[] = [...SELECTORS[status]];
    if (keys && standings.includes("dead")) standings.push("abandoned");
    const selection = { ...filter, standings, keys }, most = keys ? Infinity : limit;
    const found = new Map<EventKey, Found>(), unserved = new Set<Standing>();
    let exact = true;
    for (const stage of status === "undelivered" && !keys ? STAGES : [standings]) {
      const part = await findAll(target, { ...selection, standings: stage }, most, this.d);
      for (const one of part.found) {
        found.set(one.key, one);
        // A missed event needs an end, even if it cannot be sent any more (J1).
        if (isSendable(one) ? !isQueued(one) : one.standing === "missed") unserved.add(one.standing);
      }
      if (!part.exact) stage.forEach((standing) => unserved.add(standing));
      exact &&= part.exact;
    }
    const events = [...found.values()].filter(isSendable).sort((a, b) => a.key < b.key ? -1 : 1);
    return { selection, events, exact, unserved };
  }

  /** The new recovery replaces unfinished ones of the same selection, so that repeated requests do not pile up. */
  async #recover(
    endpoint: EndpointId,
    { status, types, since, until }: ResendRequest,
    standings: readonly Standing[],
    { events, exact }: Counted,
    extra: Write[],
  ): Promise<Id<"recovery">> {
    const what = loss.options.filter((one) => standings.includes(one));
    const count = events.filter((one) => standings.includes(one.standing) && !isQueued(one)).length;
    const { data: storedStatus } = storedSelector.safeParse(status);
    const stored = storedStatus && { status: storedStatus, count, exact };
    const request = { what, stored, types, since, until, resend: true } as const;
    const row = await this.d.recoveries.start(endpoint, request, extra, exact ? count : undefined);
    await this.d.recoveries.cancelReplacedBy(row);
    return row.id;
  }

  async #liftThrottle({ row }: Target): Promise<void> {
    const { d } = this;
    d.endPause(row.id);
    if (throttledUntil(row, d.now()) === null) return;
    await change(d.committer, row.id, async () => {
      const { key, value, versionstamp } = await d.kv.get(endpointKeys.endpoint(row.id));
      if (value === null) throw notFound("webhook");
      const writes = [
        setRow(key, withThrottleLifted(value)),
        setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
      ];
      return { unit: { checks: [{ key, versionstamp }], writes }, result: null };
    });
    d.directory.invalidate();
    await d.wake(row.id);
    d.catchUps.resume(row.id);
  }
}

/** Whether the events can be queued within a request. */
const isFew = ({ events, exact }: Pick<Counted, "events" | "exact">): boolean =>
  exact && events.length <= MAX_QUEUED_EVENTS;

function demandFew(counted: Pick<Counted, "events" | "exact">): void {
  if (isFew(counted)) return;
  throw invalidRequest(
    [{ path: "until", message: `the window holds more than ${MAX_QUEUED_EVENTS} events` }],
    "Ask for a narrower window, or name the events.",
  );
}

function resultOf(target: Target, { events, exact }: Counted, recovery_id: Resent["recovery_id"]): Resent {
  const by_status = { pending: 0, retrying: 0, failed: 0, delivered: 0, other: 0 };
  for (const { standing } of events) by_status[COUNTED_AS[standing]]++;
  return { count: events.length, by_status, exact, held: heldBy(target) !== null, recovery_id };
}
