/** Which table holds a key (`queue.sql`). The store has the list of the queue's families, so all releases route alike. */
import type { Connection } from "../../../../postgres/connection.ts";

export type Table = "history" | "queue" | "both";

export interface ReleaseRow {
  schema_version: number;
  revision?: number;
  queue_families?: string[];
  /** As the session prints a `bytea`. */
  moved_before?: string;
}

/** Reads the row as JSON, whichever columns the table has. Null: the table is empty. */
export async function readRelease(connection: Connection): Promise<ReleaseRow | null> {
  const [row] = await connection.rows("select to_jsonb(r)::text as release from pylota_store.release r");
  return row === undefined ? null : JSON.parse(row.release!);
}

/** The byte 255 in both formats of `bytea_output`. */
const ALL_MOVED: readonly unknown[] = ["\\xff", "\\377"];

/** Whether each family is in its table. */
export const isSplit = (release: ReleaseRow | null): boolean => ALL_MOVED.includes(release?.moved_before);

/** The first part of an encoded key. Empty if that is no string. */
export const familyOf = (encoded: string): string =>
  encoded[0] === "\x02" ? encoded.slice(1, encoded.indexOf("\x00")) : "";

export class Layout {
  #queueFamilies: ReadonlySet<string> = new Set();

  /** @returns false when the queue has not moved to its table on this server */
  update(release: ReleaseRow | null): boolean {
    if (isSplit(release)) this.#queueFamilies = new Set(release!.queue_families);
    return isSplit(release);
  }

  tableOf(family: string): Table {
    return this.#queueFamilies.has(family) ? "queue" : "history";
  }

  /** @param keys encoded, at least one */
  tableOfKeys(keys: readonly string[]): Table {
    const table = this.tableOf(familyOf(keys[0]!));
    return keys.every((key, i) => i === 0 || this.tableOf(familyOf(key)) === table) ? table : "both";
  }

  /** Takes encoded bounds. */
  tableOfRange(start: string, end: string): Table {
    const family = familyOf(start);
    return family !== "" && family === familyOf(end) ? this.tableOf(family) : "both";
  }
}
