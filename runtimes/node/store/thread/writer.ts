/**
 * Applies commits, and deletes expired rows.
 *
 * W1: a thread can die between a commit and its response. So each commit also writes a marker, and a commit that
 * is sent again is applied only if the marker is not its own. The marker is a further row of `data_version`, of
 * which Deno KV reads only row 0. Both are on one page, so the marker adds no write to the disk.
 *
 *   k = 0            version = the file's newest
 *   k = writerId     version = that of this writer's last commit     seq = the id of that call
 */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { FrameReader } from "../frames.ts";
import { CHECK, type Committed, DELETE, NO_VERSION, PEEK, SET } from "../protocol.ts";
import { inTransaction, prepareAll, retryWhileLocked } from "./connection.ts";
import { EXPIRY_OFFSET_MS } from "../../../../lib/store/drivers/embedded.ts";

/** The caller then retries for 4 s (`lib/store/faults/patience.ts`), so a commit fails about as soon as on Deno KV. */
const COMMIT_LOCK_WAIT_MS = 1_000;
/** A writer's first commit deletes all markers but those of the latest writers. */
const MARKERS_KEPT = 64;
/** Rows deleted in one transaction, so that commits do not wait long behind it. */
const EXPIRED_PER_COMMIT = 500;

const SQL = {
  versionOfKey: "select version from kv where k = ?",
  nextVersion: "update data_version set version = version + 1 where k = 0 returning version",
  set:
    `insert into kv (k, v, v_encoding, expiration_ms, version) values (?, ?, ?, ?, ?) on conflict (k) do update
    set v = excluded.v, v_encoding = excluded.v_encoding, expiration_ms = excluded.expiration_ms,
    version = excluded.version`,
  delete: "delete from kv where k = ?",
  // The schedule is Deno KV's default. A Deno process that takes the message parses both lists.
  enqueue: `insert into queue (id, data, ts, backoff_schedule, keys_if_undelivered)
    values (lower(hex(randomblob(16))), ?, ?, '[100,1000,5000,30000,60000]', '[]')`,
  mark: "replace into data_version (k, version, seq) values (?, ?, ?)",
  markedVersion: "select version from data_version where k = ? and seq = ?",
  pruneMarkers: `delete from data_version where k in
    (select k from data_version where k > 0 order by version desc limit -1 offset ${MARKERS_KEPT})`,
  anyExpired: "select 1 from kv where expiration_ms between ? and ? limit 1",
  deleteExpired: `delete from kv where k in
    (select k from kv where expiration_ms between ? and ? limit ${EXPIRED_PER_COMMIT})`,
};

export class Writer {
  readonly #sql: Record<keyof typeof SQL, StatementSync>;
  #pruned = false;

  /** @param onEnqueue called inside the transaction of a commit that adds to the queue */
  constructor(readonly db: DatabaseSync, readonly writerId: number, readonly onEnqueue: () => void) {
    this.#sql = prepareAll(db, SQL);
  }

  /** @returns the commit's version, or `NO_VERSION` if a check failed. */
  commit(frame: ArrayBuffer, callId: number): Committed {
    const apply = (): Committed => this.#apply(new FrameReader(frame), callId);
    return retryWhileLocked(() => inTransaction(this.db, "begin immediate", apply), COMMIT_LOCK_WAIT_MS);
  }

  /**
   * The version with which an earlier thread applied the call, or null. It needs no write lock: only this thread
   * writes the marker now.
   */
  appliedVersion(callId: number): number | null {
    const marker = retryWhileLocked(() => this.#sql.markedVersion.get(this.writerId, callId));
    return marker === undefined ? null : marker.version as number;
  }

  /** Deletes some expired rows, without waiting for a lock. @returns whether there may be more. */
  deleteExpired(now: number): boolean {
    const from = [0, EXPIRY_OFFSET_MS].find((from) =>
      this.#sql.anyExpired.get(from, from + now) !== undefined
    );
    if (from === undefined) return false;
    return inTransaction(this.db, "begin immediate", () => {
      this.#sql.nextVersion.get();
      return this.#sql.deleteExpired.run(from, from + now).changes > 0;
    });
  }

  /** A frame has its checks first, so nothing is written if one fails. */
  #apply(frame: FrameReader, callId: number): Committed {
    const sql = this.#sql;
    let version: number | undefined, peeked: number | undefined;
    while (!frame.done) {
      const tag = frame.byte();
      if (tag === CHECK || tag === PEEK) {
        const found = sql.versionOfKey.get(frame.bytes())?.version ?? NO_VERSION;
        if (tag === PEEK) peeked = found as number;
        else if (found !== frame.number()) return NO_VERSION;
        continue;
      }
      version ??= this.#takeVersion(callId);
      if (tag === SET) sql.set.run(frame.bytes(), frame.bytes(), frame.byte(), frame.number(), version);
      else if (tag === DELETE) sql.delete.run(frame.bytes());
      else {
        sql.enqueue.run(frame.bytes(), frame.number());
        this.onEnqueue();
      }
    }
    version ??= this.#takeVersion(callId);
    return peeked === undefined ? version : [version, peeked];
  }

  #takeVersion(callId: number): number {
    const version = this.#sql.nextVersion.get()!.version as number;
    this.#sql.mark.run(this.writerId, version, callId);
    if (!this.#pruned) this.#sql.pruneMarkers.run();
    this.#pruned = true;
    return version;
  }
}
