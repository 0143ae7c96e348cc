/**
 * The one store of a simulated world: rows in the order of their keys, versionstamps and the queue. It is
 * instant and has no faults; those are the handles' (kv.ts). It tells `watch` every commit, and the model
 * believes nothing else.
 */
import { encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { type Mutated, refuse } from "../../lib/store/drivers/refusals.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { type Check, MAX_CHECKS_PER_COMMIT, type Server } from "../../lib/store/kv.ts";
import { valueBytes } from "./codec.ts";
import { OrderedRows } from "./ordered_rows.ts";

export interface Row {
  encoded: string;
  key: KvKey;
  value: unknown;
  versionstamp: string;
}

export type Mutation =
  | { op: "set"; key: KvKey; encoded: string; value: unknown; expireIn?: number }
  | { op: "delete"; key: KvKey; encoded: string }
  | { op: "enqueue"; value: unknown; delay: number };

export interface CommitCheck extends Check {
  encoded: string;
}

/** What one commit did: each row with its value before and after, null for "not there". */
export interface Landed {
  versionstamp: string;
  /** How long ago the commit was asked for, ms. */
  underWay: number;
  changes: { key: KvKey; before: unknown; after: unknown }[];
  messages: { value: unknown; delay: number }[];
}

/** Every standby has run since before the world began. */
const serverOn = (timeline: number): Server => ({
  identity: { cluster: "1", database: "1", table: "1", timeline: `${timeline}`, major_version: 18 },
  startedAt: 0,
});

export class SimStore {
  #rows = new OrderedRows<Row>();
  #version = 0;
  /** The standby's rows, where they differ from the primary's. Null: it has every commit. */
  #standby: Map<string, Row | undefined> | null = null;
  /** The primary. A call that was sent to one never reaches the next. */
  server = serverOn(1);
  /** Called for every commit. */
  watch: (landed: Landed) => void = () => {};
  /** Called for every row that has an `expireIn`, ms. */
  expiring: (key: KvKey, expireIn: number, versionstamp: string) => void = () => {};

  /** @param maxChecks that one commit may hold */
  constructor(readonly maxChecks = MAX_CHECKS_PER_COMMIT) {}

  get(encoded: string): Row | undefined {
    return this.#rows.get(encoded);
  }

  /** Rows with start ≤ key < end, at most `limit`. */
  range(start: string, end: string, limit: number, reverse: boolean): Row[] {
    return this.#rows.range(start, end, limit, reverse);
  }

  /** @throws TypeError for what the platform refuses. */
  refuse(checks: readonly CommitCheck[], mutations: readonly Mutation[]): void {
    refuse(checks, mutations.map(sizeOf), this.maxChecks);
  }

  /** All is written or nothing. Null: a check failed. @throws TypeError for what the platform refuses. */
  commit(checks: readonly CommitCheck[], mutations: readonly Mutation[], underWay = 0): string | null {
    this.refuse(checks, mutations);
    for (const { encoded, versionstamp } of checks) {
      if ((this.#rows.get(encoded)?.versionstamp ?? null) !== versionstamp) return null;
    }
    const versionstamp = (++this.#version).toString(16).padStart(16, "0") + "0000";
    const landed: Landed = { versionstamp, underWay, changes: [], messages: [] };
    for (const mutation of mutations) {
      if (mutation.op === "enqueue") {
        landed.messages.push({ value: mutation.value, delay: mutation.delay });
        continue;
      }
      const old = this.#rows.get(mutation.encoded), before = old?.value ?? null;
      if (this.#standby?.has(mutation.encoded) === false) this.#standby.set(mutation.encoded, old);
      if (mutation.op === "set") {
        const { encoded, key, value } = mutation;
        this.#rows.set(encoded, { encoded, key, value, versionstamp });
        if (mutation.expireIn !== undefined) this.expiring(mutation.key, mutation.expireIn, versionstamp);
      } else this.#rows.delete(mutation.encoded);
      const after = mutation.op === "set" ? mutation.value : null;
      landed.changes.push({ key: mutation.key, before, after });
    }
    this.watch(landed);
    return versionstamp;
  }

  /** The standby gets no further commit. */
  stopReplication(): void {
    this.#standby = new Map();
  }

  /** The standby takes over. As on PostgreSQL, rows have their old versionstamps, and no lost one is given out again. */
  promoteStandby(): void {
    for (const [encoded, row] of this.#standby ?? []) {
      if (row === undefined) this.#rows.delete(encoded);
      else this.#rows.set(encoded, row);
    }
    this.#standby = null;
    this.server = serverOn(Number(this.server.identity.timeline) + 1);
  }

  /** Writes rows without a handle, to set up a world. */
  seed(rows: readonly { key: KvKey; value: unknown }[]): void {
    this.commit([], rows.map(({ key, value }) => ({ op: "set", key, encoded: encodeKey(key), value })));
  }

  /** The row's `expireIn` is over. It goes, unless it was written again since. */
  expire(key: KvKey, versionstamp: string): void {
    const encoded = encodeKey(key);
    if (this.#rows.get(encoded)?.versionstamp === versionstamp) {
      this.commit([], [{ op: "delete", key, encoded }]);
    }
  }

  value<T>(key: KvKey): T | null {
    return (this.#rows.get(encodeKey(key))?.value ?? null) as T | null;
  }

  *list<T>(prefix: KvKey): Generator<{ key: KvKey; value: T; versionstamp: string }> {
    const start = encodeKey(prefix);
    for (const row of this.range(start + "\x00", start + "\xff", Infinity, false)) {
      yield { key: row.key, value: row.value as T, versionstamp: row.versionstamp };
    }
  }
}

const sizeOf = (mutation: Mutation): Mutated => ({
  encoded: mutation.op === "enqueue" ? null : mutation.encoded,
  bytes: mutation.op === "delete" ? 0 : valueBytes(mutation.value),
});
