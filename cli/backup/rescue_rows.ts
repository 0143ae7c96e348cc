/**
 * Copies the readable rows of a KV file that has damaged pages. A scan ends at such a page, so it resumes at the next key
 * that can be reached. The index of expiry times holds every key a second time, and so names the rows that are lost.
 */
import { Buffer } from "node:buffer";
import { DatabaseSync, type SQLInputValue, type StatementSync } from "node:sqlite";
import { isDamagedPage } from "../../lib/store/damage/damaged_row.ts";
import { decodeKey, encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { mustBeStore, openToRead } from "./sqlite_backup.ts";

type Row = { k: Uint8Array } & Record<string, SQLInputValue>;

const ROWS = "SELECT k, v, v_encoding, expiration_ms FROM kv";
const KEYS = "SELECT k FROM kv INDEXED BY kv_expiration_ms_idx ORDER BY expiration_ms";
/** No reader can decode this value, so a lost row is listed and remedied like any other damaged row. */
const LOST = { v: new Uint8Array([0xff]), v_encoding: 1, expiration_ms: -1 };

/**
 * @param draft a new, empty store file
 * @returns false if rows may be lost whose keys are not known either
 * @throws BackupError when `from` is no KV file, or its list of tables is damaged
 */
export function rescueRows(from: string, draft: string): boolean {
  using source = openToRead(from);
  using target = new DatabaseSync(draft);
  mustBeStore(source, from, "salvage");
  target.exec("PRAGMA synchronous = OFF; BEGIN");
  const insert = target.prepare(
    "INSERT OR IGNORE INTO kv (k, v, v_encoding, expiration_ms, version) VALUES (?, ifnull(?, x''), ?, ?, 0)",
  );
  /** @returns whether the row is new */
  const add = (row: Row): boolean => {
    const isWhole = row.v instanceof Uint8Array && [1, 3].includes(row.v_encoding as number) ||
      row.v_encoding === 2 && (row.v as Uint8Array)?.length === 8;
    const { v, v_encoding, expiration_ms } = isWhole ? row : LOST;
    return insert.run(row.k, v!, v_encoding!, typeof expiration_ms === "number" ? expiration_ms : -1)
      .changes > 0;
  };
  const isTableWhole = copyReachable(source, add);
  const has = target.prepare("SELECT 1 FROM kv WHERE k = ?"), one = source.prepare(`${ROWS} WHERE k = ?`);
  const addByKey = ({ k }: Row): true => {
    if (has.get(k) !== undefined) return true;
    scan(one, [k], add);
    add({ ...LOST, k });
    return true;
  };
  const isIndexWhole = scan(source.prepare(KEYS), [], addByKey);
  if (!isIndexWhole) scan(source.prepare(`${KEYS} DESC`), [], addByKey);
  target.exec("COMMIT");
  return isTableWhole || isIndexWhole;
}

/** @returns whether no damaged page was met */
function copyReachable(source: DatabaseSync, add: (row: Row) => boolean): boolean {
  const above = source.prepare(`${ROWS} WHERE k > ? ORDER BY k`);
  const below = source.prepare(`${ROWS} WHERE k <= ? ORDER BY k DESC`);
  let last: Uint8Array = new Uint8Array([0]);
  const advance = (row: Row): true => {
    if (add(row) && Buffer.compare(row.k, last) > 0) last = row.k;
    return true;
  };
  if (scan(above, [last], advance)) return true;
  for (let edge: Uint8Array | null = null; edge !== last;) {
    edge = last;
    for (const position of positionsAfter(edge)) {
      const isEnd = scan(above, [position], advance);
      if (!isEnd && last === edge) continue;
      scan(below, [position], add);
      break;
    }
  }
  return false;
}

/** Positions that are ever further behind a key. */
function* positionsAfter(key: Uint8Array): Generator<Uint8Array> {
  for (let i = key.length - 1; i >= 0; i--) {
    for (let byte = key[i]! + 1; byte < 256; byte++) yield Buffer.from([...key.subarray(0, i), byte]);
  }
}

/** Reads until `take` returns false. @returns false if a damaged page ended the scan */
function scan(statement: StatementSync, values: Uint8Array[], take: (row: Row) => boolean): boolean {
  try {
    for (const row of statement.iterate(...values)) if (isKey(row.k) && !take(row as Row)) break;
    return true;
  } catch (error) {
    if (isDamagedPage(error)) return false;
    throw error;
  }
}

/** A page that is partly overwritten yields rows of noise. */
function isKey(value: unknown): boolean {
  if (!(value instanceof Uint8Array) || value.length === 0) return false;
  const bytes = Buffer.from(value);
  try {
    return encodeKey(decodeKey(bytes)) === bytes.toString("latin1");
  } catch {
    return false;
  }
}
