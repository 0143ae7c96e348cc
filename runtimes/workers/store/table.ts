/**
 * The store's rows in a Durable Object's SQLite: every statement, all of them synchronous. Cloudflare bills each row
 * that is written, index rows included. So the table has no rowid, and only rows that expire have an index row.
 * The most frequent of those have none either (`key_expiry.ts`).
 *
 *   key (`key_bytes.ts`)   json, bytes (`tagged_json.ts`)   version   expires_at (Unix ms, or null)
 */
import { Buffer } from "node:buffer";
import { OperatorError } from "../../../lib/errors.ts";
import type { TaggedJson } from "../../../lib/store/drivers/tagged_json.ts";
import type { ObjectStorage, SqlValue } from "../platform.ts";
import { KeyExpiry } from "./key_expiry.ts";
import type { ExpiryClock } from "../../../lib/store/drivers/driver.ts";

export interface Row {
  value: TaggedJson;
  version: number;
  /** Of the value, roughly. */
  bytes: number;
}

export interface KeyedRow extends Row {
  key: Buffer;
}

/** `value` null: the row is deleted. */
export interface Change {
  encoded: string;
  value: TaggedJson | null;
  expiresAt: number | null;
}

/** Of these tables. The rows' own format is the store's version (`migrations/versions.ts`). */
const LAYOUT = 1;
const CREATE = `
  create table if not exists pylota_rows (
    key blob primary key, json text not null, bytes blob, version integer not null, expires_at integer
  ) without rowid;
  create index if not exists pylota_expiry on pylota_rows (expires_at) where expires_at is not null;
  create table if not exists pylota_meta (layout integer not null, versions_used integer not null);
`;
const RANGE = "select json, bytes, version, key from pylota_rows where key >= ? and key < ? order by key";
/** Versions are reserved in blocks, so that a commit writes no row for its own. */
const VERSIONS_PER_BLOCK = 2 ** 20;

const blobOf = (encoded: string): Uint8Array => Buffer.from(encoded, "latin1");

function rowOf([json, bytes, version]: SqlValue[]): Row {
  const value = { json: json as string, bytes: bytes === null ? null : new Uint8Array(bytes as ArrayBuffer) };
  return { value, version: version as number, bytes: value.json.length + (value.bytes?.length ?? 0) };
}

class NewerLayoutError extends OperatorError {
  override name = "NewerLayoutError";
}

export class Table {
  /** The clock of the service that opened the table last. */
  expiryClock: ExpiryClock | null = null;
  readonly keyExpiry: KeyExpiry;
  /** The last one given out, and the last one of the reserved block. */
  #version: number;
  #reserved: number;

  /** @throws OperatorError when a later release has changed the tables */
  constructor(readonly storage: ObjectStorage) {
    this.#all(CREATE);
    const [meta] = this.#all("select layout, versions_used from pylota_meta");
    if (meta === undefined) this.#all("insert into pylota_meta values (?, 0)", LAYOUT);
    else if (meta[0] !== LAYOUT) {
      throw new NewerLayoutError(
        "A later release has changed the object's tables. Deploy that release again.",
      );
    }
    this.#version = this.#reserved = meta?.[1] as number | undefined ?? 0;
    this.keyExpiry = new KeyExpiry((query, ...values) => this.#all(query, ...values));
  }

  get(encoded: string): Row | null {
    const [row] = this.#all("select json, bytes, version from pylota_rows where key = ?", blobOf(encoded));
    return row === undefined ? null : rowOf(row);
  }

  /** By encoded key, of the rows that exist. At most 100 keys, as a statement has no more parameters. */
  versionsOf(keys: readonly string[]): Map<string, number> {
    if (keys.length === 0) return new Map();
    const query = `select key, version from pylota_rows where key in (?${",?".repeat(keys.length - 1)})`;
    const rows = this.#all(query, ...keys.map(blobOf)) as [ArrayBuffer, number][];
    return new Map(rows.map(([key, version]) => [Buffer.from(key).toString("latin1"), version]));
  }

  /** start ≤ key < end. @returns `isCut`: rows were left out for `maxBytes`, though never the first one */
  range(
    { start, end }: { start: string; end: string },
    { limit, maxBytes, reverse }: { limit: number; maxBytes: number; reverse: boolean },
  ): { rows: KeyedRow[]; bytes: number; isCut: boolean } {
    const query = `${RANGE} ${reverse ? "desc" : "asc"} limit ?`, rows: KeyedRow[] = [];
    let bytes = 0, isCut = false;
    for (const found of this.storage.sql.exec(query, blobOf(start), blobOf(end), limit).raw()) {
      isCut = bytes >= maxBytes;
      if (isCut) continue;
      const row = { ...rowOf(found), key: Buffer.from(found[3] as ArrayBuffer) };
      rows.push(row);
      bytes += row.bytes;
    }
    return { rows, bytes, isCut };
  }

  /** All changes or none. @returns their version, which no earlier write of this store had */
  write(changes: Iterable<Change>): number {
    if (this.#version === this.#reserved) {
      this.#all("update pylota_meta set versions_used = ?", this.#reserved + VERSIONS_PER_BLOCK);
      this.#reserved += VERSIONS_PER_BLOCK;
    }
    const version = ++this.#version, { sql } = this.storage;
    this.storage.transactionSync(() => {
      for (const { encoded, value, expiresAt } of changes) {
        if (value === null) sql.exec("delete from pylota_rows where key = ?", blobOf(encoded));
        else {
          const values = [blobOf(encoded), value.json, value.bytes, version, expiresAt];
          sql.exec("insert or replace into pylota_rows values (?, ?, ?, ?, ?)", ...values);
        }
      }
    });
    return version;
  }

  /** @param now Unix ms @returns how many it deleted, at most `limit` */
  deleteExpired(now: number, limit: number): number {
    const expired = "select key from pylota_rows where expires_at <= ? limit ?";
    return this.#all(`delete from pylota_rows where key in (${expired}) returning 1`, now, limit).length;
  }

  #all(query: string, ...values: (SqlValue | Uint8Array)[]): SqlValue[][] {
    return Array.from(this.storage.sql.exec(query, ...values).raw());
  }
}
