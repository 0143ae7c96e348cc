/** Streams of events that a search may want, newest first. Each reads only as far as its caller asks. */
import { type EventKey, ulidTime } from "../../lib/ids.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import { eventsIn, keysOfScope } from "../../lib/store/events/event_index.ts";
import { eventRowOf, type StoredRow } from "../../lib/store/events/event_row.ts";
import { after, within } from "../../lib/store/key.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";

/** What can be known of an event without its row. */
export type Names = Pick<StoredRow, "type" | "owner" | "identity" | "item_types"> & {
  channels?: string[] | undefined;
};

export interface Candidate {
  /** An event's key. With `isMark`, a position: the stream has nothing more at or above it. */
  key: EventKey;
  isMark?: true;
  /** How many candidates it counts as in a search's budget. Default: 1. */
  weight?: number;
  names?: Names;
  row?: StoredRow;
}

export type Candidates = AsyncIterable<Candidate> | Iterable<Candidate>;

/** Every event of a scope. Those of a tenant or a partner come from blocks, without their rows. */
export async function* eventsOfScope(kv: Kv, scope: Scope, range: Range): AsyncGenerator<Candidate> {
  const newestFirst = { ...range, reverse: true };
  if (scope.level === "platform") {
    for await (const { key, row } of eventRows(kv, newestFirst)) yield { key, names: row, row };
    return;
  }
  const family = scope.level === "tenant"
    ? eventKeys.eventsOfTenant(scope.tenant)
    : eventKeys.eventsOfPartner(scope.partner);
  for await (const names of eventsIn(kv, family, newestFirst)) yield { key: names.key, names };
}

/** Unix ms. Null: the scope has no event. */
export async function oldestEventAt(kv: Kv, scope: Scope): Promise<number | null> {
  for await (const key of keysOfScope(kv, scope, {})) return ulidTime(key);
  return null;
}

/** A read grows to so many rows while they are small. Others wait for the store meanwhile (F1). */
const FIRST_READ_ROWS = 16, MAX_READ_ROWS = 64, READ_BYTES = 128 * 1_024;

/** The rows of all events in a range. */
export async function* eventRows(
  kv: Kv,
  { from = "", to, reverse = false, maxRead = MAX_READ_ROWS }: Range,
): AsyncGenerator<{ key: EventKey; row: StoredRow }> {
  if (to !== undefined && from >= to) return;
  // A number sorts behind all texts.
  let start = within(eventKeys.events(), from), end = within(eventKeys.events(), to ?? 0);
  for (let limit = FIRST_READ_ROWS;;) {
    const entries = await Array.fromAsync(kv.list({ start, end }, { reverse, limit, batchSize: limit }));
    let bytes = 1;
    for (const { key: [, key], value } of entries) {
      bytes += (value instanceof Uint8Array ? value : value.body as Uint8Array | null)?.length ?? 0;
      yield { key: key as EventKey, row: eventRowOf(key as EventKey, value)! };
    }
    if (entries.length < limit) return;
    if (reverse) end = entries.at(-1)!.key;
    else start = after(entries.at(-1)!.key);
    limit = Math.min(maxRead, Math.ceil(limit * READ_BYTES / bytes));
  }
}
