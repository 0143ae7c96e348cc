/**
 * What became of an event at an endpoint: the "already done?" of a delivery (D1). Everybody who wants to know asks here.
 *
 * A delivery has a state row once an attempt failed or a replay opened it. Most deliveries succeed at once and write no state row:
 * then the first attempt itself is the state (first_attempts.ts says where it lies).
 */
import { type EndpointId, type EventKey, firstAttemptId, ulidTime } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { after, type Key } from "../../../lib/store/key.ts";
import { type Check, getAll, type Kv, type KvEntryMaybe, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { attemptKeys, type DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { type DeliverItem, KEEP_OFF_MS } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import type { Delivery, Recorded, StateRead } from "../model/delivery.ts";
import { stateAfter } from "./attempt_store.ts";
import { markOf, readFirsts } from "./first_attempts.ts";

/**
 * A first attempt that begins this soon after its event has the id `firstAttemptId` gives it, with the event's
 * time. So `created_at` may be this much later than the time in the id.
 */
export const MAX_FIRST_LAG_MS = 3 * SECOND_MS;
/** No attempt is known. The record checks that this still holds. */
export const NO_STATE: StateRead = { row: null, versionstamp: null, mark: null };

/** What became of the events at one endpoint, in order. */
export async function readStates(
  kv: Kv,
  endpoint: EndpointId,
  events: readonly EventKey[],
  read: typeof getAll = getAll,
  readStateRows: typeof rowsOf = rowsOf,
): Promise<StateRead[]> {
  const rows = await readStateRows(kv, events.map((event) => attemptKeys.deliveryState(endpoint, event)));
  const open = events.filter((_, i) => hasNoAttempt(rows[i]!.value));
  const { ids, marks, ownRows, statuses } = await readFirsts(kv, endpoint, open, read);
  return events.map((event, i) => {
    const { value, versionstamp } = rows[i]!, id = hasNoAttempt(value) ? ids.get(event) : undefined;
    const mark = marks.get(markOf(event)) ?? null;
    if (id === undefined) return { row: value, versionstamp, mark };
    const row = stateAfter(null, {
      id,
      status: statuses.get(event) ?? "succeeded",
      attempt: 1,
      first_attempt: 1,
    });
    return { row, versionstamp, mark, firstAttempt: ownRows.get(event) ?? null };
  });
}

export async function readState(kv: Kv, endpoint: EndpointId, event: EventKey): Promise<StateRead> {
  return (await readStates(kv, endpoint, [event]))[0]!;
}

/** Fills in the state of deliveries that may have been tried before. Each is recorded under a check of its own. */
export async function fillStates(kv: Kv, deliveries: readonly Delivery[]): Promise<void> {
  const groups = Map.groupBy(deliveries, (delivery) => delivery.target.row.id);
  await Promise.all([...groups].map(async ([endpoint, group]) => {
    const states = await readStates(kv, endpoint, group.map((delivery) => delivery.item.event));
    group.forEach((delivery, i) => delivery.state = states[i]!);
  }));
}

/**
 * The same for a Fanout job that nobody claimed before. Only a replay can have written one of its states, and every replay writes the
 * endpoint's `replays` row. So one check of that row replaces a check of each state. Where there is no `replays` row, no state is read.
 * Platform events are left out of this: they may be in two such jobs.
 */
export async function fillStatesOfNewJob(kv: Kv, deliveries: readonly Delivery[]): Promise<void> {
  const endpoints = [...new Set(deliveries.map((delivery) => delivery.target.row.id))];
  const found = await getAll(kv, endpoints.map(recoveryKeys.replays)); // before the states
  const replays = new Map(endpoints.map((endpoint, i) => [endpoint, found[i]!.versionstamp]));
  const replaysOf = (delivery: Delivery) => replays.get(delivery.target.row.id)!;
  const isPlatform = (delivery: Delivery) => delivery.claim.platform.includes(delivery.item.event);
  await fillStates(kv, deliveries.filter((one) => isPlatform(one) || replaysOf(one) !== null));
  for (const delivery of deliveries) {
    if (!isPlatform(delivery) && (delivery.state?.row ?? null) === null) {
      delivery.state = { ...delivery.state ?? NO_STATE, replays: replaysOf(delivery) };
    }
  }
}

/** Whether only a replay can have written its state, and none had. */
export const onlyReplaysInterfere = ({ state }: Delivery): boolean =>
  state?.replays !== undefined && state.row === null;

/**
 * Whether the event tells the attempt's id. It does for a first attempt that began within 3 s of it, when nobody else but a replay can have
 * made one.
 */
export function isNamedByEvent({ delivery, at }: Recorded): boolean {
  const { item, state } = delivery, lag = at - ulidTime(item.event);
  const alone = state === null || onlyReplaysInterfere(delivery);
  return alone && item.attempt === 1 && lag >= 0 && lag <= MAX_FIRST_LAG_MS;
}

/** Whether its attempt is on record already, and its retry with it, or a replay has begun since. */
export const isSuperseded = (
  { item, state }: Pick<Delivery, "state"> & { item: Pick<DeliverItem, "attempt" | "first"> },
): boolean =>
  state !== null && state.row !== null && (item.attempt <= state.row.attempt || item.first < state.row.first);

/** Whether a resend has followed its cancellation before the first attempt of its run. Both runs have the same numbers. */
export const isResentSince = ({ item, state }: Delivery): boolean =>
  (item.after_cancellation ?? 0) < (state?.row?.after_cancellation ?? 0);

/** Whether the state row tells of no attempt. It may be there all the same, opened by a replay. */
export const hasNoAttempt = (row: DeliveryState | null): boolean => row === null || row.attempt === 0;

/** What `stateChecks` comes to at the most. */
export const MAX_STATE_CHECKS = 3;

/**
 * What must be as it was read, for whoever opens or tries a delivery beside the hot path. A first attempt of the hot path that succeeds
 * meanwhile leaves the state row alone. So while there was no attempt, both places where that one would be are checked, too.
 * They are also checked where that attempt is the state, because a failover may lose it.
 */
export function stateChecks(
  endpoint: EndpointId,
  event: EventKey,
  { row, versionstamp, mark, firstAttempt }: StateRead,
): Check[] {
  const checks: Check[] = [{ key: attemptKeys.deliveryState(endpoint, event), versionstamp }];
  if (hasNoAttempt(row) || firstAttempt !== undefined) {
    const key = attemptKeys.attempt(endpoint, firstAttemptId(endpoint, event));
    checks.push({ key, versionstamp: firstAttempt ?? null });
    checks.push({ key: attemptKeys.attemptsAt(endpoint, markOf(event)), versionstamp: mark });
  }
  return checks;
}

/** D1: what must be as it was read, so that an attempt is on record once. Nothing on the hot path. */
export function recordChecks({ item, target, state, event, claim }: Delivery): Check[] {
  if (state === null) return [];
  const endpoint = target.row.id;
  if (state.replays !== undefined) {
    return [{ key: recoveryKeys.replays(endpoint), versionstamp: state.replays }];
  }
  // No first attempt of the hot path is recorded so long after its event. A platform event has the time of its cause.
  const isPastHotPath = event !== null && event.kind !== "platform" && claim.takenAt - event.at > KEEP_OFF_MS;
  if (item.replay && !isPastHotPath) return stateChecks(endpoint, item.event, state);
  return [{ key: attemptKeys.deliveryState(endpoint, item.event), versionstamp: state.versionstamp }];
}

type Found<T> = Pick<KvEntryMaybe<T>, "value" | "versionstamp">;

/** Rows of one family, in order. The events of one job lie side by side, and so do these: one range read, nearly always of nothing. */
async function rowsOf<T>(kv: Kv, wanted: readonly Key<T>[]): Promise<Found<T>[]> {
  if (wanted.length <= MAX_GET_MANY_KEYS) return await getAll(kv, wanted);
  const sorted = wanted.toSorted((a, b) => String(a[2]) < String(b[2]) ? -1 : 1), limit = 2 * wanted.length;
  const start = sorted[0]!, end = after(sorted.at(-1)!);
  const rows = new Map<string, Found<T>>();
  for await (const row of kv.list({ start, end }, { limit, batchSize: Math.min(limit, 500) })) {
    rows.set(row.key[2] as string, row);
  }
  if (rows.size === limit) return await getAll(kv, wanted); // others lie between, and maybe more of them
  return wanted.map((key) => rows.get(key[2] as string) ?? { value: null, versionstamp: null });
}
