/** Counts the deliveries that a cancellation selects, wherever they are: in lines, in Deliver jobs, or still in a Fanout job. */
import { type EndpointId, type EventKey, ulidTime } from "../../../lib/ids.ts";
import { loadEvents } from "../../../lib/store/events/event_store.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import { fanoutJobsSince, type PendingDeps, pendingJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import { getAll, type Kv, type KvEntry } from "../../../lib/store/kv.ts";
import { deadAfterOf, type DeliverItem, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { isSuperseded, readStates } from "../attempts/delivery_state.ts";
import type { Matcher } from "../matching/matcher.ts";
import { type CancelChoice, type Candidate, isInRange } from "../model/cancellations.ts";
import type { Delivery } from "../model/delivery.ts";
import type { Target } from "../model/target.ts";
import { placesIn } from "../order/changes.ts";

export interface CountDeps extends PendingDeps {
  matcher: Pick<Matcher, "verdict">;
  deliveries: boolean;
  flow: { unstarted(endpoint: EndpointId): Delivery[] };
}

export interface Cancelled {
  /** Deliveries that are not sent. */
  count: number;
  /** The other ones that are selected. Their request may have started and then goes on, but no further one does. */
  under_way: number;
  /** Present if a read ended at its limit, so that there may be more. */
  exact?: false;
}

export type Fits = (delivery: Candidate & Pick<DeliverItem, "first">) => boolean;

/** A delivery of a claimed job or of a Fanout job. The job keeps it also after its result is recorded. */
interface Held {
  item: Pick<DeliverItem, "event" | "attempt" | "first">;
  /** The instance whose claim has not run out. */
  by: string | undefined;
}

const MAX_SUPERSEDED = 100_000, PAGE = 500;
/** All tenants share the rows of Fanout jobs, so a running service reads few of them (F1). */
const MAX_FANOUT_ROWS = { delivering: 100, off: 10_000 };
const MAX_UNROUTED_EVENTS = 10_000, EVENTS_AT_ONCE = 20;

/**
 * Whether the choice takes a delivery that would else be sent.
 * @returns null if more than `limit` retries were overtaken by resends. They keep their job rows, but are never sent.
 */
export async function chosenBy(
  { row, cancellations }: Target,
  choice: CancelChoice,
  kv: Kv,
  limit: number = Infinity,
): Promise<Fits | null> {
  const marks = kv.list({ prefix: recoveryKeys.supersededOf(row.id) }, {
    limit: Math.min(limit + 1, MAX_SUPERSEDED),
    batchSize: PAGE,
  });
  const superseded = new Set(await Array.fromAsync(marks, ({ key }) => key.slice(2).join(" ")));
  if (superseded.size > limit) return null;
  return (delivery) =>
    choice.keys?.has(delivery.event) !== false && isInRange(choice, delivery) &&
    !superseded.has(`${delivery.event} ${delivery.first}`) &&
    (delivery.type === undefined || !cancellations?.selects(delivery));
}

/** @param limit how many deliveries it examines @param chosen gets the events of the counted deliveries that `cancelWaiting` cannot mark */
export async function countChosen(
  target: Target,
  choice: CancelChoice,
  fits: Fits,
  d: CountDeps,
  limit: number = Infinity,
  chosen?: Set<EventKey>,
): Promise<Cancelled> {
  const { id } = target.row, unstarted = new Set(d.flow.unstarted(id).map(({ item }) => item.event));
  // Fanout jobs come first, because deliveries move on from there.
  const { unrouted, isComplete } = await findUnrouted(target, choice, fits, d, limit);
  const held: Held[] = [];
  let count = 0;
  limit -= unrouted.size;
  const exact = await readWaiting() && isComplete;
  const open = await withoutEnded(id, held, [...unrouted.values()], d.kv);
  for (const { item } of open) chosen?.add(item.event);
  const living = await livingAmong(open.flatMap(({ by }) => by ?? []), d);
  const under_way = open.filter(({ by, item }) => living.has(by) && !unstarted.has(item.event)).length;
  return { count: count + open.length - under_way, under_way, ...!exact && { exact } };

  /** @returns false: it has ended at the limit */
  async function readWaiting(): Promise<boolean> {
    for await (const { place: { state, item } } of placesIn(d.kv, orderKeys.placesOf(id))) {
      if (limit-- <= 0) return false;
      unrouted.delete(item.event);
      if (state === "waits" && fits(item)) count++;
    }
    for (const range of pendingJobs(d, [target])) {
      for await (const row of range) {
        const job = row.value;
        if (job.kind !== "deliver" || job.endpoint !== id) continue;
        for (const { event } of job.items) unrouted.delete(event);
        if (job.cancelled) continue;
        if (limit <= 0) return false;
        limit -= job.items.length;
        const items = job.items.filter(fits);
        if (job.by === undefined) count += items.length;
        else held.push(...items.map((item) => ({ item, by: holderOf(row, d.now()) })));
      }
    }
    return true;
  }
}

const holderOf = ({ key, value }: KvEntry<Job>, now: number): string | undefined =>
  dueOf(key) > now ? value.by : undefined;

/** The chosen events of Fanout jobs that the endpoint receives. */
async function findUnrouted(
  { row }: Target,
  { since = 0, keys }: CancelChoice,
  fits: Fits,
  d: CountDeps,
  limit: number,
): Promise<{ unrouted: Map<EventKey, Held>; isComplete: boolean }> {
  const oldest = keys?.values().reduce((at, key) => Math.min(at, ulidTime(key)), d.now()) ?? 0;
  const holders = new Map<EventKey, string | undefined>(), maxEvents = Math.min(limit, MAX_UNROUTED_EVENTS);
  let rowsLeft = MAX_FANOUT_ROWS[d.deliveries ? "delivering" : "off"], isComplete = true;
  const page = Math.ceil(rowsLeft / d.jobs.shards);
  for await (const found of fanoutJobsSince(d, Math.max(since, oldest, row.created_at), page)) {
    const job = found.value;
    isComplete = rowsLeft-- > 0 && holders.size <= maxEvents;
    if (!isComplete) break;
    if (job.kind !== "fanout" || row.tenant_id !== null && (job.whose ?? row.tenant_id) !== row.tenant_id) {
      continue;
    }
    for (const event of job.events) {
      if (fits({ event, first: 1 })) holders.set(event, holderOf(found, d.now()));
    }
    if (holders.size === keys?.size) break;
  }
  const unrouted = new Map<EventKey, Held>(), all = [...holders.keys()].slice(0, maxEvents);
  for (let i = 0; i < all.length; i += EVENTS_AT_ONCE) {
    const events = await loadEvents(
      d.kv,
      all.slice(i, i + EVENTS_AT_ONCE),
      ({ tenant }) => row.tenant_id === null || tenant === row.tenant_id,
    );
    for (const event of events.values()) {
      const item = { event: event.key, type: event.type, attempt: 1, first: 1 };
      if (event.at < row.created_at || !fits(item) || await d.matcher.verdict(event, row) !== null) continue;
      unrouted.set(event.key, { item, by: holders.get(event.key) });
    }
  }
  return { unrouted, isComplete: isComplete && all.length === holders.size };
}

async function withoutEnded(endpoint: EndpointId, held: Held[], unrouted: Held[], kv: Kv): Promise<Held[]> {
  const missed = await getAll(kv, unrouted.map(({ item }) => recoveryKeys.missed(endpoint, item.event)));
  const all = [...held, ...unrouted.filter((_, i) => missed[i]!.value === null)];
  if (all.length === 0) return all;
  const states = await readStates(kv, endpoint, all.map(({ item }) => item.event));
  return all.filter(({ item }, i) => !isSuperseded({ item, state: states[i]! }));
}

async function livingAmong(instances: string[], d: PendingDeps): Promise<Set<unknown>> {
  const beats = await getAll(d.kv, [...new Set(instances)].map(jobKeys.heartbeat));
  return new Set(
    beats.flatMap(({ key, value }) =>
      value !== null && d.now() - value.at <= deadAfterOf(value) ? key[1] : []
    ),
  );
}
