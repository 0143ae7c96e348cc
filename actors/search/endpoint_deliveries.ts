/** An endpoint's deliveries, one for each event and newest first: an event search that is narrowed to the endpoint. */
import { takesEvent } from "../../lib/events/match.ts";
import { type EventKey, ulidFloor } from "../../lib/ids.ts";
import { merged } from "../../lib/merged.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import { behind } from "../../lib/store/events/event_index.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { recoveryKeys } from "../../lib/store/rows/recoveries.ts";
import { attemptsIn } from "../delivery/attempts/attempt_store.ts";
import { idsIn } from "../delivery/history/failures/failed_attempts.ts";
import { candidateEvents } from "../delivery/history/failures/undelivered_events.ts";
import type { ListedEvent } from "../delivery/history/list_events.ts";
import { readOpenDeliveries } from "../delivery/history/open_deliveries.ts";
import { isInRange } from "../delivery/history/page.ts";
import { type Progress, ProgressReader } from "../delivery/history/progress.ts";
import type { DeliveryStatus } from "../delivery/history/status.ts";
import { recordedEvents } from "../delivery/history/recorded_events.ts";
import type { Target } from "../delivery/model/target.ts";
import type { EndpointBacklog } from "../delivery/stats/backlog.ts";
import { type Candidate, type Candidates, eventsOfScope } from "./candidates.ts";
import type { EventSearch, SearchDeps, SearchPosition, SearchRequest } from "./event_search.ts";

export interface DeliveryRequest extends Omit<SearchRequest, "scope" | "status" | "subset"> {
  target: Target;
  backlog: EndpointBacklog;
  /** Absent: any. */
  statuses?: readonly DeliveryStatus[] | undefined;
}

export interface ListedDelivery extends ListedEvent, Progress {
  /** The newest one. */
  attempt: AttemptRow | null;
}

/** In a larger backlog, pending events are found sooner among the scope's events than in the endpoint's jobs. */
const MAX_BACKLOG_READ = 1_000;
const SAMPLED_ATTEMPTS = 20, COMMON_SHARE = 0.25;

/** @throws ApiError 429 when too many scans run */
export async function findDeliveries(
  search: EventSearch,
  request: DeliveryRequest,
): Promise<{ deliveries: ListedDelivery[]; next: SearchPosition | null }> {
  const { target, statuses } = request, { id } = target.row;
  const reader = new ProgressReader(search.d, [target]), found = new Map<EventKey, Progress>();
  const { hits, next } = await search.find({
    ...request,
    scope: scopeOfEndpoint(target.row),
    subset: {
      candidates: (range) => merged(streamsOf(search.d, request, { ...range, reverse: true })),
      isSmall: statuses !== undefined && !statuses.includes("succeeded") ||
        await isCommonType(search.d, request),
      narrow: (strategy) => ({
        ...strategy,
        async prepare(rows) {
          const events = Array.from(rows, ([key, row]) => ({ key, row }));
          const [progress] = await Promise.all([reader.at(id, events), strategy.prepare?.(rows)]);
          for (const [i, one] of progress.entries()) {
            if (one !== null && (statuses?.includes(one.status) ?? true)) found.set(events[i]!.key, one);
          }
        },
        judge: (key, row, pause) => found.has(key) ? strategy.judge(key, row, pause) : undefined,
      }),
    },
  });
  const attempts = await reader.attempts(id, hits.flatMap(({ key }) => found.get(key)!.lastAttempt ?? []));
  const attemptOf = (key: EventKey): AttemptRow | null => attempts.find((one) => one?.event === key) ?? null;
  return {
    deliveries: hits.map(({ key, row }) => ({ key, row, ...found.get(key)!, attempt: attemptOf(key) })),
    next,
  };
}

/** A type that is common in the endpoint's latest attempts is found sooner in its own rows than in the scope's index of types. */
async function isCommonType({ kv }: SearchDeps, { target, type }: DeliveryRequest): Promise<boolean> {
  if (type === undefined) return false;
  let read = 0, matches = 0;
  for await (const { event_type, attempt } of attemptsIn(kv, target.row.id, { reverse: true })) {
    if (event_type === type && attempt === 1) matches++;
    if (++read === SAMPLED_ATTEMPTS) break;
  }
  return matches >= read * COMMON_SHARE;
}

function streamsOf(d: SearchDeps, request: DeliveryRequest, range: Range): Candidates[] {
  const { target, statuses } = request;
  const missed = (): Candidates => idsIn<EventKey>(d.kv, recoveryKeys.missedOf(target.row.id), range);
  if (statuses === undefined || target.row.deleted_at !== null) {
    return [recordedEvents(d.kv, target.row, range), missed(), pendingEvents(d, request, range)];
  }
  return statuses.map((status) => {
    if (status === "waiting") return pendingEvents(d, request, range);
    if (status === "succeeded" || status === "skipped") {
      return recordedEvents(d.kv, target.row, range, status);
    }
    return candidateEvents(d, [target], [status], () => [], range);
  });
}

async function* pendingEvents(
  d: SearchDeps,
  { target, backlog }: DeliveryRequest,
  range: Range,
): AsyncGenerator<Candidate> {
  if (backlog.waiting === backlog.in_backoff) return;
  if (backlog.waiting <= MAX_BACKLOG_READ) {
    const items = (await readOpenDeliveries(d, [target], false)).byEndpoint.get(target.row.id)!.values();
    const untried = [...items].filter(({ attempt, event }) => attempt === 1 && isInRange(event, range));
    return yield* untried.map(({ event }) => event).sort().reverse().map((key) => ({ key }));
  }
  const from = [range.from ?? "", ulidFloor(backlog.oldest_waiting_at ?? 0)].sort()[1];
  for await (const event of eventsOfScope(d.kv, scopeOfEndpoint(target.row), { ...range, from })) {
    // The mark is beside the event, which another stream may have.
    yield takesEvent(target.row.events, event.names!)
      ? event
      : { key: behind(event.key) as EventKey, isMark: true };
  }
}
