/**
 * The outbox's tables in the object's SQLite database. The first write creates them, and a read never does, so an
 * object that was emptied with `deleteAll()` stays empty. Nothing is cached: the application may roll back a
 * transaction or delete the database at any time.
 */

/** @import { OutboxStorage } from "../../durable_object.js" */

/**
 * Written rows are billed, and so are index entries. All indexes are partial: an event that the service accepts at
 * once is in none. `event` comes last, so that reading the other columns loads no overflow pages.
 */
const SCHEMA = [
  `create table pylota_outbox (
    position integer primary key,
    id text not null,
    line text not null,
    bytes integer not null,
    created_at integer not null,
    is_held integer not null default 0,
    is_parked integer not null default 0,
    retry_at integer,
    refused_at integer,
    refusal text,
    event text not null
  )`,
  "create index pylota_outbox_held on pylota_outbox (position) where is_held = 1",
  "create index pylota_outbox_lines on pylota_outbox (line, position) where is_held = 1",
  "create index pylota_outbox_retries on pylota_outbox (retry_at) where retry_at is not null",
  "create table pylota_outbox_state (name text primary key, value text not null) without rowid",
];

export class Tables {
  #storage;

  /** @param {OutboxStorage} storage */
  constructor(storage) {
    this.#storage = storage;
  }

  /** @returns {boolean} */
  exist() {
    return this.#exec("select 1 from sqlite_master where name = 'pylota_outbox' limit 1").length > 0;
  }

  create() {
    if (!this.exist()) this.transaction(() => SCHEMA.forEach((statement) => this.#exec(statement)));
  }

  /** Runs a statement. Without the tables it finds and changes nothing. @returns {object[]} */
  run(statement, ...values) {
    try {
      return this.#exec(statement, ...values);
    } catch (error) {
      if (this.exist()) throw error;
      return [];
    }
  }

  /** All or nothing, also inside a transaction of the application. */
  transaction(work) {
    return this.#storage.transactionSync(work);
  }

  /** @param {"alarm" | "outage"} name @returns {object | null} */
  getState(name) {
    const [row] = this.run("select value from pylota_outbox_state where name = ?", name);
    return row === undefined ? null : JSON.parse(row.value);
  }

  /** @param {"alarm" | "outage"} name @param {object | null} value null deletes it */
  setState(name, value) {
    if (value === null) this.run("delete from pylota_outbox_state where name = ?", name);
    else this.run("insert or replace into pylota_outbox_state values (?, ?)", name, JSON.stringify(value));
  }

  #exec(statement, ...values) {
    return this.#storage.sql.exec(statement, ...values).toArray();
  }
}
