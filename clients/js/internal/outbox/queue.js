/**
 * The events that the service has not accepted yet, in the order of their commits. A line is the events of one owner.
 *
 * - new: no response has covered it. A response deletes or holds each event of its batch, so the new events are
 *   exactly those after the last held one, and reading them never scans the held ones.
 * - held: it was refused, or an earlier event of its line was. Only the first event of a line has a `retry_at`.
 * - parked: held, and refused for a reason that somebody has to fix.
 *
 * SQLite reuses positions, and the application may delete events during a request. So a row is changed only by
 * position and id together.
 */
import { parkedDelayMs, transientDelayMs } from "./backoff.js";

/** @import { Page } from "../../service.js" */
/** @import { SerializedEvent } from "./event.js" */
/** @import { Tables } from "./tables.js" */

/** A request may have 1 MiB. */
const MAX_BATCH_BYTES = 1_000_000;
/** Of one line in a batch of retries, so that a long line delays no other. */
const MAX_LINE_EVENTS = 100;
/** A page of parked events ends once it has this much. */
const MAX_PAGE_BYTES = 4_000_000;

const COLUMNS = "position, id, line, bytes, created_at, is_held, is_parked, refused_at";
const IS_NEW = "position > (select coalesce(max(position), 0) from pylota_outbox where is_held = 1)";
const IN_LINE = "is_held = 1 and line = ?";
const THIS_ROW = "position = ? and id = ?";

/**
 * @typedef {object} Row Has `COLUMNS`.
 * @property {string} [event] Its JSON. Absent in a batch: it is not sent, because its line is held.
 *
 * @typedef {object} Refusal
 * @property {string} code
 * @property {string} message
 * @property {string} fix
 * @property {boolean} retryable It ends without anybody's help.
 * @property {number} [retryAfter] In seconds.
 */

export class Queue {
  #tables;

  /** @param {Tables} tables */
  constructor(tables) {
    this.#tables = tables;
  }

  #run(statement, ...values) {
    return this.#tables.run(statement, ...values);
  }

  /** @param {SerializedEvent} event */
  append(id, { line, bytes, text }, now) {
    this.#tables.create();
    const insert = "insert into pylota_outbox (id, line, bytes, created_at, event) values (?, ?, ?, ?, ?)";
    this.#run(insert, id, line, bytes, now, text);
  }

  /** @returns {number} when an event is to be sent next: 0 if one is new, Infinity if there is none */
  dueAt() {
    const [row] = this.#run(`select coalesce(
      (select 0 from pylota_outbox where ${IS_NEW} limit 1),
      (select min(retry_at) from pylota_outbox where retry_at is not null)
    ) as due_at`);
    return row?.due_at ?? Infinity;
  }

  /** @returns {Row[]} the oldest new events */
  newBatch(maxEvents) {
    const select = `select ${COLUMNS} from pylota_outbox where ${IS_NEW} order by position limit ?`;
    return this.#load(this.#run(select, maxEvents), (row) => this.#line(row.line, 1).length === 0);
  }

  /** @returns {Row[]} held events that are due. A refused one goes alone: the rest of its line would be held back. */
  retryBatch(maxEvents, now) {
    const select = `select ${COLUMNS} from pylota_outbox where retry_at <= ? order by retry_at limit ?`;
    const rows = [];
    for (const first of this.#run(select, now, maxEvents)) {
      const room = Math.min(maxEvents - rows.length, MAX_LINE_EVENTS);
      if (room === 0) break;
      rows.push(...first.refused_at === null ? this.#line(first.line, room) : [first]);
    }
    return this.#load(rows, () => true);
  }

  #line(line, limit) {
    const select = `select ${COLUMNS} from pylota_outbox where ${IN_LINE} order by position limit ?`;
    return this.#run(select, line, limit);
  }

  /** The first rows that fit in a request. Those to be sent get their `event`. */
  #load(rows, isSent) {
    let bytes = 0;
    for (const [index, row] of rows.entries()) {
      if (!isSent(row)) continue;
      bytes += row.bytes + 1;
      if (bytes > MAX_BATCH_BYTES) return rows.slice(0, index);
      row.event = this.#eventAt(row.position);
    }
    return rows;
  }

  #eventAt(position) {
    return this.#run("select event from pylota_outbox where position = ?", position)[0].event;
  }

  /**
   * Applies a response to its batch.
   * @param {Row[]} batch
   * @param {Map<Row, Refusal | null>} results of the events that were sent. Null: it leaves the outbox.
   */
  settle(batch, results, now) {
    const blocked = new Set(), changed = new Set();
    for (const row of batch) {
      const refusal = results.get(row);
      const isConflict = refusal?.code === "event_id_conflict";
      if (isConflict) {
        // It gets a line of its own, so that it holds back nothing.
        this.#run(`update pylota_outbox set line = id where ${THIS_ROW}`, row.position, row.id);
        this.#refuse(row, refusal, now);
      } else if (refusal === null) {
        this.#run(`delete from pylota_outbox where ${THIS_ROW}`, row.position, row.id);
      } else if (refusal !== undefined && !blocked.has(row.line)) {
        this.#refuse(row, refusal, now);
      } else if (!row.is_held) {
        this.#run(`update pylota_outbox set is_held = 1 where ${THIS_ROW}`, row.position, row.id);
      }
      if (refusal !== null && !isConflict) blocked.add(row.line);
      if (refusal !== null || row.is_held) changed.add(row.line);
    }
    for (const line of changed) this.#scheduleLine(line, now);
  }

  #refuse({ position, id, refused_at }, { code, message, fix, retryable, retryAfter }, now) {
    const since = refused_at ?? now;
    const delayMs = retryable ? transientDelayMs(now - since, retryAfter) : parkedDelayMs(now - since);
    this.#run(
      `update pylota_outbox set is_held = 1, is_parked = ?, retry_at = ?, refused_at = ?, refusal = ?
        where ${THIS_ROW}`,
      ...[retryable ? 0 : 1, now + delayMs, since, JSON.stringify({ code, message, fix }), position, id],
    );
  }

  /** Makes the line's first event due, unless it has a time already. */
  #scheduleLine(line, now) {
    const first = `select min(position) from pylota_outbox where ${IN_LINE}`;
    this.#run(
      `update pylota_outbox set retry_at = ? where position = (${first}) and retry_at is null`,
      now,
      line,
    );
  }

  /** @returns {Row | undefined} */
  findParked(id) {
    const select =
      `select ${COLUMNS}, event from pylota_outbox where is_held = 1 and is_parked = 1 and id = ?`;
    return this.#run(`${select} limit 1`, id)[0];
  }

  /** Makes a parked event due. @param {SerializedEvent} event what is sent from now on */
  retry({ position }, { text, bytes }, now) {
    const update = "update pylota_outbox set retry_at = ?, bytes = ?, event = ? where position = ?";
    this.#run(update, now, bytes, text, position);
  }

  retryAll(now) {
    this.#run("update pylota_outbox set retry_at = ? where retry_at > ?", now, now);
  }

  /** @returns {boolean} whether the event was there */
  discard(id, now) {
    const [row] = this.#run("select position, line from pylota_outbox where id = ? limit 1", id);
    if (row === undefined) return false;
    this.#run("delete from pylota_outbox where position = ?", row.position);
    this.#scheduleLine(row.line, now);
    return true;
  }

  /** @param {number} after a position @returns {Page<object>} */
  listParked(after, limit) {
    const select =
      `select position, id, line, bytes, created_at, refused_at, retry_at, refusal from pylota_outbox
      where is_held = 1 and is_parked = 1 and position > ? order by position limit ?`;
    const data = [];
    let pageBytes = 0;
    for (const { position, line, bytes, refusal, ...row } of this.#run(select, after, limit + 1)) {
      if (data.length === limit || pageBytes >= MAX_PAGE_BYTES) return { data, next_cursor: String(after) };
      const [{ held }] = this.#run(`select count(*) - 1 as held from pylota_outbox where ${IN_LINE}`, line);
      data.push({ ...row, event: JSON.parse(this.#eventAt(position)), error: JSON.parse(refusal), held });
      pageBytes += bytes;
      after = position;
    }
    return { data, next_cursor: null };
  }

  /** @returns {{ pending: number, parked: number, oldest_at: number | null }} */
  counts() {
    const [row] = this.#run(`select count(*) as pending, coalesce(sum(is_parked), 0) as parked,
      min(created_at) as oldest_at from pylota_outbox`);
    return row ?? { pending: 0, parked: 0, oldest_at: null };
  }

  /** @returns {object | null} the oldest refusal that ends by itself, such as a rate limit */
  transientRefusal() {
    const [row] = this.#run(`select refusal, refused_at from pylota_outbox
      where retry_at is not null and is_parked = 0 and refusal is not null order by refused_at limit 1`);
    return row === undefined ? null : { ...JSON.parse(row.refusal), since: row.refused_at };
  }
}
