/** `ctx.storage` over a real SQLite, with the platform's limits. The alarm is a row, so a rollback undoes it. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import type { OutboxStorage } from "../../../../../clients/js/durable_object.js";

const MAX_PARAMETERS = 100, MAX_ROW_BYTES = 2_000_000;

export class SqliteStorage implements OutboxStorage {
  #database = SqliteStorage.#open();
  /** Statements that match it throw, as on a full disk. */
  failing: RegExp | null = null;

  static #open(): DatabaseSync {
    const database = new DatabaseSync(":memory:");
    database.exec("create table alarm (at); insert into alarm values (null)");
    return database;
  }

  readonly sql: OutboxStorage["sql"] = {
    exec: (query, ...bindings) => {
      assert.ok(bindings.length <= MAX_PARAMETERS);
      assert.ok(new TextEncoder().encode(bindings.join("")).length <= MAX_ROW_BYTES);
      if (this.failing?.test(query)) throw new Error("database or disk is full: SQLITE_FULL");
      const rows = this.#database.prepare(query).all(...bindings).map((row) => ({ ...row }));
      return { toArray: () => rows };
    },
  };

  transactionSync<T>(work: () => T): T {
    this.#database.exec("savepoint work");
    try {
      return work();
    } catch (error) {
      this.#database.exec("rollback to work");
      throw error;
    } finally {
      this.#database.exec("release work");
    }
  }

  get alarm(): number | null {
    return this.#database.prepare("select at from alarm").get()!.at as number | null;
  }

  async getAlarm(): Promise<number | null> {
    return this.alarm;
  }

  async setAlarm(time: number | null): Promise<void> {
    this.#database.prepare("update alarm set at = ?").run(time);
  }

  deleteAlarm(): Promise<void> {
    return this.setAlarm(null);
  }

  async deleteAll(): Promise<void> {
    this.#database.close();
    this.#database = SqliteStorage.#open();
  }

  async sync(): Promise<void> {}

  /** Every row of every table but the alarm's, by table. */
  dump(): Record<string, unknown[]> {
    const tables = this.sql.exec("select name from sqlite_master where type = 'table' and name != 'alarm'");
    return Object.fromEntries(
      tables.toArray().map(({ name }) => [name, this.sql.exec(`select * from ${name}`).toArray()]),
    );
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
