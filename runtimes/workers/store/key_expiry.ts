/**
 * Expires the idempotency keys of single events by a daily scan. An index row for each would be billed when it is
 * written and when it is deleted, and a thousand rows read cost as much as one written.
 *
 * Such a row holds its event's time (`event_pointer.ts`). The scan's position is stored, so it survives an eviction.
 */
import { Buffer } from "node:buffer";
import { DAY_MS } from "../../../lib/limits.ts";
import { boundsOf } from "../../../lib/store/drivers/key_bytes.ts";
import { IDEMPOTENCY_TTL_MS } from "../../../lib/store/ends.ts";
import { EVENT_AT } from "../../../lib/store/events/event_pointer.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { controlKeys, isCompactRequest } from "../../../lib/store/rows/control.ts";
import type { SqlValue } from "../platform.ts";

type Query = (query: string, ...values: (SqlValue | Uint8Array)[]) => SqlValue[][];

/** A ULID begins with its time. */
const TIME_BYTES = 6;
const { start, end } = boundsOf({ prefix: controlKeys.requests() });
const START = Buffer.from(start, "latin1"), END = Buffer.from(end, "latin1");

const CREATE =
  "create table if not exists pylota_key_scan (id integer primary key, next_key blob, due_at integer)";
const NEXT_PAGE = "select key from pylota_rows where key >= ? and key < ? order by key limit 1 offset ?";
const DELETE = `delete from pylota_rows where key >= ? and key < ? and expires_at is null
  and substr(bytes, ${EVENT_AT + 1}, ${TIME_BYTES}) <= ?`;

/** Whether the scan removes this row, which then needs no `expires_at`. */
export const expiresByScan = (key: KvKey, value: unknown): boolean =>
  isCompactRequest(key) && value instanceof Uint8Array;

export class KeyExpiry {
  constructor(readonly query: Query) {
    query(CREATE);
  }

  /** Scans the next `rows` keys, if a scan is due. @param now Unix ms @returns whether more are left */
  scanPage(now: number, rows: number): boolean {
    const [from = START, dueAt = 0] = this.query("select next_key, due_at from pylota_key_scan")[0] ?? [];
    if (now < (dueAt as number)) return false;
    const next = this.query(NEXT_PAGE, from, END, rows)[0]?.[0], newestExpired = Buffer.alloc(TIME_BYTES);
    newestExpired.writeUIntBE(now - IDEMPOTENCY_TTL_MS, 0, TIME_BYTES);
    this.query(DELETE, from, next ?? END, newestExpired);
    this.query(
      "insert or replace into pylota_key_scan values (1, ?, ?)",
      next ?? START,
      next ? 0 : now + DAY_MS,
    );
    return next !== undefined;
  }
}
