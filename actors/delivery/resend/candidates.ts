/** The stored events that a resend or a replay may take: those that it names, or those of its window (R1). */
import { type EventTypes, inScope, takesEvent } from "../../../lib/events/match.ts";
import { type EventKey, ulidFloor } from "../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import { entriesOfScope } from "../../../lib/store/events/event_index.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import type { Target } from "../model/target.ts";
import { type ResendSelection, takesTime, takesType } from "./selection.ts";

export interface Search {
  target: Target;
  selection: ResendSelection;
  /** How many deliveries of each status are examined. */
  limit: number;
}

/** One request looks at so many entries of the index at most. */
const MAX_SCANNED = 50_000;
/** An index entry of another type costs so much less than an event that is read. */
const ENTRIES_PER_EVENT = 10;

export const seenBy = ({ row }: Pick<Target, "row">) => (event: StoredRow): boolean =>
  inScope({ ...event, about: null }, row);

/** Judges an entry of the event index, which may lack the type. */
export const mayTake = (
  { target, selection }: Omit<Search, "limit">,
  { type, item_types }: Partial<EventTypes>,
): boolean =>
  type === undefined || takesEvent(target.row.events, { type, item_types }) && takesType(selection, type);

export async function candidates(
  { target, selection, limit }: Search,
  d: { kv: Kv; now(): number },
): Promise<{ keys: EventKey[]; exact: boolean }> {
  const scope = scopeOfEndpoint(target.row), { event_ids, since = 0, until } = selection;
  if (event_ids !== undefined) {
    const named = new Set(await keysOfIds(d.kv, event_ids, scope, seenBy(target)));
    return { keys: [...named].filter((key) => takesTime(selection, key)), exact: true };
  }
  const from = Math.max(since, d.now() - REPLAY_WINDOW_MS), keys: EventKey[] = [];
  const to = until === undefined ? until : ulidFloor(Math.max(from, until));
  let entries = Math.min(MAX_SCANNED, limit * ENTRIES_PER_EVENT);
  for await (
    const entry of entriesOfScope(d.kv, scope, { from: ulidFloor(from), to, reverse: true })
  ) {
    if (keys.length === limit || entries-- === 0) return { keys, exact: false };
    if (mayTake({ target, selection }, entry)) keys.push(entry.key);
  }
  return { keys, exact: true };
}
