/**
 * One step of a recovery: count what was tried of the events it has queued, and queue the next ones. They go out as replays do, so behind
 * new events and at the endpoint's pace.
 *
 * A step is one commit under a check of the recovery's row and of each delivery's state. So of two instances that do the same step one
 * fails, and two recoveries queue no event twice. Only few events are queued ahead: the rest stays where it is, in order.
 *
 * At an ordered endpoint new events wait behind past ones of their owner (Q1). So there it holds the lines and queues everything. After
 * that it only counts.
 */
import { ApiError } from "../../../../lib/errors.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { REPLAY_WINDOW_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { takes } from "../../../../lib/events/match.ts";
import { loadLeadingEvents, type StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { type Check, setRow, type Write } from "../../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { type Loss, recoveryKeys, type RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import { storeFault } from "../../../../lib/store/faults/store_fault.ts";
import type { StopReason } from "../../../../lib/failures/stop_reasons.ts";
import { payloadsPerRead } from "../../../../lib/memory.ts";
import { readStates } from "../../attempts/delivery_state.ts";
import { endingOf } from "../../history/status.ts";
import { PROGRESS_OF } from "../selection.ts";
import { heldBy, type Target } from "../../model/target.ts";
import { setHold, withHold } from "../../order/holds.ts";
import { dueRetries } from "../replay/due_retries.ts";
import { behind, end, losses, lossOf, type Lost } from "./losses.ts";
import { type NextEvents, nextStored } from "./next_stored.ts";
import { checkName } from "../../pipeline/record_batch.ts";
import {
  checksOf,
  fit,
  MAX_ATTEMPTS_OF_DELIVERY,
  mayBeUnderWay,
  newRuns,
  type Queued,
  type ReplayDeps,
  withState,
} from "../replay/replay.ts";

/** Queued events that may wait for their attempt: a few at first, for the endpoint may still be broken. */
const FEW_OPEN = 24, MAX_OPEN = 48;
/** Events of an ordered endpoint that it looks at. Some of them may wait for long. */
const MAX_WATCHED = 200;
/** More in one commit would hold up the commits of others. */
const MAX_QUEUED = 24;
/** So many failures in a row stop it. */
const FAILURES_TO_STOP = 10;
/** Its row stays for so long after the last change: its events are gone by then. */
export const KEPT_MS = REPLAY_WINDOW_MS;

/** `moved`: go on. `outrun`: a line has changed, do it again. `waits`: look again later. `over`: there is nothing to do here, or another instance does it. */
export type Step = "moved" | "outrun" | "waits" | "over";

export async function step(
  { endpoint, id }: Pick<RecoveryRow, "endpoint" | "id">,
  d: ReplayDeps,
): Promise<Step> {
  const key = recoveryKeys.recovery(endpoint, id);
  const { value: row, versionstamp } = await d.kv.get(key);
  if (row?.state !== "running") return "over";
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint);
  const off = target === null || target.row.deleted_at !== null
    ? "deleted"
    : target.row.enabled
    ? null
    : "disabled";
  const allQueued = row.from >= end(row);
  if (target?.row.holds?.[id] !== undefined && (allQueued || off !== null)) {
    await setHold(endpoint, id, 0, d);
    d.poke();
  }
  if (off !== null) return await commit(ended(row, "stopped", off));
  if (row.pages !== undefined) {
    const { written, read } = row.pages;
    if (!allQueued) {
      if (target!.row.holds?.[id] === undefined) {
        const { checks, writes } = await withHold(
          { checks: [], writes: [] },
          endpoint,
          id,
          d.now() + KEPT_MS,
          d,
        );
        return await commit(row, checks, writes).finally(d.directory.invalidate);
      }
      const [after, checks, writes] = await next({ ...row, open: [] }, target!, MAX_QUEUED, d).catch(letGo);
      writes.push(
        setRow(recoveryKeys.recoveryPage(endpoint, id, written), after.open, { expireIn: KEPT_MS }),
      );
      return await commit(
        { ...after, open: row.open, pages: { written: written + 1, read } },
        checks,
        writes,
      );
    }
    if (read < written && row.open.length < MAX_WATCHED) {
      const page = await d.kv.get(recoveryKeys.recoveryPage(endpoint, id, read));
      const after = { ...row, open: [...row.open, ...page.value ?? []], pages: { written, read: read + 1 } };
      return await commit(after, [], [{ op: "delete", key: page.key }]);
    }
    const now = await counted(row, d);
    if (now.open.length === 0 && read === written) return await commit(done(now));
    return now.open.length < row.open.length ? await commit(now) : "waits";
  }

  const room = Math.min(MAX_OPEN, FEW_OPEN + row.delivered);
  let now = row;
  if (allQueued || row.open.length > room / 2) {
    now = await counted(row, d);
    if (now.failures >= FAILURES_TO_STOP && await isFailing(target!, d)) {
      return await commit(ended(now, "stopped", "failing"));
    }
    if (now.open.length > (allQueued ? 0 : room / 2)) {
      const tells = now.open.length < row.open.length && d.now() - row.updated_at >= SECOND_MS;
      if (tells) await commit(now);
      return "waits";
    }
    if (allQueued) return await commit(done(now));
  }
  if (heldBy(target!) !== null) return "waits";
  // The recovery's first success may begin a catch-up, which sends the same retries.
  const catchUp = row.resend && row.what.includes("failing")
    ? await d.kv.get(catchUpKeys.run(endpoint))
    : null;
  if (catchUp?.value?.state === "running" && catchUp.value.not_before <= d.now()) return "waits";
  const guards = catchUp === null ? [] : [{ key: catchUp.key, versionstamp: catchUp.versionstamp }];
  const most = Math.min(payloadsPerRead(MAX_QUEUED, d), room - now.open.length);
  const [after, checks, writes] = await next(now, target!, most, d, guards);
  return await commit(after, [...guards, ...checks], writes);

  /** A fault of ours that may never pass does not hold up a whole endpoint. The next step holds the lines again. */
  async function letGo(error: unknown): Promise<never> {
    if (storeFault(error) === null && !(error instanceof ApiError)) await setHold(endpoint, id, 0, d);
    throw error;
  }

  async function commit(after: RecoveryRow, checks: Check[] = [], writes: Write[] = []): Promise<Step> {
    const settled = await d.committer.commit({
      checks: [{ key, versionstamp }, ...checks],
      writes: [...writes, ...recoveryWrites({ ...after, updated_at: d.now() })],
    });
    if (settled.ok) {
      if (writes.length > 0) d.poke();
      return after.state === "running" ? "moved" : "over";
    }
    // A delivery has changed: look again. If it is the recovery itself, somebody else goes on with it.
    if ((await d.kv.get(key)).versionstamp !== versionstamp) return "over";
    return after.pages === undefined ? "moved" : "outrun";
  }
}

/** Requests that were in flight when the receiver asked for a pause have failed together. Its health counts them once. */
async function isFailing({ row }: Target, d: Pick<ReplayDeps, "kv">): Promise<boolean> {
  if (row.throttle === undefined) return true;
  const health = await d.kv.get(endpointKeys.health(row.id));
  return (health.value?.consecutive_failures ?? 0) >= FAILURES_TO_STOP;
}

export const recoveryWrites = (row: RecoveryRow): Write[] => [
  setRow(recoveryKeys.recovery(row.endpoint, row.id), row, { expireIn: KEPT_MS }),
  row.state === "running"
    ? setRow(recoveryKeys.running(row.endpoint, row.id), true, { expireIn: KEPT_MS })
    : { op: "delete", key: recoveryKeys.running(row.endpoint, row.id) },
];

const ended = (
  row: RecoveryRow,
  state: "done" | "stopped",
  stopped_by: StopReason | null = null,
): RecoveryRow => ({
  ...row,
  state,
  stopped_by,
});

/** What others have delivered meanwhile was none of its events. */
const done = (row: RecoveryRow): RecoveryRow => ({ ...ended(row, "done"), count: row.queued + row.gone });

/** With what became of its open events. */
export async function counted(row: RecoveryRow, d: Pick<ReplayDeps, "kv">): Promise<RecoveryRow> {
  const states = await readStates(d.kv, row.endpoint, row.open);
  let { queued, delivered, failed, gone, failures } = row;
  const open = row.open.filter((_, i) => {
    const state = states[i]!.row;
    if (state !== null && state.attempt < state.first) return true;
    const result = state && PROGRESS_OF[endingOf(state)];
    if (result === "delivered") delivered++, failures = 0;
    else if (result === "gone") queued--, gone++;
    else failed++, failures++;
    return false;
  });
  return { ...row, open, queued, delivered, failed, gone, failures };
}

/** Queues the next events: as many as there is room for, and as one commit takes. */
async function next(
  row: RecoveryRow,
  target: Target,
  room: number,
  d: ReplayDeps,
  otherChecks: readonly Check[] = [],
): Promise<NextEvents> {
  if (row.stored) return await nextStored(row, target, room, d);
  const page: Lost[] = [];
  for await (const lost of losses(d.kv, row.endpoint, row, row.from, room)) {
    if (page.push(lost) === room) break;
  }
  const { events, taken } = await loadLeadingEvents(d.kv, page.map(({ event }) => event));
  const stored = [...events.values()], [unread] = page.splice(taken);
  const fitting = new Set((await fit(target, stored, d)).map((event) => event.key));
  const states = new Map((await statesOf(target, stored, d)).map((one) => [one.event.key, one]));
  const queued: Queued[] = [], missing: EventKey[] = [], checked = new Set(otherChecks.map(checkName));
  const due = row.resend && await dueRetries(row.endpoint, [...states.values()], d);
  let from = unread?.event ?? (page.length < room ? end(row) : behind(page.at(-1)!.event)), gone = 0;
  for (const { event, loss } of page) {
    const found = states.get(event), fits = fitting.has(event);
    if (found === undefined) { // nobody knows its type any more
      if (row.types === null) missing.push(event);
      continue;
    }
    if (!isWanted(found, loss, row) || due?.has(event)) continue;
    // What the filter cannot judge stays lost, until the filter is simpler.
    const stays = !fits && (await d.matcher.verdict(found.event, target.row))?.rule === "filter_too_costly";
    if (fits || loss === "missed" && !stays) { // what was missed needs an end in any case (J1)
      const names = checksOf(row.endpoint, event, found.state).map(checkName);
      if (orderOf(target.row) !== null) {
        names.push(`line ${found.event.kind} ${found.event.tenant} ${found.event.owner}`);
      }
      if (checked.union(new Set(names)).size >= d.checksPerCommit) { // its own row is checked, too
        from = event;
        break;
      }
      for (const name of names) checked.add(name);
      // Without a payload it ends by itself, as `event_unavailable`.
      queued.push(fits || found.event.body === null ? found : { ...found, cancelled: true });
    }
    if (!fits) gone++;
  }
  const { checks, writes } = await newRuns(target, queued, d);
  for (const event of missing) writes.push({ op: "delete", key: recoveryKeys.missed(row.endpoint, event) });
  const opened = queued.flatMap(({ event }) => fitting.has(event.key) ? event.key : []);
  const after = {
    ...row,
    from,
    open: [...row.open, ...opened],
    queued: row.queued + opened.length,
    gone: row.gone + gone + missing.length,
  };
  return [after, checks, writes];
}

/** Whether it still is lost, now that its state was read with what the commit checks. */
const isWanted = ({ event, state }: Queued, loss: Loss, row: RecoveryRow): boolean =>
  (row.types === null || takes(row.types, event.type)) &&
  lossOf(state.row, loss === "missed", row) !== null &&
  (state.row?.attempt ?? 0) < MAX_ATTEMPTS_OF_DELIVERY;

/**
 * Of an event that was missed, and that nobody can be trying for the first time, only a replay can write a state. So all of these share one
 * check of the endpoint's `replays` row.
 */
async function statesOf(target: Target, events: readonly StoredEvent[], d: ReplayDeps): Promise<Queued[]> {
  const { versionstamp: replays } = await d.kv.get(recoveryKeys.replays(target.row.id)); // before the states
  const now = d.now();
  return (await withState(target, events, d)).map((one) =>
    one.state.row !== null || mayBeUnderWay(one, target, now)
      ? one
      : { ...one, state: { ...one.state, replays } }
  );
}
