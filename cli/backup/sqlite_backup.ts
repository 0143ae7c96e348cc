/**
 * Copies the pages of a KV file that is in use, and checks the copy.
 *
 * The file is SQLite in WAL mode, so one read transaction sees one moment of it. SQLite's backup copies what
 * that transaction sees, in one step, and blocks no writer. KV's own list reads page by page and is no
 * snapshot. (`VACUUM INTO` would do, too, but Deno allows it with --allow-all alone.)
 */
import { backup, DatabaseSync } from "node:sqlite";
import { OperatorError } from "../../lib/errors.ts";

/** The copy could not be made; the message says why and what to do. Nothing was left behind. */
export class BackupError extends OperatorError {
  override name = "BackupError";
}

export interface Copied {
  bytes: number;
  /** Rows of the KV, queue messages not counted. */
  rows: number;
  /**
   * The newest version in it, 20 hex digits as KV shows them. The copy has every commit up to this one and
   * none after.
   */
  versionstamp: string;
}

/** How long to wait for whoever holds the file's locks. */
const BUSY_MS = 10_000;
/**
 * More pages than a file can have, so all go in one step. With several steps the copy would begin anew after
 * every commit between them.
 */
const ALL_PAGES = 2 ** 30;
const TABLES = ["kv", "data_version", "queue", "queue_running", "migration_state"];

/** @param draft an empty file. @throws BackupError when `from` is no KV file. */
export async function copyPages(from: string, draft: string): Promise<void> {
  const database = openToRead(from);
  try {
    database.exec(`PRAGMA busy_timeout = ${BUSY_MS}`);
    mustBeStore(database, from);
    await backup(database, draft, { rate: ALL_PAGES });
  } finally {
    database.close();
  }
}

/** Opens for reading alone. A service beside it is not held up, and the original cannot change. */
function openToRead(path: string): DatabaseSync {
  try {
    return new DatabaseSync(path, { readOnly: true });
  } catch (error) {
    throw new BackupError(`Cannot read ${path}: ${(error as Error).message}.`, { cause: error });
  }
}

function mustBeStore(database: DatabaseSync, path: string): void {
  let tables: unknown[];
  try {
    tables = database.prepare("SELECT name FROM sqlite_master").all().map((row) => row.name);
  } catch {
    tables = [];
  }
  if (!TABLES.every((name) => tables.includes(name))) {
    throw new BackupError(`Cannot copy ${path}: it is not a Deno KV file. Check the path.`);
  }
}

/**
 * Reads the copy from end to end, and makes it one file. In WAL mode it would need companions; KV sets that
 * mode again.
 */
export function inspect(path: string): Pick<Copied, "rows" | "versionstamp"> {
  const database = new DatabaseSync(path);
  try {
    database.exec("PRAGMA journal_mode = DELETE");
    const [check] = database.prepare("PRAGMA integrity_check(1)").all();
    if (check?.integrity_check !== "ok") {
      throw new BackupError(
        `Cannot use the copy: it is damaged (${check?.integrity_check}). Check the disk.`,
      );
    }
    const rows = database.prepare("SELECT count(*) AS n FROM kv").get()!.n as number;
    const version = database.prepare("SELECT max(version) AS n FROM data_version").get()!.n as number | null;
    // KV shows a version as ten bytes of which the last two are zero.
    return { rows, versionstamp: (version ?? 0).toString(16).padStart(16, "0") + "0000" };
  } finally {
    database.close();
  }
}
