/**
 * Which table holds a key (`queue.sql`), as far as this process knows.
 *
 * - single: the store has only the table `rows`.
 * - moving: it also has `queue`, and `queue_mover.ts` fills it. Reads cover both, and the server routes each write.
 * - split: each family has its table, and statements name it.
 *
 * The statements of the first two states are right in all three. Only a failover or a restore takes a store back, so
 * each new session reads the state again.
 */
export type Table = "history" | "queue" | "both";

/** Returns a `ReleaseRow` as JSON, whichever columns the table has. */
export const READ_RELEASE = "select to_jsonb(r)::text as release from pylota_store.release r";

export interface ReleaseRow {
  schema_version: number;
  revision?: number;
  queue_families?: string[];
  /** As the session prints a `bytea`. */
  moved_before?: string;
}

/** The byte 255 in both formats of `bytea_output`. */
const ALL_MOVED: readonly unknown[] = ["\\xff", "\\377"];

/** The first part of an encoded key. Empty if that is no string. */
export const familyOf = (encoded: string): string =>
  encoded[0] === "\x02" ? encoded.slice(1, encoded.indexOf("\x00")) : "";

export class Layout {
  state: "single" | "moving" | "split" = "single";
  /** Why the layout stays single, as `migrate` last reported it. */
  obstacle: string | null = null;
  #queueFamilies: ReadonlySet<string> = new Set();

  /** @param rows of `READ_RELEASE` */
  update(rows: readonly (readonly unknown[])[]): void {
    const { queue_families, moved_before }: Partial<ReleaseRow> = JSON.parse(String(rows[0]?.[0] ?? "{}"));
    this.state = moved_before === undefined
      ? "single"
      : ALL_MOVED.includes(moved_before)
      ? "split"
      : "moving";
    this.#queueFamilies = new Set(queue_families);
  }

  tableOf(family: string): Table {
    if (this.state !== "split") return "both";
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
