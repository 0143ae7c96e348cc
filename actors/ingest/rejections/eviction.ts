/**
 * Fair eviction from a full row of rejections. The victim is an old entry of the most frequent error of the
 * noisiest key of the noisiest account, so a flood displaces only itself. Pure.
 */
import { HOUR_MS } from "../../../lib/limits.ts";
import { storedBytes } from "../../../lib/store/commit/measure.ts";
import { MAX_BLOCK_BYTES } from "../../../lib/store/kv.ts";
import type { Rejection } from "../../../lib/store/rows/rejections.ts";

/** An entry counts repeats for at most this long, so the count for a range of time is off by no more. */
const MAX_MERGED_MS = HOUR_MS;

/** Equal for the same mistake, whichever tenant it was made for. */
export const errorOf = ({ type, code, field, reason }: Rejection): string =>
  `${type}\n${code}\n${field}\n${reason}`;

/** Equal for entries that may be counted as one. */
export const signatureOf = (entry: Rejection): string =>
  `${entry.key_id}\n${entry.tenant}\n${entry.tenant_id}\n${errorOf(entry)}`;

export const merged = (older: Rejection, newer: Rejection): Rejection => ({
  ...newer,
  first_at: Math.min(older.first_at, newer.first_at),
  count: older.count + newer.count,
});

/** The committer's estimate, or more: V8 may store any string that was cut from a wide one in two bytes a character. */
const bytesOf = (entry: Rejection): number => Math.max(storedBytes(entry), 2 * JSON.stringify(entry).length);

const largestGroup = <T>(items: readonly T[], nameOf: (item: T) => string): T[] =>
  Map.groupBy(items, nameOf).values().reduce((most, group) => group.length > most.length ? group : most);

/**
 * @param entries oldest first
 * @returns those that fit into a row, and the time of the latest one that no other could count, or 0
 */
export function evictToFit(entries: readonly Rejection[]): { entries: Rejection[]; droppedAt: number } {
  const slots = entries.map((entry) => ({ entry, error: errorOf(entry), bytes: bytesOf(entry) }));
  let bytes = slots.reduce((sum, slot) => sum + slot.bytes, 0), droppedAt = 0;
  while (bytes > MAX_BLOCK_BYTES) {
    const ofAccount = largestGroup(slots, ({ entry }) => entry.sender);
    const ofKey = largestGroup(ofAccount, ({ entry }) => entry.key_id);
    const ofError = largestGroup(ofKey, ({ error }) => error);
    const repeats = largestGroup(ofError, ({ entry }) => entry.tenant_id ?? ` ${entry.tenant}`);
    // Merging two repeats loses no count, so it is preferred to dropping the oldest.
    const heir = repeats.findIndex(({ entry }, i) =>
      i > 0 && entry.at - repeats[i - 1]!.entry.first_at <= MAX_MERGED_MS
    );
    const victim = repeats[Math.max(0, heir - 1)]!;
    if (heir === -1) droppedAt = Math.max(droppedAt, victim.entry.at);
    else repeats[heir]!.entry = merged(victim.entry, repeats[heir]!.entry);
    slots.splice(slots.indexOf(victim), 1);
    bytes -= victim.bytes;
  }
  return { entries: slots.map(({ entry }) => entry), droppedAt };
}
