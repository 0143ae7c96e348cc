/** Whether past events can be sent to an endpoint. The match function of fan-out decides (S1), within the replay window (R1). */
import { inScope } from "../../../../lib/events/match.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { type MemoryDeps, payloadsPerRead } from "../../../../lib/memory.ts";
import { withoutDeletedTenants } from "../../../../lib/store/events/deleted_tenants.ts";
import type { StoredRow } from "../../../../lib/store/events/event_row.ts";
import { loadLeadingEvents, type StoredEvent, unpack } from "../../../../lib/store/events/event_store.ts";
import { BULK_ROWS, type Kv } from "../../../../lib/store/kv.ts";
import { ofDeletedOwners } from "../../matching/erased_events.ts";
import type { Matcher } from "../../matching/matcher.ts";
import type { Target } from "../../model/target.ts";

export interface SendableDeps extends MemoryDeps {
  kv: Kv;
  now(): number;
  matcher: Matcher;
  windowOf(event: StoredEvent): Promise<number>;
}

export interface JudgedEvent {
  /** Without its payload. */
  event: StoredEvent;
  /** The size of the payload. */
  bytes: number;
  /** `unwanted`: not matched, or too old. `undecided`: the endpoint's filter is too costly for it. */
  verdict: "sendable" | "erased" | "unwanted" | "undecided";
}

export const seenBy = ({ row }: Pick<Target, "row">) => (event: StoredRow): boolean =>
  inScope({ ...event, about: null }, row);

/** Leaves out the events that are no longer stored. */
export async function judgeEvents(
  target: Target,
  keys: readonly EventKey[],
  d: SendableDeps,
): Promise<Map<EventKey, JudgedEvent>> {
  const judged = new Map<EventKey, JudgedEvent>(), isSeen = seenBy(target);
  // Only a filter, and the rules for the service's own events, look at a payload. That of another scope
  // is not read, so the time tells nothing of it.
  const needsPayload = (row: StoredRow): boolean =>
    row.kind === "platform" || !!target.row.filter && isSeen(row);
  for (let i = 0; i < keys.length;) {
    const rows = new Map<EventKey, StoredRow>(),
      page = keys.slice(i, i + payloadsPerRead(BULK_ROWS, d));
    const { events, taken } = await loadLeadingEvents(d.kv, page, (row, key) => {
      rows.set(key, row);
      return needsPayload(row);
    });
    for (const [key, row] of rows) {
      if (!needsPayload(row)) events.set(key, await unpack(d.kv, key, row, false));
    }
    const deleted = await ofDeletedOwners(d.kv, events.values()), live = new Map(events);
    if (target.row.tenant_id === null) await withoutDeletedTenants(d.kv, live);
    for (const [key, event] of events) {
      const { erased, bodyBytes } = rows.get(key)!, isDeleted = deleted.has(key) || !live.has(key);
      const verdict = erased ? "erased" : isDeleted ? "unwanted" : await match(target, event, d);
      judged.set(key, { event: { ...event, body: null, extras: undefined }, bytes: bodyBytes, verdict });
    }
    i += taken;
  }
  return judged;
}

async function match({ row }: Target, event: StoredEvent, d: SendableDeps): Promise<JudgedEvent["verdict"]> {
  const refusal = await d.matcher.verdict(event, row);
  if (refusal !== null) return refusal.rule === "filter_too_costly" ? "undecided" : "unwanted";
  return event.at >= d.now() - await d.windowOf(event) ? "sendable" : "unwanted";
}

/** The keys of the events that can be sent, oldest first. */
export async function sendable(
  target: Target,
  keys: readonly EventKey[],
  d: SendableDeps,
): Promise<EventKey[]> {
  const judged = await judgeEvents(target, keys, d);
  return keys.filter((key) => judged.get(key)?.verdict === "sendable").sort();
}
