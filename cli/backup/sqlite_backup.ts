/**
 * Copies the rows of a KV file that is in use, and checks the copy.
 *
 * The file is SQLite in WAL mode, so one read transaction sees one moment of it, and blocks no writer. A copy of its
 * pages would include free space, and the erased payloads in it. (`VACUUM INTO` would do, too, but Deno allows it
 * only with --allow-all.)
 */
import { DatabaseSync } from "node:sqlite";
import { OperatorError } from "../../lib/errors.ts";
import { isDamagedPage } from "../../lib/store/damage/damaged_row.ts";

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
export const BUSY_MS: number = 10_000;
const CACHE_KIB = 65_536;
const TABLES = ["kv", "data_version", "queue", "queue_running", "migration_state"];

/** @param draft an empty file, which the caller makes durable. @throws BackupError when `from` is no KV file. */
export function copyRows(from: string, draft: string): void {
  using source = openToRead(from);
  source.exec(`PRAGMA busy_timeout = ${BUSY_MS}; BEGIN`);
  mustBeStore(source, from, "copy");
  // A scan of a damaged table may skip rows without an error.
  mustBeIntact(source, "quick_check", from);
  using target = new DatabaseSync(draft);
  const { page_size } = source.prepare("PRAGMA page_size").get()!;
  target.exec(`PRAGMA page_size = ${page_size}; PRAGMA cache_size = -${CACHE_KIB}`);
  target.exec("PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF; BEGIN");
  const objects = source.prepare(
    "SELECT type, name, sql FROM sqlite_master WHERE name NOT GLOB 'sqlite_*' ORDER BY type != 'table'",
  ).all();
  // Indexes come before the rows, because building one later needs a temporary folder with room for a sort.
  for (const { sql } of objects) target.exec(sql as string);
  for (const { type, name } of objects) if (type === "table") copyTable(source, target, name as string);
  target.exec("COMMIT");
}

function copyTable(source: DatabaseSync, target: DatabaseSync, name: string): void {
  const table = `"${name.replaceAll('"', '""')}"`;
  // An empty blob that SQLite has returned may be bound as null.
  const values = source.prepare(`PRAGMA table_info(${table})`).all().map(({ notnull }) =>
    notnull ? "ifnull(?, x'')" : "?"
  );
  const rows = source.prepare(`SELECT * FROM ${table}`),
    insert = target.prepare(`INSERT INTO ${table} VALUES (${values})`);
  rows.setReadBigInts(true);
  for (const row of rows.iterate()) insert.run(...Object.values(row));
}

/** Only `integrity_check` compares the indexes with their tables. */
type Check = "quick_check" | "integrity_check";

/** The first damage that the check finds, in SQLite's words. Null: there is none. */
function damageOf(database: DatabaseSync, check: Check): string | null {
  try {
    const result = String(database.prepare(`PRAGMA ${check}(1)`).get()?.[check]);
    return result === "ok" ? null : result.split("\n").at(-1)!;
  } catch (error) {
    if (isDamagedPage(error)) return (error as Error).message;
    throw error;
  }
}

/** A service may run on the file meanwhile. @throws BackupError when it cannot be read at all */
export function damageOfFile(path: string, check: Check): string | null {
  using database = openToRead(path);
  try {
    database.exec(`PRAGMA busy_timeout = ${BUSY_MS}`);
    return damageOf(database, check);
  } catch (error) {
    throw new BackupError(`Cannot open the store file ${path}: ${(error as Error).message}.`, {
      cause: error,
    });
  }
}

function mustBeIntact(database: DatabaseSync, check: Check, what: string): void {
  const damage = damageOf(database, check);
  if (damage !== null) {
    throw new BackupError(`Cannot use ${what}: it is damaged (${damage}). Check the disk.`);
  }
}

/** Opens for reading alone. A service beside it is not held up, and the original cannot change. */
export function openToRead(path: string): DatabaseSync {
  try {
    return new DatabaseSync(path, { readOnly: true });
  } catch (error) {
    throw new BackupError(`Cannot read ${path}: ${(error as Error).message}.`, { cause: error });
  }
}

export function mustBeStore(database: DatabaseSync, path: string, verb: string): void {
  let tables: unknown[];
  try {
    tables = database.prepare("SELECT name FROM sqlite_master").all().map((row) => row.name);
  } catch (error) {
    if (/malformed/.test((error as Error).message)) {
      throw new BackupError(`Cannot ${verb} ${path}: it is damaged or incomplete. Use another copy of it.`);
    }
    tables = [];
  }
  if (!TABLES.every((name) => tables.includes(name))) {
    throw new BackupError(`Cannot ${verb} ${path}: it is not a Deno KV file. Check the path.`);
  }
}

/** Checks the copy from end to end. */
export function inspect(path: string): Pick<Copied, "rows" | "versionstamp"> {
  using database = new DatabaseSync(path);
  mustBeIntact(database, "integrity_check", "the copy");
  const rows = database.prepare("SELECT count(*) AS n FROM kv").get()!.n as number;
  const version = database.prepare("SELECT max(version) AS n FROM data_version").get()!.n as number | null;
  // KV shows a version as ten bytes of which the last two are zero.
  return { rows, versionstamp: (version ?? 0).toString(16).padStart(16, "0") + "0000" };
}
