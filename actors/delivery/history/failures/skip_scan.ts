/**
 * A skip scan over a family whose keys begin with an endpoint: it reads the last rows of each group and jumps over the
 * rest. So its cost follows the endpoints that have rows, and neither all endpoints nor all rows.
 */
import type { EventKey } from "../../../../lib/ids.ts";
import type { Prefix } from "../../../../lib/store/key.ts";
import type { Kv, KvEntry, KvListSelector } from "../../../../lib/store/kv.ts";

export interface Family<T> {
  prefix: Prefix<T>;
  /** How many parts of a key name its group: 2 for `["missed", "whk_1", "01K6…E"]`. */
  depth: number;
  /** No group is cut until the scan has read so many rows. */
  uncutRows: number;
  /** Replaces `GROUP_ROWS`. */
  groupRows?: number | undefined;
  eventsOf(row: KvEntry<T>): EventKey[];
}

export interface Group {
  prefix: Prefix<unknown>;
  /** In the reverse order of their rows. */
  events: EventKey[];
  /** It may have further rows, before those that were read. */
  isCut: boolean;
}

/** A group is cut once so many of its rows are read. Smaller groups share a read. */
export const GROUP_ROWS = 32;
const UNCUT_READ_ROWS = 250, MAX_READS = 2_000, MAX_ROWS = 70_000;

/** Null: there are too many groups for one request. */
export async function skipScan<T>(kv: Kv, family: Family<T>): Promise<Group[] | null> {
  const { prefix, depth, uncutRows, groupRows = GROUP_ROWS } = family, groups: Group[] = [];
  let selector: KvListSelector<T> = { prefix }, rowsInAll = 0, rowsInGroup = 0;
  for (let reads = 0, readRows = groupRows; reads < MAX_READS && rowsInAll < MAX_ROWS; reads++) {
    const limit = rowsInAll < uncutRows ? UNCUT_READ_ROWS : readRows;
    const rows: KvEntry<T>[] = await Array.fromAsync(
      kv.list(selector, { reverse: true, limit, batchSize: limit }),
    );
    for (const row of rows) {
      if (!groups.at(-1)?.prefix.every((part, i) => part === row.key[i])) {
        groups.push({ prefix: row.key.slice(0, depth), events: [], isCut: false });
        rowsInGroup = 0;
      }
      groups.at(-1)!.events.push(...family.eventsOf(row));
      rowsInGroup++;
    }
    if (rows.length < limit) return groups;
    rowsInAll += rows.length;
    const group = groups.at(-1)!, { key } = rows.at(-1)!;
    group.isCut = rowsInAll >= uncutRows && rowsInGroup >= groupRows;
    if (group.isCut && depth === prefix.length) return groups;
    // Reads grow while the groups are small, so that thousands of them take few round trips.
    readRows = group.isCut ? groupRows : Math.min(2 * readRows, UNCUT_READ_ROWS);
    selector = { prefix, end: group.isCut ? key.slice(0, depth) : key };
  }
  return null;
}
