/**
 * Listens to the file's queue, whose messages are wake-ups.
 *
 * Deno KV hands a message to one listener and deletes it. This listener reads a message when it is due and
 * deletes it only some seconds later, so it takes none from a Deno process on the same file, and every Node
 * process hears it. It also deletes what a Deno process had taken when it was killed.
 */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { inTransaction, prepareAll } from "./connection.ts";

/** How long a due message is left for other listeners. Deno KV takes its own within 100 ms. */
const GRACE_MS = 2_000;
/** Messages that are read, or deleted, at a time. */
const PAGE = 500;
/** A living Deno process moves the deadline of a message that it handles. */
const ABANDONED_AFTER_MS = 60_000;

const SQL = {
  due: `select ts, id, data from queue where ts <= ? order by ts, id limit ${PAGE}`,
  nextDue: "select min(ts) as ts from queue where ts > ?",
  delete: "delete from queue where ts = ? and id = ?",
  anyAbandoned: "select 1 from queue_running where deadline <= ? limit 1",
  deleteAbandoned: "delete from queue_running where deadline <= ?",
};

type Message = { ts: number; id: string; data: Uint8Array };

export class QueueListener {
  readonly #sql: Record<keyof typeof SQL, StatementSync>;
  /** Ids of the messages that were heard and are still in the table. */
  #heard = new Set<string>();

  constructor(readonly db: DatabaseSync, readonly hear: (messages: Uint8Array[]) => void) {
    this.#sql = prepareAll(db, SQL);
  }

  /** Does not wait for a lock. @returns when to poll again, Unix ms, unless a message is added before. */
  poll(now: number): number {
    const due = this.#sql.due.all(now) as Message[];
    const unheard = due.filter(({ id }) => !this.#heard.has(id));
    this.#heard = new Set(due.map(({ id }) => id));
    if (unheard.length > 0) this.hear(unheard.map(({ data }) => data));

    // Each deletion costs an fsync, so it waits until it covers some seconds. A full page hides later messages.
    const full = due.length === PAGE;
    if (full) this.#delete(due);
    else if (due.some(({ ts }) => ts <= now - 2 * GRACE_MS)) {
      this.#delete(due.filter(({ ts }) => ts <= now - GRACE_MS));
    }
    const abandonedAt = now - ABANDONED_AFTER_MS;
    if (this.#sql.anyAbandoned.get(abandonedAt) !== undefined) this.#sql.deleteAbandoned.run(abandonedAt);
    return full ? now : this.#sql.nextDue.get(now)!.ts as number | null ?? Infinity;
  }

  #delete(messages: Message[]): void {
    inTransaction(this.db, "begin immediate", () => {
      for (const { ts, id } of messages) this.#sql.delete.run(ts, id);
    });
  }
}
