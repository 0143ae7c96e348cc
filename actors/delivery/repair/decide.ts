/**
 * Decides what becomes of deliveries that have neither a result nor a job. A delivery is sent only if the store shows
 * that it was matched, and that nothing has ended it since (S1, R1). This file only reads.
 */
import { ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { attemptsIn, readAttempts } from "../attempts/attempt_store.ts";
import { withoutForward } from "../attempts/early_retries.ts";
import { ofDeletedOwners } from "../matching/erased_events.ts";
import { afterCancellations } from "../model/cancellations.ts";
import { EndpointHistory } from "./endpoint_history.ts";
import type { Pace } from "./pace.ts";
import type { Doubt } from "./report.ts";
import { awaitsAttempt, type CheckedEvent, type Suspect } from "./suspects.ts";

/** `send`: queue the item. `unblock`: send nothing, and let the owner's later events go on. */
export type Remedy = { kind: "send"; item: DeliverItem } | { kind: "unblock" };

export interface Decision {
  suspect: Suspect;
  remedy: Remedy | null;
  doubt: Doubt | null;
}

interface DecideDeps {
  kv: Kv;
  now(): number;
  horizon(): number;
}

/** @param suspects at least one, all of the same endpoint */
export async function decide(suspects: readonly Suspect[], d: DecideDeps, pace: Pace): Promise<Decision[]> {
  const { row } = suspects[0]!.target, events = suspects.flatMap(({ event }) => event ?? []);
  const since = events.reduce((oldest, { at }) => Math.min(oldest, at), d.now());
  const history = await EndpointHistory.read(d.kv, row, since, pace);
  const isAvailable = await availability(events, d);
  const decisions: Decision[] = [];
  for (const suspect of suspects) {
    const { position } = suspect, hasPlace = typeof position === "object";
    const isWanted = suspect.event !== null && isAvailable(suspect.event) &&
      (hasPlace || awaitsAttempt(suspect));
    const next = isWanted ? await nextAttempt(suspect, history, d.kv) : null;
    const doubt = typeof next === "string" ? next : null;
    // A gap in doubt is left to `order/tend.ts`. A person may replay the event in order until then.
    const unblocks = hasPlace || position === "unseen" && doubt === null;
    const remedy: Remedy | null = next !== null && typeof next === "object"
      ? { kind: "send", item: next }
      : unblocks
      ? { kind: "unblock" }
      : null;
    decisions.push({ suspect, remedy, doubt });
    await pace.step(1);
  }
  return decisions;
}

/** @returns whether an event is neither erased, nor past its retention, nor of a deleted tenant or owner. */
async function availability(
  events: readonly CheckedEvent[],
  d: DecideDeps,
): Promise<(event: CheckedEvent) => boolean> {
  const deleted = await ofDeletedOwners(d.kv, events);
  const tenants = [...new Set(events.flatMap(({ tenant }) => tenant ?? []))];
  const rows = await getAll(d.kv, tenants.map(tenantKeys.tenant));
  const daysOf = new Map(tenants.map((id, i) => [id, rows[i]!.value?.policy.retention.events_days]));
  return ({ key, erased, tenant, at }) => {
    const days = tenant === null ? Infinity : daysOf.get(tenant);
    return !erased && !deleted.has(key) && days !== undefined &&
      d.horizon() - at <= Math.min(REPLAY_WINDOW_MS, days * DAY_MS);
  };
}

/** The item that the lost job held. Null: there was none. */
async function nextAttempt(
  suspect: Suspect,
  history: EndpointHistory,
  kv: Kv,
): Promise<DeliverItem | Doubt | null> {
  const { state: { row: state }, position, target: { row: { id: endpoint } } } = suspect,
    event = suspect.event!;
  const [last = null] = await readAttempts(kv, endpoint, state?.ids.slice(-1) ?? []);
  const hasPlace = typeof position === "object", isReplay = state !== null && state.attempt < state.first;
  if (state === null && !hasPlace) {
    const matched = history.matched(event);
    if (matched !== true) return matched || null;
    if (history.mayHaveShortenedRetention(event)) {
      const { value: oldest } = await attemptsIn(kv, endpoint).next();
      if (oldest === undefined || ulidTime(oldest.event) > event.at) return "retention";
    }
  }
  // A skip or a recovery may open a run just to cancel it.
  if (history.mayHaveCancelled(last?.created_at ?? event.at, isReplay && !hasPlace)) return "cancelled";
  if (hasPlace) return withoutForward(position.item);
  if (isReplay && !suspect.matches) return "rules_changed";
  const first = state?.first ?? 1;
  const { key, id, type, low } = event;
  // No cancellation has followed its last attempt, so a resend has followed them all.
  const resent = first > 1 && afterCancellations(suspect.target.row);
  const item = {
    event: key,
    id,
    type,
    attempt: first,
    first,
    replay: isReplay,
    ...low && { low },
    ...resent,
  };
  if (state === null || isReplay) return item;
  return last === null ? "retention" : retryAfter(last, item);
}

/** The retry keeps its number, its place in the schedule and its due time (C1). */
function retryAfter(last: AttemptRow, item: DeliverItem): DeliverItem | null {
  const { next_attempt_at: due, created_at: failed_at, early_attempts } = last, attempt = last.attempt + 1;
  if (due === null) return null;
  const backoff = { attempt, failed_at, due };
  return { ...item, attempt, replay: item.first > 1, backoff, ...early_attempts && { early_attempts } };
}
