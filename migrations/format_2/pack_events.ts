/**
 * Rewrites the events that release 0.1.0 stored as objects into bytes. Their envelopes stay byte for byte (O3).
 *
 * That release could not share a store with a later one, so its events are the oldest. Where the oldest events are later
 * ones, the others are not read. An erased event proves nothing, because the erasure has rewritten its row. Any other store
 * is read to its end, for an application may have kept the `mod.ts` of that release.
 */
import type { EventKey } from "../../lib/ids.ts";
import { change } from "../../lib/store/commit/change.ts";
import { encodeEvent, encodeEventRow, eventRowOf } from "../../lib/store/events/event_row.ts";
import { after, type KvKey } from "../../lib/store/key.ts";
import { type KvEntry, setRow, type Write } from "../../lib/store/kv.ts";
import { eventKeys, type EventRow } from "../../lib/store/rows/events.ts";
import type { Migration, MigrationDeps } from "../runner.ts";

type Row = KvEntry<unknown>;

export const EVENTS_PER_STEP = 200;

const isPacked = ({ value }: { value: unknown }): boolean => value instanceof Uint8Array;
const keyOf = ({ key }: Row): EventKey => key[1] as EventKey;

export const packEvents: Migration<{ start: KvKey; hasOld: boolean }> = {
  name: "event_rows",
  isNeedless: ({ version, raised_at }) => raised_at === undefined && version > 1,
  async step(d, cursor) {
    const prefix = eventKeys.events(), range = cursor === null ? { prefix } : { prefix, start: cursor.start };
    const rows = await Array.fromAsync(d.kv.list<unknown>(range, { limit: EVENTS_PER_STEP }));
    const old = rows.filter((row) => !isPacked(row)), hasOld = cursor?.hasOld || old.length > 0;
    const isLater = (row: Row): boolean => !eventRowOf(keyOf(row), row.value)!.erased;
    if (rows.length === 0 || !hasOld && rows.some(isLater)) return null;
    await Promise.all(old.map((row) => pack(d, row)));
    return { next: { start: after(rows.at(-1)!.key), hasOld }, rows: rows.length };
  },
};

function pack({ kv, committer }: MigrationDeps, first: Row): Promise<void> {
  let tries = 0;
  return change(committer, keyOf(first), async () => {
    const found = tries++ === 0 ? first : await kv.get<unknown>(first.key);
    const isOld = found.value !== null && !isPacked(found);
    const unit = isOld ? { checks: [found], writes: writesOf(keyOf(first), found.value as EventRow) } : null;
    return { unit, result: undefined };
  });
}

function writesOf(key: EventKey, row: EventRow): Write[] {
  const { body } = row;
  // The whole envelope is stored, because the previous release does not know every head.
  const { value, chunks } = body instanceof Uint8Array
    ? encodeEvent(key, { ...row, body }, "plain", false)
    : { value: encodeEventRow(key, row), chunks: [] };
  return [
    setRow(eventKeys.event(key), value),
    ...chunks.map((chunk, i) => setRow(eventKeys.eventChunk(key, i), chunk)),
  ];
}
