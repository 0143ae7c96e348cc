/**
 * Where the deliveries of many events stand, in short: what lists show. `history/trace.ts` explains one event.
 *
 * A delivery with an attempt has a state, and a missed one has a row. Without either, the event waits if the
 * endpoint receives it (J1). An endpoint that has changed since the event no longer tells that, so job rows do.
 */
import type { AttemptId, EndpointId, EventKey } from "../../../lib/ids.ts";
import { filtered } from "../../../lib/events/match.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { loadEvent } from "../../../lib/store/events/event_store.ts";
import type { Key } from "../../../lib/store/key.ts";
import type { getAll, Kv } from "../../../lib/store/kv.ts";
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { AttemptRow, DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { readAttempts } from "../attempts/attempt_store.ts";
import { readStates } from "../attempts/delivery_state.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import type { Matcher } from "../matching/matcher.ts";
import { heldBy, type Target } from "../model/target.ts";
import type { ListedEvent } from "./list_events.ts";
import { type OpenDeliveries, readOpenDeliveries } from "./open_deliveries.ts";
import { pooledReads } from "./pooled_reads.ts";

/** How an attempt ended. `failed` includes the last attempt of a dead delivery. */
export type AttemptOutcome = "succeeded" | "failed" | "cancelled" | "skipped";

/**
 * By the latest run of the delivery. `waiting`: it has no attempt yet, whatever holds it up. `retrying`: it has one,
 * and a retry or a replay is to come. `failed`: none is to come.
 */
export type DeliveryStatus = AttemptOutcome | "waiting" | "retrying" | "missed";

export interface Progress {
  status: DeliveryStatus;
  /** Unix ms. Null: no attempt is to come, or its time is not known. */
  nextAttemptAt: number | null;
  /** Absent: it has no attempt. */
  lastAttempt?: AttemptId;
}

export interface ProgressDeps extends PendingDeps {
  matcher: Pick<Matcher, "verdict">;
}

export const outcomeOf = ({ status, error }: Pick<AttemptRow, "status" | "error">): AttemptOutcome =>
  error === "cancelled" ? "cancelled" : status === "dead" ? "failed" : status;

const untimed = (status: DeliveryStatus): Progress => ({ status, nextAttemptAt: null });

/** Serves one request, which reads job rows once at most. Calls for several endpoints at once share their reads. */
export class ProgressReader {
  #open: Promise<OpenDeliveries> | null = null;
  readonly #targets: ReadonlyMap<EndpointId, Target>;
  readonly #readStateRows = pooledReads("sparse");
  readonly #readMissed = pooledReads("sparse");
  readonly #readAttemptRows = pooledReads("dense");
  /** The attempts that it has read on the way. */
  readonly #attempts = new Map<string, AttemptRow>();

  constructor(readonly d: ProgressDeps, targets: readonly Target[]) {
    this.#targets = new Map(targets.map((target) => [target.row.id, target]));
  }

  /** One for each event. Null: it was not for this endpoint. */
  async at(endpoint: EndpointId, events: readonly ListedEvent[]): Promise<(Progress | null)[]> {
    const target = this.#targets.get(endpoint);
    if (target === undefined) return events.map(() => null);
    const found = await this.#recorded(target, events.map(({ key }) => key));
    const unknown = events.filter(({ key, row }) => !found.has(key) && target.row.created_at <= row.at);
    const unsure = unknown.filter(({ row }) => !rulesDecide(target.row, row));
    let open: OpenDeliveries | null = null;
    if (unsure.length > 0) {
      open = await (this.#open ??= readOpenDeliveries(this.d, [...this.#targets.values()]));
      // A delivery may have ended, and left its job row, since its state was read.
      for (const late of await this.#recorded(target, unsure.map(({ key }) => key))) found.set(...late);
    }
    for (const event of unknown) {
      if (found.has(event.key)) continue;
      if (await this.#waits(target.row, event, open)) found.set(event.key, untimed("waiting"));
    }
    return events.map(({ key }) => found.get(key) ?? null);
  }

  /** As `readAttempts`, without reading again what `at` has read. */
  async attempts(endpoint: EndpointId, ids: readonly AttemptId[]): Promise<(AttemptRow | null)[]> {
    const known = (id: AttemptId) => this.#attempts.get(`${endpoint} ${id}`);
    const unread = ids.filter((id) => known(id) === undefined);
    for (const row of await readAttempts(this.d.kv, endpoint, unread, this.#readAttemptRows)) {
      if (row !== null) this.#attempts.set(`${endpoint} ${row.id}`, row);
    }
    return ids.map((id) => known(id) ?? null);
  }

  /** A first attempt with a row of its own is its delivery's state, so it is kept. */
  readonly #readFirsts: typeof getAll = async <T>(kv: Kv, wanted: readonly Key<T>[]) => {
    const rows = await this.#readAttemptRows(kv, wanted);
    for (const { key: [, endpoint, id], value } of rows) {
      if (typeof value !== "object" || value === null) continue;
      this.#attempts.set(`${endpoint as string} ${id as string}`, value as unknown as AttemptRow);
    }
    return rows;
  };

  async #waits(endpoint: EndpointRow, { key, row }: ListedEvent, open: OpenDeliveries | null) {
    if (open !== null && !rulesDecide(endpoint, row)) {
      if (open.byEndpoint.get(endpoint.id)!.has(key)) return true;
      if (open.complete && !open.unrouted.has(key)) return false;
    }
    const { type, tenant, partner, identity, channels, kind } = row;
    if (filtered({ type, tenant, partner, identity, channels, kind, about: null }, endpoint) !== null) {
      return false;
    }
    // Only its payload says which endpoint one of the service's own events is about.
    if (!endpoint.filter && row.kind !== "platform") return true;
    const event = await loadEvent(this.d.kv, key);
    if (event === null || filtered(event, endpoint) !== null) return false;
    return !endpoint.filter || await this.d.matcher.verdict(event, endpoint) === null;
  }

  /** Those of the events that have a state or were missed. */
  async #recorded(target: Target, events: readonly EventKey[]): Promise<Map<EventKey, Progress>> {
    const { kv } = this.d, { id } = target.row;
    const [states, missed] = await Promise.all([
      readStates(kv, id, events, this.#readFirsts, this.#readStateRows),
      this.#readMissed(kv, events.map((event) => recoveryKeys.missed(id, event))),
    ]);
    const lastIds = states.flatMap(({ row }) => row !== null && needsLastAttempt(row) ? row.ids.at(-1)! : []);
    const attempts = new Map((await this.attempts(id, lastIds)).map((row) => [row?.event, row]));
    const found = new Map<EventKey, Progress>();
    for (const [i, event] of events.entries()) {
      const state = states[i]!.row;
      if (missed[i]!.value !== null) found.set(event, untimed("missed"));
      else if (state !== null) found.set(event, this.#ofState(target, state, attempts.get(event) ?? null));
      if (state !== null && state.ids.length > 0) found.get(event)!.lastAttempt = state.ids.at(-1)!;
    }
    return found;
  }

  #ofState(target: Target, state: DeliveryState, last: AttemptRow | null): Progress {
    if (state.status === null) return untimed("waiting");
    // What comes due at a disabled endpoint ends without a request.
    const { enabled } = target.row;
    if (state.attempt < state.first) return untimed(enabled ? "retrying" : "failed");
    const due = last?.next_attempt_at ?? null;
    if (due === null) return untimed(outcomeOf(last ?? { status: state.status, error: null }));
    if (!enabled) return untimed("failed");
    if (heldBy(target) !== null) return untimed("retrying");
    return {
      status: "retrying",
      nextAttemptAt: Math.max(due, throttledUntil(target.row, this.d.now()) ?? 0),
    };
  }
}

/** Only the attempt's row has the time of the retry, and tells a cancelled delivery from a dead one. */
const needsLastAttempt = ({ status, final }: DeliveryState): boolean =>
  status === "failed" || status === "dead" && final === true;

/** Whether the endpoint's present rules say what fan-out has decided. A filter needs the payload for that. */
const rulesDecide = (endpoint: EndpointRow, event: StoredRow): boolean =>
  endpoint.updated_at < event.at && !(endpoint.filter && event.erased);
