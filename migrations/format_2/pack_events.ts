/**
 * Rewrites the events that release 0.1.0 stored as objects into bytes. Their envelopes stay byte for byte (O3).
 *
 * Every event is read, because an application's `mod.ts` of that release never looked at the store's version. It may have
 * added its objects among later events.
 */
import type { EventKey } from "../../lib/ids.ts";
import { change } from "../../lib/store/commit/change.ts";
import { encodeEvent, encodeEventRow } from "../../lib/store/events/event_row.ts";
import { after, type KvKey } from "../../lib/store/key.ts";
import { type KvEntry, setRow, type Write } from "../../lib/store/kv.ts";
import { eventKeys, type EventRow } from "../../lib/store/rows/events.ts";
import type { Migration, MigrationDeps } from "../runner.ts";

type Row = KvEntry<unknown>;

/** A step ends when it has found so many objects, or has read so many events. */
export const EVENTS_PER_STEP = 200;
const MAX_READ_PER_STEP = 5_000;

const isPacked = ({ value }: { value: unknown }): boolean => value instanceof Uint8Array;
const keyOf = ({ key }: Row): EventKey => key[1] as EventKey;

export const packEvents: Migration<{ start: KvKey }> = {
  name: "event_rows",
  isNeedless: ({ version, raised_at }) => raised_at === undefined && version > 1,
  async step(d, cursor) {
    const prefix = eventKeys.events(), range = cursor === null ? { prefix } : { prefix, start: cursor.start };
    const old: Row[] = [];
    let rows = 0, last: KvKey | undefined;
    for await (
      const row of d.kv.list<unknown>(range, { limit: MAX_READ_PER_STEP, batchSize: EVENTS_PER_STEP })
    ) {
      rows++;
      last = row.key;
      if (!isPacked(row) && old.push(row) === EVENTS_PER_STEP) break;
    }
    await Promise.all(old.map((row) => pack(d, row)));
    return last === undefined ? null : { next: { start: after(last) }, rows };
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
