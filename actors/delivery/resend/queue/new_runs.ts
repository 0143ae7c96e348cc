/**
 * Opens a new run of some deliveries, with a fresh retry schedule. Every resend queues its events this way. Attempt
 * numbers go on, and an older run is superseded (D1). At an ordered endpoint each event gets a place in its owner's line (Q1).
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import type { Unit } from "../../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { deliverWrites } from "../../../../lib/store/jobs/jobs.ts";
import { type Check, setRow, type Write } from "../../../../lib/store/kv.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import { attemptKeys, type DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type DeliverItem, KEEP_OFF_MS, MAX_ITEMS_PER_JOB } from "../../../../lib/store/rows/jobs.ts";
import type { PlaceRow } from "../../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { longestAttemptMs } from "../../attempts/attempt_rules.ts";
import { hasNoAttempt, stateChecks } from "../../attempts/delivery_state.ts";
import { stageWrites } from "../../attempts/failure_index.ts";
import { afterCancellations } from "../../model/cancellations.ts";
import type { StateRead } from "../../model/delivery.ts";
import type { Target } from "../../model/target.ts";
import { editsOf, type LineDeps, unitOf } from "../../order/changes.ts";
import { beingSent } from "../../order/holders.ts";
import type { HoldDeps } from "../../order/holds.ts";
import { isSeen } from "../../order/seen.ts";
import { checkName } from "../../pipeline/record_batch.ts";
import { underWay } from "./under_way.ts";

export interface QueueDeps extends LineDeps, HoldDeps {
  checksPerCommit: number;
}

/** A delivery of which a new run is to begin. */
export interface NewRun {
  event: StoredEvent;
  state: StateRead;
  /** The size of its payload, if that is known. */
  bytes?: number;
  /** It is not to be sent, but to end. */
  cancelled?: true;
  /** Its first attempt waits for neither a backlog nor a throttle. */
  urgent?: true;
  /** Only another new run can change its state, so the caller's check of the `replays` row stands for its own checks. */
  sharesCheck?: true;
}

/** More would exceed a commit's size, together with the jobs. A place in a line costs more than a state. */
const MAX_STATE_WRITES = 800, MAX_ORDERED_PER_COMMIT = 24;

/** Removes as many leading runs from the list as one commit with `maxChecks` takes, and returns them. */
export function takeCommit<T extends NewRun>({ row }: Target, runs: T[], maxChecks: number): T[] {
  const isOrdered = orderOf(row) !== null, names = new Set<string>();
  let count = 0, writes = 0;
  for (const run of isOrdered ? runs.slice(0, MAX_ORDERED_PER_COMMIT) : runs) {
    const before = run.state.row;
    writes += stateWrites(row.id, itemOf(row, run), before).length +
      Number(before !== null && retryWaits(before));
    for (const check of checksOf(row.id, run)) names.add(checkName(check));
    if (isOrdered) names.add(`line ${run.event.kind} ${run.event.tenant} ${run.event.owner}`);
    if (names.size > maxChecks || writes > MAX_STATE_WRITES) break;
    count++;
  }
  return runs.splice(0, count < runs.length ? inWholeJobs(count) : count);
}

/** Rounds a number of deliveries down to full jobs, which share their reads best. */
export const inWholeJobs = (count: number): number =>
  count < 2 * MAX_ITEMS_PER_JOB ? count : count - count % MAX_ITEMS_PER_JOB;

const checksOf = (endpoint: EndpointId, { event, state, sharesCheck }: NewRun): Check[] =>
  sharesCheck ? [] : stateChecks(endpoint, event.key, state);

/** The new runs with their Deliver jobs. @param batch no more than `takeCommit` returns */
export async function newRuns(target: Target, batch: readonly NewRun[], d: QueueDeps): Promise<Unit> {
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
  for (const run of batch) {
    const { event, state: { row }, cancelled } = run, { edit, line } = lines.get(event.key) ?? {};
    // What is still with its Fanout job is taken from it, for it may have been sent before the events that are replayed with it.
    const unseen = line !== undefined && !isSeen(edit!.row, line.seq);
    if (unseen && !edit!.see(line.seq)) continue; // far from its turn: its fan-out will send it
    const place = line && await edit!.place(line.seq), item = itemOf(target.row, run);
    for (const check of checksOf(endpoint, run)) checks.set(checkName(check), check);
    writes.push(...stateWrites(endpoint, item, row));
    if (row !== null && retryWaits(row) && place?.state !== "waits") {
      writes.push(setRow(recoveryKeys.superseded(endpoint, event.key, row.first), true));
    }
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

function itemOf(
  endpoint: EndpointRow,
  { event: { key, id, type, low }, state, bytes, urgent }: NewRun,
): DeliverItem {
  const first = (state.row?.attempt ?? 0) + 1;
  return {
    event: key,
    id,
    type,
    attempt: first,
    first,
    replay: true,
    ...afterCancellations(endpoint),
    ...bytes && { bytes },
    ...urgent && { urgent },
    ...low && { low },
  };
}

/** The delivery's state once its run is open. It is no longer missed, which one that has succeeded never is. */
function stateWrites(
  endpoint: EndpointId,
  { event, first, after_cancellation }: DeliverItem,
  before: DeliveryState | null,
): Write[] {
  const opened = {
    ...before ?? { status: null, attempt: 0, succeeded: false, dead: false, ids: [] },
    first,
    ...after_cancellation && { after_cancellation },
  };
  const writes = [
    setRow(attemptKeys.deliveryState(endpoint, event), opened),
    ...stageWrites(endpoint, event, before, opened),
  ];
  if (!before?.succeeded) writes.push({ op: "delete", key: recoveryKeys.missed(endpoint, event) });
  return writes;
}

/** Whether the latest attempt failed and the next one has a job row. */
const retryWaits = ({ status, attempt, first }: DeliveryState): boolean =>
  status === "failed" && attempt >= first;

/** Whether the first attempt of the hot path may still be to come; another replay may have opened the delivery meanwhile. */
export function mayBeUnderWay({ event, state }: NewRun, { row }: Target, now: number): boolean {
  const recent = event.kind === "platform" || event.at > now - KEEP_OFF_MS;
  return hasNoAttempt(state.row) && row.created_at <= event.at && recent;
}
