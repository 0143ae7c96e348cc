/**
 * Where the deliveries of many events stand, in short: what lists show. `history/trace.ts` explains one event.
 *
 * A delivery with an attempt has a state, and a missed one has a row. Without either, the event waits if the
 * endpoint receives it (J1). An endpoint that has changed since the event no longer tells that, so job rows do.
 */
import type { AttemptId, EndpointId, EventKey } from "../../../lib/ids.ts";
import { filtered, isServiceEvent } from "../../../lib/events/match.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { loadEvent } from "../../../lib/store/events/event_store.ts";
import type { Key } from "../../../lib/store/key.ts";
import type { getAll, Kv } from "../../../lib/store/kv.ts";
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { readAttempts } from "../attempts/attempt_store.ts";
import { readStates } from "../attempts/delivery_state.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import type { Matcher } from "../matching/matcher.ts";
import type { StateRead } from "../model/delivery.ts";
import { heldBy, type Target } from "../model/target.ts";
import type { ListedEvent } from "./list_events.ts";
import { type OpenDeliveries, readOpenDeliveries } from "./open_deliveries.ts";
import { pooledReads } from "./pooled_reads.ts";
import {
  type DeliveryFacts,
  type DeliveryStatus,
  deliveryStatus,
  isUntried,
  needsLastAttempt,
} from "./status.ts";

/** How an attempt ended. `failed` includes the last attempt of a dead delivery. */
export type AttemptOutcome = "succeeded" | "failed" | "cancelled" | "skipped";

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
    const found = await this.facts(target, events.map(({ key }) => key));
    const isRecorded = ({ key }: ListedEvent): boolean =>
      found.get(key)!.missed || found.get(key)!.state !== null;
    const unsure = events.filter((event) =>
      !isRecorded(event) && target.row.created_at <= event.row.at && !rulesDecide(target, event.row)
    );
    let open: OpenDeliveries | null = null;
    if (unsure.length > 0) {
      open = await (this.#open ??= readOpenDeliveries(this.d, [...this.#targets.values()]));
      // A delivery may have ended, and left its job row, since its state was read.
      for (const late of await this.facts(target, unsure.map(({ key }) => key))) found.set(...late);
    }
    const all: (Progress | null)[] = [];
    for (const event of events) {
      const isForIt = isRecorded(event) || await this.#waits(target, event, open);
      all.push(isForIt ? progressOf(found.get(event.key)!, this.d.now()) : null);
    }
    return all;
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

  async #waits(target: Target, { key, row }: ListedEvent, open: OpenDeliveries | null) {
    const endpoint = target.row;
    if (endpoint.created_at > row.at) return false;
    if (open !== null && !rulesDecide(target, row)) {
      if (open.byEndpoint.get(endpoint.id)!.has(key)) return true;
      if (open.complete && !open.unrouted.has(key)) return false;
    }
    const { type, tenant, partner, identity, channels, kind, owner, item_types } = row;
    if (
      filtered(
        { type, tenant, partner, identity, channels, kind, owner, item_types, about: null },
        endpoint,
      ) !== null
    ) {
      return false;
    }
    // Only its payload says which endpoint one of the service's own events is about.
    if (!endpoint.filter && row.kind !== "platform") return true;
    const event = await loadEvent(this.d.kv, key);
    if (event === null || filtered(event, endpoint) !== null) return false;
    return !endpoint.filter || await this.d.matcher.verdict(event, endpoint) === null;
  }

  /** What is on record of each event. `read` has the versions that a commit checks. */
  async facts(
    target: Target,
    events: readonly EventKey[],
  ): Promise<Map<EventKey, DeliveryFacts & { read: StateRead }>> {
    const { kv } = this.d, { id } = target.row;
    const [states, missed] = await Promise.all([
      readStates(kv, id, events, this.#readFirsts, this.#readStateRows),
      this.#readMissed(kv, events.map((event) => recoveryKeys.missed(id, event))),
    ]);
    const lastIds = states.flatMap(({ row }) => row !== null && needsLastAttempt(row) ? row.ids.at(-1)! : []);
    const attempts = new Map((await this.attempts(id, lastIds)).map((row) => [row?.event, row]));
    return new Map(events.map((event, i) => {
      const last = attempts.get(event) ?? null, read = states[i]!;
      return [event, { target, state: read.row, missed: missed[i]!.value !== null, last, read }];
    }));
  }
}

function progressOf(facts: DeliveryFacts, now: number): Progress {
  const { target, state, last } = facts,
    { status } = deliveryStatus(facts, now),
    lastAttempt = state?.ids.at(-1);
  const due = status === "retrying" && !isUntried(state) && heldBy(target) === null && last?.next_attempt_at;
  const nextAttemptAt = due ? Math.max(due, throttledUntil(target.row, now) ?? 0) : null;
  return { status, nextAttemptAt, ...lastAttempt && { lastAttempt } };
}

/** Whether the endpoint's present rules, and its tenant's, say what fan-out has decided. A filter needs the payload for that. */
export const rulesDecide = (
  { row, tenantUpdatedAt = 0 }: Target,
  event: Pick<StoredRow, "at" | "kind" | "type" | "erased">,
): boolean =>
  row.updated_at < event.at && !(row.filter && event.erased) &&
  !(isServiceEvent(event) && tenantUpdatedAt > event.at);
