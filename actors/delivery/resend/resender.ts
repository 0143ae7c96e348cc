/**
 * Resend: one operation that picks a mechanism for each selected event. No event gets two of them.
 *
 *   pending, or its retry is due    none: its job sends it. A job that is a dead letter is put back
 *   retrying                        "retry now". A recovery if there is a filter, or the endpoint is paused
 *   failed                          a recovery
 *   named, or delivered ones too    a replay. A recovery if they are too many for one
 *
 * It also lifts the endpoint's throttle, for which all of these would wait. A single named event passes it instead,
 * and goes ahead of the endpoint's backlog.
 */
import { invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import type { EndpointId, Id } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { Loss } from "../../../lib/store/rows/recoveries.ts";
import type { CatchUps } from "../catch_up/catch_ups.ts";
import { throttledUntil, withThrottleLifted } from "../endpoints/throttle.ts";
import { heldBy, type Target } from "../model/target.ts";
import type { RecoverySelection } from "./recovery/new_recovery.ts";
import type { Recoveries } from "./recovery/recoveries.ts";
import { MAX_REPLAY_EVENTS, prioritize, queueRuns, type ReplayDeps } from "./replay/replay.ts";
import { deadLetteredEvents, redriveSelected } from "./redrive/dead_letters.ts";
import type { Search } from "./candidates.ts";
import { findStored, type StoredFind, withoutQueued } from "./find_stored.ts";
import { findFailed, findPending, findRetrying } from "./find_undelivered.ts";
import { progressWrites, readProgress, type ResendProgress } from "./progress.ts";
import { type CountedStatus, type Found, isUndelivered, LOSSES, type ResendSelection } from "./selection.ts";
import { readTracked, trackResend } from "./tracking.ts";

export interface ResenderDeps extends ReplayDeps {
  recoveries: Recoveries;
  catchUps: Pick<CatchUps, "retryNow" | "resume">;
  /** The endpoint's lane sends without waiting for its pause. */
  endPause(endpoint: EndpointId): void;
  /** Makes due what waited for a throttle. */
  wake(endpoint: EndpointId): Promise<unknown>;
}

export interface Resent {
  count: number;
  by_status: Record<CountedStatus, number>;
  /** False: the counts are lower bounds. */
  exact: boolean;
  /** The events wait until the endpoint is resumed, or its partner is reactivated. */
  held: boolean;
  recovery_id: Id<"recovery"> | null;
  /** Of a tracked resend. */
  resend_id?: Id<"resend">;
}

interface Plan extends Found {
  replay?: StoredFind[];
  recover?: Pick<RecoverySelection, "what" | "stored">;
  retryNow?: boolean;
}

/** The deliveries of each status that a count examines at most. */
export const MAX_COUNTED = 10_000;
const NONE = { events: [], exact: true, hasMissed: false };

export class Resender {
  constructor(readonly d: ResenderDeps) {}

  /** Counts what `resend` would send, also for a disabled endpoint. Changes nothing. @throws ApiError 404 */
  async preview(
    endpoint: EndpointId,
    selection: ResendSelection,
    limit: number = MAX_COUNTED,
  ): Promise<Resent> {
    const target = await this.#target(endpoint);
    return resultOf(target, await this.#plan({ target, selection, limit }), null);
  }

  /**
   * @param audit joins the first commit
   * @param limit bounds the count, not what is sent
   * @throws ApiError 404; 409 for a disabled endpoint; 400 if a replay would be too large
   */
  async resend(
    endpoint: EndpointId,
    selection: ResendSelection,
    audit: readonly Write[] = [],
    limit: number = MAX_COUNTED,
    isTracked = false,
  ): Promise<Resent> {
    const { d } = this, target = await this.#target(endpoint), extra = [...audit];
    if (!target.row.enabled) {
      throw invalidState("Cannot resend: the endpoint is disabled.", "Enable it first.");
    }
    const plan = await this.#plan({ target, selection, limit });
    const isSingle = selection.event_ids?.length === 1 && plan.events.length <= 1;
    if (plan.replay) {
      const events = isSingle ? await prioritize(target, plan.replay, d) : plan.replay;
      await this.#replay(target, events, plan.exact, extra.splice(0));
    }
    // The recovery comes first: at an ordered endpoint it keeps the retries behind older events (Q1).
    const recovery = plan.recover
      ? await this.#recover(endpoint, selection, plan.recover, extra.splice(0))
      : null;
    if (!plan.replay) await redriveSelected(endpoint, selection, d);
    if (plan.retryNow) await d.catchUps.retryNow(endpoint, extra.splice(0));
    // The progress of a single event is its new attempt.
    if (selection.event_ids?.length !== 1) extra.push(...progressWrites(endpoint, plan, recovery, d.now()));
    if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
    if (!isSingle && mayHaveEvents(plan) || !plan.replay && !isFiltered(selection)) {
      d.endPause(endpoint);
      await this.#liftThrottle(target);
    }
    const result = resultOf(target, plan, recovery);
    return isTracked ? { ...result, resend_id: await trackResend(d, endpoint, plan, recovery) } : result;
  }

  /** @throws ApiError 404 */
  tracked(endpoint: EndpointId, id: Id<"resend">): Promise<ResendProgress> {
    return readTracked(this.d.kv, endpoint, id);
  }

  /** The endpoint's unfinished resends, and the latest one if it is recent. */
  progress(endpoint: EndpointId): Promise<ResendProgress[]> {
    return readProgress(endpoint, this.d);
  }

  async #plan(search: Search): Promise<Plan> {
    const { d } = this, { target, selection } = search, { status, event_ids } = selection;
    if (event_ids !== undefined || !isUndelivered(status)) {
      const { events, exact } = await findStored(search, d), count = events.length;
      const isLarge = event_ids === undefined && (!exact || count > MAX_REPLAY_EVENTS);
      if (!isLarge || isUndelivered(status)) return { events, exact, replay: events };
      const what = status === "all" ? LOSSES.undelivered : [];
      return { events, exact, recover: { what, stored: { status, count, exact } } };
    }
    const what: readonly Loss[] = LOSSES[status], ended = what.filter((loss) => loss !== "failing");
    const isEarly = !isFiltered(selection) && heldBy(target) === null;
    // The searches follow a delivery's way, so that one which moves on meanwhile is found at least once.
    const pending = status === "undelivered" ? await findPending(search, d) : NONE;
    const retrying = what.includes("failing") ? await findRetrying(search, isEarly, d) : NONE;
    const failed = ended.length > 0 ? await findFailed(search, ended, d) : NONE;
    const parts: Found[] = [pending, retrying, failed];
    const recovers = mayHaveEvents(failed) || failed.hasMissed || !isEarly && mayHaveEvents(retrying);
    return {
      events: [...new Map(parts.flatMap(({ events }) => events).map((one) => [one.key, one])).values()],
      exact: parts.every(({ exact }) => exact),
      retryNow: isEarly && mayHaveEvents(retrying),
      ...recovers && { recover: { what: isEarly ? ended : what } },
    };
  }

  /** Leaves out what a job is about to send, so that a second request queues nothing twice. */
  async #replay(target: Target, events: StoredFind[], exact: boolean, extra: Write[]): Promise<void> {
    if (!exact || events.length > MAX_REPLAY_EVENTS) {
      throw invalidRequest(
        [{ path: "since", message: `covers more than ${MAX_REPLAY_EVENTS} events` }],
        "Choose a shorter time range, or only undelivered events.",
      );
    }
    const { d } = this, { id } = target.row, idle = new Set(await withoutQueued(id, events, d));
    const stuck = idle.size < events.length ? await deadLetteredEvents(id, d) : null;
    const wanted = events.filter((one) => idle.has(one) || stuck?.has(one.key));
    await queueRuns(target, wanted, d, extra, { unlessChanged: true });
  }

  /** The new recovery replaces unfinished ones of the same selection, so that repeated requests do not pile up. */
  async #recover(
    endpoint: EndpointId,
    { types, since, until }: ResendSelection,
    which: NonNullable<Plan["recover"]>,
    extra: Write[],
  ): Promise<Id<"recovery">> {
    const row = await this.d.recoveries.start(
      endpoint,
      { ...which, types, since, until, resend: true },
      extra,
    );
    await this.d.recoveries.cancelReplacedBy(row);
    return row.id;
  }

  async #liftThrottle({ row }: Target): Promise<void> {
    const { d } = this;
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

  async #target(endpoint: EndpointId): Promise<Target> {
    await this.d.directory.refresh();
    const target = await this.d.directory.endpoint(endpoint);
    if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
    return target;
  }
}

const isFiltered = ({ types, since, until }: ResendSelection): boolean =>
  (types ?? since ?? until) !== undefined;

const mayHaveEvents = ({ events, exact }: Found): boolean => events.length > 0 || !exact;

function resultOf(target: Target, { events, exact }: Found, recovery_id: Resent["recovery_id"]): Resent {
  const by_status = { pending: 0, retrying: 0, failed: 0, delivered: 0, other: 0 };
  for (const { status } of events) by_status[status]++;
  return { count: events.length, by_status, exact, held: heldBy(target) !== null, recovery_id };
}
