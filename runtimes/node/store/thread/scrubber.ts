/**
 * Removes what is left of erased values from the file and its log.
 *
 * `secure_delete` zeroes a value where it was last stored. But when SQLite rebalances a B-tree, it leaves copies of
 * moved rows in the unused middle of nearby pages, for about one row in fifty. So the rows around an erased key are
 * deleted and inserted again, which frees and zeroes those pages. They keep their versions, so no reader notices.
 */
import { Buffer } from "node:buffer";
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { inTransaction, prepareAll, retryWhileLocked, SQLITE_BUSY } from "./connection.ts";

/** How far the rewrite reaches on each side of a key. Commits wait for it. */
const REACH_ROWS = 256, REACH_BYTES = 2 * 2 ** 20;
/** Enough for the service's own reads to end. A backup takes longer, and the log is then truncated after it. */
const READER_WAIT_MS = 20;

const SQL = {
  before: `select k, length(v) as bytes from kv where k < ? order by k desc limit ${REACH_ROWS}`,
  from: `select k, length(v) as bytes from kv where k >= ? order by k limit ${REACH_ROWS}`,
  read: "select k, v, v_encoding, version, seq, expiration_ms from kv where k between ? and ? order by k",
  delete: "delete from kv where k between ? and ?",
  // An empty blob that SQLite has returned may be bound as null.
  insert:
    "insert into kv (k, v, v_encoding, version, seq, expiration_ms) values (?, ifnull(?, x''), ?, ?, ?, ?)",
};

export class Scrubber {
  readonly #sql: Record<keyof typeof SQL, StatementSync>;
  #logHasErased: boolean = false;

  constructor(readonly db: DatabaseSync) {
    this.#sql = prepareAll(db, SQL);
  }

  /**
   * Rewrites the rows around the first key, and around those close to it. After the last key it truncates the log.
   * @param encoded keys in ascending order, at least one
   * @returns how many of the keys are done
   */
  scrub(encoded: readonly string[]): number {
    const keys = encoded.map((key) => Buffer.from(key, "latin1"));
    const done = retryWhileLocked(() => inTransaction(this.db, "begin immediate", () => this.#rewrite(keys)));
    this.#logHasErased = true;
    if (done === keys.length) this.truncateLog();
    return done;
  }

  /** Does nothing unless the log may hold erased values. If it fails, the next call tries again. */
  truncateLog(): void {
    if (!this.#logHasErased) return;
    try {
      retryWhileLocked(() => {
        if (this.db.prepare("pragma wal_checkpoint(truncate)").get()!.busy === 0) return;
        throw Object.assign(new Error("database is locked"), { errcode: SQLITE_BUSY });
      }, READER_WAIT_MS);
      this.#logHasErased = false;
    } catch {
      // Another connection uses the log, or the disk is full.
    }
  }

  #rewrite(keys: readonly Buffer[]): number {
    const sql = this.#sql, reach = farthest(sql.from, keys[0]!);
    const close = keys.filter((key) => key.compare(reach) <= 0);
    const bounds = [farthest(sql.before, keys[0]!), farthest(sql.from, close.at(-1)!)];
    const rows = sql.read.all(...bounds);
    sql.delete.run(...bounds);
    for (const row of rows) sql.insert.run(...Object.values(row));
    return close.length;
  }
}

/** The last key within reach, in the direction that `neighbours` reads. */
function farthest(neighbours: StatementSync, key: Uint8Array): Uint8Array {
  let total = 0;
  const rows = neighbours.all(key) as { k: Uint8Array; bytes: number }[];
  return (rows.find(({ bytes }) => (total += bytes) >= REACH_BYTES) ?? rows.at(-1))?.k ?? key;
}
