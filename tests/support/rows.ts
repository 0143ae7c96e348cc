/** What is in the store, read for assertions. */
import { attemptsIn } from "../../actors/delivery/attempts/attempt_store.ts";
import { readState, readStates } from "../../actors/delivery/attempts/delivery_state.ts";
import { attemptsOfRow } from "../../actors/delivery/attempts/first_attempts.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow, DeliveryState, StoredAttempt } from "../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../lib/store/rows/endpoints.ts";
import { eventKeys, type EventRow } from "../../lib/store/rows/events.ts";
import { type DeadLetter, type DeliverJob, type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { encodeEventRow, eventRowOf, type StoredRow } from "../../lib/store/events/event_row.ts";
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import type { World } from "./world.ts";

async function all<T = unknown>(kv: Kv, prefix: Deno.KvKey): Promise<Deno.KvEntry<T>[]> {
  const rows: Deno.KvEntry<T>[] = [];
  for await (const row of kv.list<T>({ prefix })) rows.push(row);
  return rows;
}

/** In the order they were made. A first attempt's id may have the time of its event. */
export const attempts = async (w: World, endpoint: EndpointId): Promise<AttemptRow[]> =>
  (await Array.fromAsync(attemptsIn(w.store, endpoint)))
    .sort((a, b) => a.created_at - b.created_at || a.attempt - b.attempt);

/** The rows of all events, by key. */
export async function events(kv: Deno.Kv): Promise<{ key: EventKey; row: StoredRow }[]> {
  const rows = await all(kv, eventKeys.events());
  return rows.map(({ key: [, key], value }) => ({
    key: key as EventKey,
    row: eventRowOf(key as EventKey, value)!,
  }));
}

/** Writes an event's row with other fields. @returns what writes it back. */
export async function changeEvent(
  kv: Deno.Kv,
  event: EventKey,
  change: Partial<EventRow>,
): Promise<() => Promise<unknown>> {
  const key = eventKeys.event(event), { value } = await kv.get(key), row = eventRowOf(event, value)!;
  await kv.set(key, encodeEventRow(event, { ...row, body: row.body, ...change }));
  return () => kv.set(key, value);
}

export const stateOf = async (
  w: World,
  endpoint: EndpointId,
  event: EventKey,
): Promise<DeliveryState | null> => (await readState(w.store, endpoint, event)).row;

export const health = async (w: World, endpoint: EndpointId): Promise<HealthRow | null> =>
  (await w.store.get<HealthRow>(endpointKeys.health(endpoint))).value;

export const endpointRow = async (w: World, endpoint: EndpointId): Promise<EndpointRow> =>
  (await w.store.get<EndpointRow>(endpointKeys.endpoint(endpoint))).value!;

export interface JobEntry {
  key: Deno.KvKey;
  due: number;
  job: Job;
}

/** Job rows by due time. */
export const jobs = async (w: World): Promise<JobEntry[]> =>
  (await all<Job>(w.store, jobKeys.jobs())).map(({ key, value }) => ({
    key,
    due: key[2] as number,
    job: value,
  }))
    .sort((a, b) => a.due - b.due);

export const parked = async (w: World): Promise<DeliverJob[]> =>
  (await all<DeliverJob>(w.store, jobKeys.parkedAll())).map((row) => row.value);

export const deadLetters = async (w: World): Promise<DeadLetter[]> =>
  (await all<DeadLetter>(w.store, jobKeys.deadLetters())).map((row) => row.value);

/** The state rows there are: a delivery whose first attempt succeeded at once has none. */
export const stateRows = (w: World): Promise<Deno.KvEntry<DeliveryState>[]> => all(w.store, ["pair"]);
/** What became of each delivery that was tried, or is to be again, by `endpoint event`. */
export async function states(w: World): Promise<Map<string, DeliveryState>> {
  const found = new Map<string, DeliveryState>();
  const names = (await stateRows(w)).map(({ key }) => [key[1], key[2]] as [EndpointId, EventKey]);
  for (const { endpoint, value } of await allAttempts(w)) names.push([endpoint, value.event]);
  for (const [endpoint, group] of Map.groupBy(names, ([endpoint]) => endpoint)) {
    const events = [...new Set(group.map(([, event]) => event))];
    const read = await readStates(w.store, endpoint, events);
    for (const [i, { row }] of read.entries()) if (row !== null) found.set(`${endpoint} ${events[i]!}`, row);
  }
  return found;
}
/** The attempts of all endpoints, in the order of their ids. */
export const allAttempts = async (w: World): Promise<{ endpoint: EndpointId; value: AttemptRow }[]> =>
  (await allAttemptsOf(w.store)).sort((a, b) => a.value.id < b.value.id ? -1 : 1);

/** The same as they come. */
export const allAttemptsOf = async (kv: Kv): Promise<{ endpoint: EndpointId; value: AttemptRow }[]> =>
  (await all<StoredAttempt>(kv, ["attempt"])).flatMap(({ key, value }) => {
    const endpoint = key[1] as EndpointId;
    return attemptsOfRow(endpoint, key[2] as string, value).map((value) => ({ endpoint, value }));
  });
export const endpoints = (w: World): Promise<Deno.KvEntry<EndpointRow>[]> =>
  all(w.store, endpointKeys.endpoints());
export const heartbeats = (w: World): Promise<Deno.KvEntry<{ at: number }>[]> =>
  all(w.store, jobKeys.heartbeats());
export const pendingPlatform = (w: World): Promise<Deno.KvEntry<number>[]> =>
  all(w.store, eventKeys.platformPendings());
