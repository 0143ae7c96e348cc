/**
 * Finds the undelivered events of a partner or of the platform. `undelivered_events.ts` reads the indexes of each endpoint,
 * which suits one tenant. Here the indexes name the endpoints, so an endpoint that has received everything costs nothing.
 */
import { type EndpointId, type EventKey, parseId } from "../../../../lib/ids.ts";
import { type LazyStream, merged, mergedLazily } from "../../../../lib/merged.ts";
import type { Range } from "../../../../lib/store/events/blocks.ts";
import { endpointOfKey } from "../../../../lib/store/jobs/job_queues.ts";
import { DeadLetters } from "../../../../lib/store/jobs/pending_jobs.ts";
import type { Prefix } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { failureKeys } from "../../../../lib/store/rows/failures.ts";
import { type DeliverItem, type Job, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import type { Target } from "../../model/target.ts";
import type { DeliveryStatus } from "../status.ts";
import { idsIn } from "./failed_attempts.ts";
import { type Group, skipScan } from "./skip_scan.ts";
import {
  type EventRef,
  type EventSource,
  hasIndex,
  indexesOf,
  inOrder,
  type UndeliveredDeps,
  withinScope,
} from "./undelivered_events.ts";

export interface WideScope {
  /** Null: the endpoint's deliveries do not count in this scope. */
  targetOf(endpoint: EndpointId): Promise<Target | null>;
  /** The scope's events that an endpoint may have received. Without an endpoint, all of them. */
  eventsOf(target?: Target): EventSource;
}

const ABOVE_ALL_KEYS = "~";

/** Jobs are not sorted by event, so a family of them is read whole, up to so many rows. */
export const MAX_JOB_ROWS = 5_000;
/** A disabled endpoint misses every event, so a longer read would seldom reach the next endpoint. */
const MISSED_GROUP_ROWS = 4;

/** As `candidateEvents`, newest first. */
export async function* candidatesAcrossTenants(
  d: UndeliveredDeps,
  scope: WideScope,
  statuses: readonly DeliveryStatus[],
  bounds: Range,
): AsyncGenerator<EventRef> {
  const range = { ...bounds, reverse: true }, all = scope.eventsOf();
  if (!hasIndex(statuses)) return yield* all(range);
  // Jobs are read before the indexes, so that a delivery which fails meanwhile is in at least one of them.
  const untried = statuses.includes("waiting") ? await untriedGroups(d) : [];
  const indexed = untried && await indexGroups(d.kv, statuses);
  if (untried === null || indexed === null) return yield* all(range);
  const shared = untried.filter((group) => endpointOf(group) === null);
  if (shared.some(({ isCut }) => isCut)) return yield* all(range);
  const ofJobs = untried.filter((group) => endpointOf(group) !== null).map((group): LazyStream<EventRef> => ({
    newest: group.isCut ? ABOVE_ALL_KEYS : readPart(group, range)[0]?.key,
    async open() {
      const target = await scope.targetOf(endpointOf(group)!);
      return !target ? [] : group.isCut ? scope.eventsOf(target)(range) : readPart(group, range);
    },
  }));
  const ofIndexes = indexed.map((group): LazyStream<EventRef> => ({
    newest: readPart(group, range)[0]?.key ?? (group.isCut ? restOf(group, range).to : undefined),
    async open() {
      const target = await scope.targetOf(endpointOf(group)!), name = group.prefix.join();
      const counts = target && indexesOf(target.row, statuses).some((index) => index.join() === name);
      return counts ? wholeIndex(d.kv, group, range) : [];
    },
  }));
  // An endpoint is read only when the page gets to its events, so a page does not read all that have failures.
  yield* merged([
    withinScope(new Set(shared.flatMap(({ events }) => events)), all, range),
    mergedLazily([...ofJobs, ...ofIndexes]),
  ]);
}

/** Null: the group is shared by endpoints, as a shard and the dead letters are. */
const endpointOf = ({ prefix }: Group): EndpointId | null => parseId("endpoint", endpointOfKey(prefix) ?? "");

const readPart = ({ events }: Group, range: Range): EventRef[] =>
  inOrder(events, range).map((key) => ({ key }));

/** The rest of a cut index is read only when the merge gets that far. */
async function* wholeIndex(kv: Kv, group: Group, range: Range): AsyncGenerator<EventRef> {
  yield* readPart(group, range);
  if (!group.isCut) return;
  yield* idsIn<EventKey>(kv, group.prefix, restOf(group, range));
}

const restOf = ({ events }: Group, range: Range): Range => ({
  ...range,
  to: [range.to, events.at(-1)].sort()[0],
});

async function indexGroups(kv: Kv, statuses: readonly DeliveryStatus[]): Promise<Group[] | null> {
  const scan = (prefix: Prefix<true>, depth: number, groupRows?: number): Promise<Group[] | null> =>
    skipScan(kv, { prefix, depth, groupRows, uncutRows: 0, eventsOf: ({ key }) => [key.at(-1) as EventKey] });
  const isAttempted = statuses.some((status) => status !== "waiting" && status !== "missed");
  return joined(
    await Promise.all([
      isAttempted ? scan(failureKeys.allUndelivered(), 3) : [],
      statuses.includes("missed") ? scan(recoveryKeys.allMissed(), 2, MISSED_GROUP_ROWS) : [],
    ]),
  );
}

/** The deliveries without an attempt, from all rows that may answer for one (J1). */
async function untriedGroups(d: UndeliveredDeps): Promise<Group[] | null> {
  const scan = <T>(
    prefix: Prefix<T>,
    depth: number,
    eventsOf: (value: T) => EventKey[],
  ): Promise<Group[] | null> =>
    skipScan(d.kv, { prefix, depth, uncutRows: MAX_JOB_ROWS, eventsOf: ({ value }) => eventsOf(value) });
  const groups = joined([
    await scan(orderKeys.places(), 2, ({ item }) => untriedItems([item])),
    await scan(jobKeys.jobs(), 2, untriedOfJob),
    // A job that was claimed during that scan has moved to a shard.
    ...await Promise.all(
      Array.from({ length: d.jobs.shards }, (_, shard) => scan(jobKeys.jobsOfShard(shard), 2, untriedOfJob)),
    ),
    await scan(jobKeys.parkedAll(), 2, untriedOfJob),
  ]);
  const letters = new DeadLetters(d.kv),
    events = await Array.fromAsync(letters, ({ job }) => untriedOfJob(job));
  groups?.push({ prefix: jobKeys.deadLetters(), events: events.flat(), isCut: letters.isCut });
  return groups && groups.filter(({ events, isCut }) => isCut || events.length > 0);
}

const untriedItems = (items: readonly DeliverItem[]): EventKey[] =>
  items.filter(({ attempt }) => attempt === 1).map(({ event }) => event);

const untriedOfJob = (job: Job): EventKey[] => job.kind === "fanout" ? job.events : untriedItems(job.items);

const joined = (scans: (Group[] | null)[]): Group[] | null =>
  scans.every((groups) => groups !== null) ? scans.flat() : null;
