/**
 * Replay and redelivery: past events again, to one endpoint, with a fresh retry schedule. Keeps S1 (the match function of fan-out decides), R1
 * (the window runs from `occurred_at`) and D1 (attempt numbers go on, and an older run is superseded). At an ordered endpoint each event gets a
 * place in its owner's line, by its sequence (Q1).
 */
import { ApiError, invalidRequest, notFound } from "../../../../lib/errors.ts";
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import { type Check, setRow, type Write } from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptStatus, type DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import { type DeliverItem, KEEP_OFF_MS } from "../../../../lib/store/rows/jobs.ts";
import type { PlaceRow } from "../../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { VISIBILITY_MS } from "../../../../lib/limits.ts";
import { longestAttemptMs } from "../../attempts/attempt_rules.ts";
import { deliverWrites } from "../../../../lib/store/jobs/jobs.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import { MAX_ATTEMPTS_OF_DELIVERY } from "../../attempts/early_budget.ts";
import { ofDeletedOwners } from "../../matching/erased_events.ts";
import type { Matcher } from "../../matching/matcher.ts";
import { withoutDeletedTenants } from "../../../../lib/store/events/deleted_tenants.ts";
import { loadLeadingEvents, readRows, type StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { type MemoryDeps, payloadsPerRead } from "../../../../lib/memory.ts";
import { hasNoAttempt, MAX_STATE_CHECKS, readStates, stateChecks } from "../../attempts/delivery_state.ts";
import { type FailureIndexDeps, stageWrites } from "../../attempts/failure_index.ts";
import type { StateRead } from "../../model/delivery.ts";
import type { Target } from "../../model/target.ts";
import { editsOf, type LineDeps, unitOf } from "../../order/changes.ts";
import { beingSent } from "../../order/holders.ts";
import { type HoldDeps, setHold } from "../../order/holds.ts";
import { isSeen } from "../../order/seen.ts";
import { checkName } from "../../pipeline/record_batch.ts";
import { candidates, seenBy } from "../candidates.ts";
import { makeUrgent, makeUrgentInLine } from "./make_urgent.ts";
import { underWay } from "./under_way.ts";

export interface ReplayDeps extends FailureIndexDeps, LineDeps, HoldDeps, MemoryDeps {
  checksPerCommit: number;
  matcher: Matcher;
  windowOf(event: StoredEvent): Promise<number>;
}

/**
 * By ids of either kind, by keys, or by a window of `occurred_at` (half-open, Unix ms) with an optional state.
 */
export type Selection =
  | { event_ids: string[] }
  | { keys: EventKey[] }
  | { since: number; until: number; status?: AttemptStatus };

export const MAX_REPLAY_EVENTS = 1_000;
export const MAX_REPLAY_IDS = 100;
export { MAX_ATTEMPTS_OF_DELIVERY };

/** For so long lines stay held when the process dies during a replay. */
const HOLD_MS = VISIBILITY_MS;

/** Queues what the selection holds and the endpoint would receive. `extra` rows (audit) ride with the first commit. */
export async function replay(
  endpoint: EndpointId,
  selection: Selection,
  d: ReplayDeps,
  extra: Write[] = [],
): Promise<{ queued: number }> {
  const { target, queued } = await previewReplay(endpoint, selection, d);
  const named = "keys" in selection ? selection.keys : "event_ids" in selection ? selection.event_ids : [];
  await queueRuns(target, named.length === 1 ? await prioritize(target, queued, d) : queued, d, extra);
  return { queued: queued.length };
}

/**
 * Lets the resend of a single event pass the endpoint's backlog, and its throttle, which stays for all other events.
 * @returns the runs that are still to be opened. A delivery that only waited for its turn needs none.
 */
export async function prioritize<T extends Queued>(
  { row }: Target,
  queued: T[],
  d: ReplayDeps,
): Promise<T[]> {
  if (queued.length !== 1) return queued;
  const one = queued[0]!;
  // The line comes first, because a delivery moves from there to a job row.
  if (await makeUrgentInLine(row, one.event, d)) return [];
  return await makeUrgent(row.id, one.event.key, one.state.row, d) ? [] : [{ ...one, urgent: true }];
}

/** Opens a new run of each delivery. `unlessChanged` leaves out one that was attempted or queued since its state was read. */
export async function queueRuns(
  target: Target,
  queued: readonly Queued[],
  d: ReplayDeps,
  extra: Write[],
  { unlessChanged = false }: { unlessChanged?: boolean } = {},
): Promise<void> {
  const endpoint = target.row.id;
  const hold = orderOf(target.row) !== null && queued.length > 0 ? d.ids.ulid() : null;
  const perCommit = Math.floor(d.checksPerCommit / (MAX_STATE_CHECKS + (hold === null ? 0 : 1)));
  try {
    for (let i = 0, held = 0; i === 0 || i < queued.length; i += perCommit) {
      if (hold !== null && held - d.now() < HOLD_MS / 2) {
        await setHold(endpoint, hold, held = d.now() + HOLD_MS, d);
      }
      await queue(target, queued.slice(i, i + perCommit), d, i === 0 ? extra : [], unlessChanged);
    }
  } finally {
    if (hold !== null) await setHold(endpoint, hold, 0, d);
  }
  d.poke();
}

/** What a replay of the selection would queue now, in order. Changes nothing. @throws as `replay` does. */
export async function previewReplay(
  endpoint: EndpointId,
  selection: Selection,
  d: ReplayDeps,
): Promise<{ target: Target; queued: Queued[] }> {
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint);
  if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
  const { keys, exact } = "keys" in selection
    ? { ...selection, exact: true }
    : await candidates({ target, selection: { ...selection, status: "all" }, limit: Infinity }, d);
  if (!exact) throw tooMany();
  const status = "status" in selection ? selection.status : undefined;
  const queued = (await withState(target, await receivable(target, keys.toSorted(), d), d)).filter((
    { state: { row } },
  ) =>
    (row?.attempt ?? 0) < MAX_ATTEMPTS_OF_DELIVERY &&
    (status === undefined || row !== null && isIn(row, status))
  );
  if (queued.length > MAX_REPLAY_EVENTS) throw tooMany();
  return { target, queued };
}

/** Those the endpoint would receive. */
export async function receivable(target: Target, wanted: EventKey[], d: ReplayDeps): Promise<StoredEvent[]> {
  const events: StoredEvent[] = [];
  const size = payloadsPerRead(500, d);
  for (let i = 0; i < wanted.length;) {
    const page = await loadLeadingEvents(d.kv, wanted.slice(i, i + size), seenBy(target));
    events.push(...await fit(target, [...page.events.values()], d));
    i += page.taken;
  }
  return events.sort((a, b) => a.key < b.key ? -1 : 1);
}

/** Those that pass the endpoint's filter, with their payload still there and inside the window (R1). */
export async function fit(
  target: Target,
  page: readonly StoredEvent[],
  d: ReplayDeps,
): Promise<StoredEvent[]> {
  const events: StoredEvent[] = [], deleted = await ofDeletedOwners(d.kv, page);
  const byKey = new Map(page.map((event) => [event.key, event]));
  if (target.row.tenant_id === null) await withoutDeletedTenants(d.kv, byKey);
  for (const event of byKey.values()) {
    if (event.body === null || deleted.has(event.key)) continue;
    if (await d.matcher.verdict(event, target.row) !== null) continue;
    if (event.at >= d.now() - await d.windowOf(event)) events.push({ ...event, body: null });
  }
  return events;
}

/** A delivery of which a new run is to begin. */
export interface Queued {
  event: StoredEvent;
  state: StateRead;
  /** It is not to be sent, but to end. */
  cancelled?: true;
  /** Its first attempt waits for neither a backlog nor a throttle. */
  urgent?: true;
}

export async function withState(
  target: Target,
  events: readonly StoredEvent[],
  d: Pick<ReplayDeps, "kv">,
): Promise<Queued[]> {
  const states = await readStates(d.kv, target.row.id, events.map((event) => event.key));
  return events.map((event, i) => ({ event, state: states[i]! }));
}

/** `dead`: died and never succeeded; `failed`: the latest attempt failed; `succeeded`: some attempt did; `skipped`: by the code. */
function isIn(row: DeliveryState, status: AttemptStatus): boolean {
  if (status === "succeeded") return row.succeeded;
  return status === "dead" ? row.dead && !row.succeeded && row.status !== "skipped" : row.status === status;
}

/** Opens a new run of each delivery, and writes the Deliver jobs, in one commit. It is built again when a state changed meanwhile. */
async function queue(
  target: Target,
  batch: Queued[],
  d: ReplayDeps,
  extra: Write[],
  unlessChanged: boolean,
): Promise<void> {
  const read = new Map(batch.map(({ event, state }) => [event.key, state.versionstamp]));
  const ordered = orderOf(target.row) !== null;
  const commit = async () => {
    const { checks, writes } = await newRuns(target, batch, d);
    writes.push(...extra);
    return writes.length === 0 || (await d.committer.commit({ checks, writes })).ok;
  };
  for (let tries = 0; tries < 12; tries++) {
    if (await (ordered && tries > 0 ? d.betweenRecords(commit) : commit())) return;
    const urgent = batch[0]?.urgent;
    batch = await withState(target, await stillStored(batch.map(({ event }) => event), d), d);
    if (urgent) batch = batch.map((one) => ({ ...one, urgent }));
    if (unlessChanged) batch = batch.filter(({ event, state }) => state.versionstamp === read.get(event.key));
    // Other instances keep changing some of these lines: fewer are likelier to stay as they were read.
    if (ordered && tries > 0 && batch.length > 1) {
      await queue(target, batch.splice(batch.length >> 1), d, [], unlessChanged);
    }
  }
  throw new ApiError(
    "unavailable",
    "Cannot queue the replay now: its deliveries keep changing.",
    "Retry in a moment.",
  );
}

/** A failover may have lost events since they were selected. */
async function stillStored(events: StoredEvent[], { kv }: ReplayDeps): Promise<StoredEvent[]> {
  if (!kv.onFailover) return events;
  const rows = await readRows(kv, events.map(({ key }) => key));
  return events.filter(({ key }) => rows.has(key));
}

/** A new run of each delivery, with its Deliver jobs. Each needs up to `MAX_STATE_CHECKS` checks of the commit, and one for its line. */
export async function newRuns(
  target: Target,
  batch: readonly Queued[],
  d: ReplayDeps,
): Promise<{ checks: Check[]; writes: Write[] }> {
  if (batch.length === 0) return { checks: [], writes: [] };
  const endpoint = target.row.id, now = d.now();
  const checks = new Map<string, Check>();
  const writes: Write[] = [setRow(recoveryKeys.replays(endpoint), true)];
  const items: DeliverItem[] = [], kept: DeliverItem[] = [], ending: DeliverItem[] = [];
  let keptUntil = now, isBeingSent: ((place: PlaceRow) => boolean) | undefined;
  const open = await underWay(
    d,
    batch.filter((one) => mayBeUnderWay(one, target, now)).map(({ event }) => event),
  );
  const lines = await editsOf(endpoint, orderOf(target.row), batch.map(({ event }) => event), d);
  for (const { event, state, cancelled, urgent } of batch) {
    const { edit, line } = lines.get(event.key) ?? {};
    // What is still with its Fanout job is taken from it, for it may have been sent before the events that are replayed with it.
    const unseen = line !== undefined && !isSeen(edit!.row, line.seq);
    if (unseen && !edit!.see(line.seq)) continue; // far from its turn: its fan-out will send it
    const place = line && await edit!.place(line.seq);
    const { row } = state, first = (row?.attempt ?? 0) + 1;
    const opened: DeliveryState = row === null
      ? { status: null, attempt: 0, first, succeeded: false, dead: false, ids: [] }
      : { ...row, first };
    for (const check of checksOf(endpoint, event.key, state)) checks.set(checkName(check), check);
    writes.push(setRow(attemptKeys.deliveryState(endpoint, event.key), opened));
    writes.push(...stageWrites(endpoint, event.key, row, opened));
    writes.push({ op: "delete", key: recoveryKeys.missed(endpoint, event.key) });
    if (row !== null && retryWaits(row) && place?.state !== "waits") {
      writes.push(setRow(recoveryKeys.superseded(endpoint, event.key, row.first), true));
    }
    const item = {
      event: event.key,
      id: event.id,
      type: event.type,
      attempt: first,
      first,
      replay: true,
      ...urgent && { urgent },
      ...event.low && { low: event.low },
    };
    const keepOff = open.has(event.key) && !(line && line.seq >= edit!.row.from);
    const since = event.kind === "platform" ? now : event.at;
    if (keepOff) keptUntil = Math.max(keptUntil, since + KEEP_OFF_MS);
    if (line && !cancelled) {
      // Nothing may overtake a request that is still open (Q1).
      const isOpen = unseen ||
        place?.state === "out" && (isBeingSent ??= await beingSent(endpoint, d))(place);
      const not_before = Math.max(
        isOpen ? now + longestAttemptMs(target.row) : 0,
        keepOff ? keptUntil : 0,
        place?.not_before ?? 0,
      );
      edit!.put({
        state: "waits",
        item: edit!.anew({ ...item, line }),
        ...not_before > now && { not_before },
      });
      continue;
    }
    if (place) edit!.remove(line.seq);
    (cancelled ? ending : keepOff ? kept : items).push(item);
  }
  const ofLines = await unitOf(endpoint, new Set(lines.values().map(({ edit }) => edit)), d);
  writes.push(
    ...ofLines.writes,
    ...deliverWrites(d.jobs, { endpoint, items }, now),
    ...deliverWrites(d.jobs, { endpoint, items: kept }, keptUntil),
    ...deliverWrites(d.jobs, { endpoint, items: ending, cancelled: true }, now),
  );
  return { checks: [...checks.values(), ...ofLines.checks], writes };
}

/** What the commit checks of a delivery. */
export const checksOf = (endpoint: EndpointId, event: EventKey, state: StateRead): Check[] =>
  state.replays === undefined
    ? stateChecks(endpoint, event, state)
    : [{ key: recoveryKeys.replays(endpoint), versionstamp: state.replays }];

/** Whether the latest attempt failed and the next one has a job row. */
const retryWaits = ({ status, attempt, first }: DeliveryState): boolean =>
  status === "failed" && attempt >= first;

/** Whether the first attempt of the hot path may still be to come; another replay may have opened the delivery meanwhile. */
export function mayBeUnderWay({ event, state }: Queued, { row }: Target, now: number): boolean {
  const recent = event.kind === "platform" || event.at > now - KEEP_OFF_MS;
  return hasNoAttempt(state.row) && row.created_at <= event.at && recent;
}

const tooMany = () =>
  invalidRequest(
    [{ path: "until", message: `the window holds more than ${MAX_REPLAY_EVENTS} events` }],
    "Ask for a narrower window, or name the events.",
  );
