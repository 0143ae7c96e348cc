/** `kv.atomic()`: checks and writes are put together here, and go to the database in one call. */
import { Buffer } from "node:buffer";
import { MAX_CHECKS_PER_COMMIT } from "../../../limits.ts";
import { PgError } from "../../../postgres/connection.ts";
import { arrayOf, BYTEA, INT4, INT8 } from "../../../postgres/arrays.ts";
import { pgFaultOf } from "../../../postgres/faults.ts";
import type { Timers } from "../../../runtime/ports.ts";
import { backoffMs, pause } from "../../../runtime/waits.ts";
import type { KvKey } from "../../key.ts";
import type { Atomic, Check } from "../../kv.ts";
import { StoreError } from "../../store_fault.ts";
import { encodeKey } from "../key_bytes.ts";
import { type Mutated, refuse, refuseDelay, refuseExpiry } from "../refusals.ts";
import { type Bells, refuseMessage } from "./bells.ts";
import { hourAfter, NEVER } from "./expiry.ts";
import { faultOf } from "./faults.ts";
import type { Pool } from "./pool.ts";
import { countedBytes, encodeValue, versionOf } from "./values.ts";
import type { Versions } from "./versions.ts";

/** SQLSTATE of a commit whose check failed (`schema.sql`). */
const CHECK_FAILED = "PY409";
/** Nothing was written. A row has a later version than the commit, or two commits waited for each other. */
const OVERTAKEN = "40001", DEADLOCK = "40P01";
/** Losing so many races in a row is ordinary. After that a commit backs off, and suspects the sequence. */
const IMMEDIATE_RETRIES = 2;
const MAX_TRIES = 20, FIRST_BACKOFF_MS = 2, MAX_BACKOFF_MS = 100;

export interface OperationDeps {
  writers: Pool;
  bells: Bells;
  versions: Versions;
  timers: Timers;
  /** Unix ms. */
  now(): number;
  /** Replaces every connection of the store. */
  reconnect(): void;
}

/** What becomes of a key. Null: it is deleted. */
type Change = { value: Buffer; expires: Buffer } | null;

export class Operation implements Atomic {
  readonly #checks: { encoded: string; versionstamp: string | null }[] = [];
  readonly #mutations: Mutated[] = [];
  /** By encoded key: the last one counts. */
  readonly #changes = new Map<string, Change>();
  readonly #messages: { message: Buffer; delay: number }[] = [];

  constructor(readonly d: OperationDeps) {}

  check(...checks: Check[]): this {
    for (const { key, versionstamp } of checks) this.#checks.push({ encoded: encodeKey(key), versionstamp });
    return this;
  }

  set(key: KvKey, value: unknown, { expireIn }: { expireIn?: number } = {}): this {
    refuseExpiry(expireIn);
    const encoded = encodeKey(key), bytes = encodeValue(value);
    this.#mutations.push({ encoded, bytes: countedBytes(value, bytes) });
    this.#changes.set(encoded, {
      value: bytes,
      expires: expireIn === undefined ? NEVER : hourAfter(this.d.now() + expireIn),
    });
    return this;
  }

  delete(key: KvKey): this {
    const encoded = encodeKey(key);
    this.#mutations.push({ encoded, bytes: 0 });
    this.#changes.set(encoded, null);
    return this;
  }

  /** A message is heard by every instance that listens, or by none: see `bells.ts`. */
  enqueue(value: unknown, { delay = 0 }: { delay?: number } = {}): this {
    refuseDelay(delay);
    const message = encodeValue(value), bytes = countedBytes(value, message);
    refuseMessage(bytes);
    this.#mutations.push({ encoded: null, bytes });
    this.#messages.push({ message, delay });
    return this;
  }

  /** @throws TypeError, StoreError: `held` when somebody keeps one of its rows, or keeps overtaking it */
  async commit(): ReturnType<Atomic["commit"]> {
    refuse(this.#checks, this.#mutations, MAX_CHECKS_PER_COMMIT);
    const values = this.#values();
    if (values === null) return { ok: false };
    const { writers, bells, versions, timers } = this.d;
    for (let tries = 1; tries <= MAX_TRIES; tries++) {
      let mayBeBehind = true;
      try {
        const [row] = await writers.call("commit", [...values, versions.highest]);
        if (row !== undefined) {
          for (const { message, delay } of this.#messages) bells.ring(message, delay);
          return { ok: true, versionstamp: versions.record(row[0] as string) };
        }
      } catch (error) {
        const code = error instanceof PgError ? error.code : "";
        if (code === CHECK_FAILED) return { ok: false };
        if (code !== OVERTAKEN && code !== DEADLOCK) throw this.#faultOf(error);
        mayBeBehind = code === OVERTAKEN && tries > IMMEDIATE_RETRIES;
      }
      if (mayBeBehind) await this.#advanceVersions();
      const pauseMs = backoffMs(tries - IMMEDIATE_RETRIES, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      if (pauseMs > 0) await pause(pauseMs, timers);
    }
    throw new StoreError("held");
  }

  async #advanceVersions(): Promise<void> {
    const keys = Array.from(this.#changes.keys(), (encoded) => Buffer.from(encoded, "latin1"));
    try {
      await this.d.writers.call("advance", this.d.versions.advanceParameters(keys));
    } catch (error) {
      throw this.#faultOf(error);
    }
  }

  #faultOf(error: unknown): unknown {
    // No commit can succeed. New sessions meet the same refusal, back off, and report it to `/ready` and the log.
    if (pgFaultOf(error) === "sequence_denied") this.d.reconnect();
    return faultOf(error);
  }

  /** Parameters of `pylota_store.commit`. Null: two checks contradict each other. */
  #values(): Buffer[] | null {
    const checked = new Map<string, string | null>();
    for (const { encoded, versionstamp } of this.#checks) {
      if (checked.has(encoded) && checked.get(encoded) !== versionstamp) return null;
      checked.set(encoded, versionstamp);
    }
    const made = new Rows(), next = new Rows(), gone = new Rows(), set = new Rows(), deleted = new Rows();
    const same = new Rows(), absent = new Rows();
    // Two commits that take their keys in the same order do not wait for each other.
    for (const encoded of [...this.#changes.keys()].sort()) {
      const change = this.#changes.get(encoded)!, stamp = checked.get(encoded);
      if (stamp === undefined) (change === null ? deleted : set).add(encoded, change);
      else if (stamp !== null) (change === null ? gone : next).add(encoded, change, stamp);
      else (change === null ? absent : made).add(encoded, change);
    }
    for (const encoded of [...checked.keys()].sort()) {
      const stamp = checked.get(encoded)!;
      if (!this.#changes.has(encoded)) (stamp === null ? absent : same).add(encoded, null, stamp);
    }
    return [
      ...[made.keys, made.values, made.expires],
      ...[next.keys, next.values, next.expires, next.versions],
      ...[gone.keys, gone.versions],
      ...[set.keys, set.values, set.expires],
      deleted.keys,
      ...[same.keys, same.versions],
      absent.keys,
    ];
  }
}

/** Rows that are treated alike, as the arrays that the database takes. */
class Rows {
  readonly #keys: Buffer[] = [];
  readonly #changes: Exclude<Change, null>[] = [];
  readonly #versions: Buffer[] = [];

  add(encoded: string, change: Change, stamp: string | null = null): void {
    this.#keys.push(Buffer.from(encoded, "latin1"));
    if (change !== null) this.#changes.push(change);
    if (stamp !== null) this.#versions.push(versionOf(stamp));
  }

  get keys(): Buffer {
    return arrayOf(BYTEA, this.#keys);
  }
  get values(): Buffer {
    return arrayOf(BYTEA, this.#changes.map(({ value }) => value));
  }
  get expires(): Buffer {
    return arrayOf(INT4, this.#changes.map(({ expires }) => expires));
  }
  get versions(): Buffer {
    return arrayOf(INT8, this.#versions);
  }
}
