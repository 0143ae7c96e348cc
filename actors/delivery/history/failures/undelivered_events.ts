/**
 * Finds the events that some endpoints have not received, without reading those that they have. A delivery with a failed
 * attempt or a replay is in the failure index, a missed one has its own row, and any other has a job (J1).
 */
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { merged } from "../../../../lib/merged.ts";
import type { Range } from "../../../../lib/store/events/blocks.ts";
import { behind } from "../../../../lib/store/events/event_index.ts";
import type { Prefix } from "../../../../lib/store/key.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { failureKeys } from "../../../../lib/store/rows/failures.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import type { Target } from "../../model/target.ts";
import { readOpenDeliveries } from "../open_deliveries.ts";
import { isInRange } from "../page.ts";
import type { ProgressDeps } from "../progress.ts";
import { type DeliveryStatus, openStatus } from "../status.ts";
import { idsIn } from "./failed_attempts.ts";

export type UndeliveredDeps = ProgressDeps;

export interface EventRef {
  key: EventKey;
}

/** Events in the order of their keys, or the reverse if the range says so. */
export type EventSource = (range: Range) => AsyncIterable<EventRef> | Iterable<EventRef>;

/** Events that are at most so far apart are looked up in one range. */
const CLUSTER_GAP_MS = SECOND_MS;

/**
 * The events that may have one of the statuses at one of the endpoints. The caller judges each by a `ProgressReader`.
 * @param all the events of the caller's scope. They are the result for a status without an index, before the index is
 * complete, and when too many jobs wait to be read by one request.
 */
export async function* candidateEvents(
  d: UndeliveredDeps,
  targets: readonly Target[],
  statuses: readonly DeliveryStatus[],
  all: EventSource,
  range: Range,
): AsyncGenerator<EventRef> {
  if (!hasIndex(statuses)) return yield* all(range);
  const streams: ReturnType<EventSource>[] = targets.flatMap(({ row }) => indexesOf(row, statuses))
    .map((index) => idsIn<EventKey>(d.kv, index, range));
  if (statuses.includes("waiting") && targets.length > 0) {
    // Jobs are read before the indexes, so that a delivery which fails meanwhile is in at least one of them.
    const { complete, byEndpoint, unrouted } = await readOpenDeliveries(d, targets);
    if (!complete) return yield* all(range);
    const untried = byEndpoint.values().flatMap((items) => items.values()).filter(({ attempt }) =>
      attempt === 1
    );
    streams.push(
      inOrder(untried.map(({ event }) => event), range).map((key) => ({ key })),
      withinScope(unrouted, all, range),
    );
  }
  yield* merged(streams, range.reverse ?? false);
}

export const hasIndex = (statuses: readonly DeliveryStatus[]): boolean =>
  !statuses.includes("succeeded") && !statuses.includes("skipped");

export function indexesOf(
  row: EndpointRow,
  statuses: readonly DeliveryStatus[],
): Prefix<unknown>[] {
  const { id } = row, indexes: Prefix<unknown>[] = [];
  if (statuses.includes(openStatus(row, true))) indexes.push(failureKeys.undeliveredIn(id, "open"));
  if (statuses.includes("failed") || statuses.includes("cancelled")) {
    indexes.push(failureKeys.undeliveredIn(id, "ended"));
  }
  if (statuses.includes("missed")) indexes.push(recoveryKeys.missedOf(id));
  return indexes;
}

export function inOrder(events: Iterable<EventKey>, range: Range): EventKey[] {
  const sorted = [...events].filter((key) => isInRange(key, range)).sort();
  return range.reverse ? sorted.reverse() : sorted;
}

/** A Fanout job may name events of several tenants. The scope's own index tells which are the caller's. */
export async function* withinScope(
  events: ReadonlySet<EventKey>,
  all: EventSource,
  range: Range,
): AsyncGenerator<EventRef> {
  const keys = inOrder(events, range);
  for (let first = 0, last = 0; last < keys.length; last++) {
    const next = keys[last + 1];
    if (next !== undefined && Math.abs(ulidTime(next) - ulidTime(keys[last]!)) <= CLUSTER_GAP_MS) continue;
    const [from, to] = [keys[first]!, keys[last]!].sort();
    for await (const event of all({ ...range, from, to: behind(to!) })) {
      if (events.has(event.key)) yield event;
    }
    first = last + 1;
  }
}
