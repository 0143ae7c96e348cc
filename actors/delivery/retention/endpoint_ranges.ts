/** What retention deletes of an endpoint: attempts, delivery states, missed events, ended lines, and a deleted endpoint itself. */
import { invariant } from "../../../lib/errors.ts";
import { type EndpointId, type EventKey, PREFIX, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import { MAX_SCHEDULE_S } from "../../../lib/retries/schedule.ts";
import { BUCKET_MS } from "../../../lib/store/events/blocks.ts";
import { after, type Key, type KvKey, type Prefix, within } from "../../../lib/store/key.ts";
import { getAll, type Kv, type KvListSelector } from "../../../lib/store/kv.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { attemptKeys, type DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { cancellationKeys } from "../../../lib/store/rows/cancellations.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { failureKeys } from "../../../lib/store/rows/failures.ts";
import { eventsOfRow } from "../attempts/attempt_store.ts";
import { indexKeysOf } from "../attempts/failure_index.ts";
import { exchangeId, latestFailureId } from "../model/exchange.ts";
import {
  EMPTY_PAGE,
  horizonOf,
  oldestIn,
  type Page,
  pageOfAll,
  type PageReader,
  type RangeDeps,
  readPage,
} from "./range.ts";
import { incidentKeys } from "../../../lib/store/rows/incidents.ts";
import { troubleKeys } from "../../../lib/store/rows/troubles.ts";

export interface RetainedEndpoint {
  endpoint: EndpointRow;
  /** How long its tenant keeps events. */
  windowMs: number;
}

/** The names are stored in the backlog. */
export const ENDPOINT_RANGES: Record<string, PageReader<RetainedEndpoint>> = {
  missed,
  lines,
  states,
  attempts,
  deleted,
};

/** States and attempts outlive their event by this, so that a stale copy of a job still finds what was done. */
const STATE_GRACE_MS = DAY_MS;
/** An open delivery waits for its last attempt, which no schedule puts off for longer. */
export const OPEN_DELIVERY_MS: number = 20 * DAY_MS;
invariant(
  1.1 * MAX_SCHEDULE_S * SECOND_MS < OPEN_DELIVERY_MS,
  "D1 (a state outlasts any schedule and its jitter)",
);
/** For this long after an order has ended, an instance may still append to its lines. */
const LINE_GRACE_MS = HOUR_MS;
const STATES_PER_READ = 250;

/** The time from which the retention period of the endpoint's oldest row counts, Unix ms. It must cover every range. */
export async function oldestOfEndpoint(d: RangeDeps, endpoint: EndpointRow): Promise<number> {
  const { kv } = d, { id, deleted_at, order, updated_at } = endpoint;
  if (order !== undefined) {
    const mayAppend = updated_at + LINE_GRACE_MS > horizonOf(d);
    if (mayAppend || (await Array.fromAsync(kv.list(endedLines(endpoint), { limit: 1 }))).length > 0) {
      return 0;
    }
  }
  const [missed, ...others] = await Promise.all(
    [recoveryKeys.missedOf, attemptKeys.deliveryStatesOf, attemptKeys.attemptsOf].map((of) =>
      oldestIn(kv, of(id))
    ),
  );
  return Math.min(missed!, Math.min(deleted_at ?? Infinity, ...others) + STATE_GRACE_MS);
}

/** A missed event can be delivered for as long as it is stored. */
function missed(d: RangeDeps, { endpoint, windowMs }: RetainedEndpoint, from: string): Promise<Page> {
  return olderThan(d, recoveryKeys.missedOf(endpoint.id), from, ulidFloor(horizonOf(d) - windowMs));
}

async function olderThan(d: RangeDeps, family: Prefix<unknown>, from: string, to: string): Promise<Page> {
  const rows: KvKey[] = [];
  return { rows, ...await readPage(d, family, { from, to }, ({ key }) => (rows.push(key), 1)) };
}

/** Lines of orders that have ended, once no instance can append to them any more. */
async function lines(d: RangeDeps, { endpoint }: RetainedEndpoint): Promise<Page> {
  const dueAt = endpoint.updated_at + LINE_GRACE_MS;
  if (endpoint.order === undefined || dueAt > horizonOf(d)) return EMPTY_PAGE;
  return await pageOfAll(d.kv, [endedLines(endpoint)], () => dueAt);
}

function endedLines(endpoint: EndpointRow): KvListSelector {
  const prefix = orderKeys.linesOf(endpoint.id);
  return { prefix, end: within(prefix, orderOf(endpoint) ?? endpoint.order! + 1) };
}

/** Deliveries that have a state row, with their attempts and their stored requests and responses. */
async function states(d: RangeDeps, { endpoint, windowMs }: RetainedEndpoint, from: string): Promise<Page> {
  const { id, deleted_at } = endpoint, until = horizonOf(d) - windowMs - STATE_GRACE_MS, rows: KvKey[] = [];
  const range = { from, to: ulidFloor(until) };
  const page = await readPage(d, attemptKeys.deliveryStatesOf(id), range, ({ key, value }, event) => {
    const isOpen = value.status === null || value.status === "failed" || value.attempt < value.first;
    if (isOpen && deleted_at === null && ulidTime(event) > until - OPEN_DELIVERY_MS) return 0;
    for (const [i, attempt] of value.ids.entries()) {
      rows.push(
        attemptKeys.attempt(id, attempt),
        attemptKeys.exchange(id, exchangeId(event as EventKey, i + 1)),
      );
    }
    if (value.ids.length > 1 || !value.succeeded) {
      rows.push(attemptKeys.exchange(id, latestFailureId(event as EventKey)));
    }
    rows.push(...indexKeysOf(id, event as EventKey, value), key);
    return value.ids.length;
  });
  return { ...page, rows };
}

/**
 * First attempts that are their delivery's state (`delivery_state.ts`). A row that several attempts share leaves once
 * none of their deliveries has a state row.
 */
async function attempts(
  d: RangeDeps,
  { endpoint: { id }, windowMs }: RetainedEndpoint,
  from: string,
): Promise<Page> {
  // The last bucket stays, because a block in it may also hold younger attempts.
  const to = `${PREFIX.delivery}_${ulidFloor(horizonOf(d) - windowMs - STATE_GRACE_MS - BUCKET_MS)}`;
  const old: { key: KvKey; events: EventKey[] }[] = [];
  const page = await readPage(d, attemptKeys.attemptsOf(id), { from, to }, ({ key, value }, position) => {
    const events = eventsOfRow(id, position, value);
    old.push({ key, events });
    return events.length;
  });
  const kept = await statesOf(d.kv, id, old.flatMap(({ events }) => events).sort());
  const rows = old.filter(({ events }) => !events.some((event) => kept.has(event))).map(({ key }) => key);
  return { ...page, rows };
}

/** Few deliveries have a state row, so one range read usually covers all of the events. */
export async function statesOf(
  kv: Kv,
  endpoint: EndpointId,
  sorted: readonly EventKey[],
): Promise<Map<EventKey, DeliveryState>> {
  if (sorted.length === 0) return new Map();
  const keyOf = (event: EventKey): Key<DeliveryState> => attemptKeys.deliveryState(endpoint, event);
  const eventOf = ({ key }: { key: KvKey }): EventKey => key.at(-1) as EventKey;
  const range = { start: keyOf(sorted[0]!), end: after(keyOf(sorted.at(-1)!)) };
  const found = await Array.fromAsync(kv.list<DeliveryState>(range, { limit: STATES_PER_READ }));
  const unread = found.length < STATES_PER_READ
    ? []
    : sorted.filter((event) => event > eventOf(found.at(-1)!));
  const others = (await getAll(kv, unread.map(keyOf))).filter(({ value }) => value !== null);
  return new Map([...found, ...others].map((row) => [eventOf(row), row.value!]));
}

/** All rows of an endpoint that was deleted a retention period ago. Its own row goes last. */
async function deleted(d: RangeDeps, { endpoint, windowMs }: RetainedEndpoint): Promise<Page> {
  const { id } = endpoint, dueAt = (endpoint.deleted_at ?? Infinity) + windowMs + STATE_GRACE_MS;
  if (dueAt >= horizonOf(d)) return EMPTY_PAGE;
  const families = [
    transformationKeys.transformationsOf,
    attemptKeys.attemptsOf,
    attemptKeys.deliveryStatesOf,
    failureKeys.failuresOf,
    failureKeys.undeliveredOf,
    recoveryKeys.missedOf,
    recoveryKeys.supersededOf,
    recoveryKeys.recoveriesOf,
    catchUpKeys.allOf,
    cancellationKeys.cancellationsOf,
    attemptKeys.exchangesOf,
    attemptKeys.pastUrlsOf,
    orderKeys.linesOf,
  ];
  const page = await pageOfAll(d.kv, families.map((of) => ({ prefix: of(id) })), () => dueAt);
  if (page.next !== null) return page;
  page.rows.push(
    endpointKeys.health(id),
    troubleKeys.entry(id),
    troubleKeys.givenUp(id),
    incidentKeys.incident(id),
    incidentKeys.evidence(id),
    endpointKeys.certificates(id),
    endpointKeys.lastRequest(id),
    recoveryKeys.replays(id),
    endpointKeys.deletedEndpoint(scopeOfEndpoint(endpoint), id),
    endpointKeys.endpoint(id),
  );
  return page;
}
