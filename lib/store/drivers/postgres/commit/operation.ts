/** `kv.atomic()`: checks and writes are put together here, and go to the database in one call. */
import { Buffer } from "node:buffer";
import { PgError, type Values } from "../../../../postgres/connection.ts";
import { pgFaultOf } from "../../../../postgres/faults.ts";
import type { Timers } from "../../../../runtime/ports.ts";
import { backoffMs, pause } from "../../../../runtime/waits.ts";
import type { KvKey } from "../../../key.ts";
import type { Atomic, Check } from "../../../kv.ts";
import { StoreError } from "../../../faults/store_fault.ts";
import { encodeKey } from "../../key_bytes.ts";
import { type Mutated, refuse, refuseDelay, refuseExpiry } from "../../refusals.ts";
import { type Bells, refuseMessage } from "../bells.ts";
import { hourAfter, NEVER } from "../expiry.ts";
import { faultOf } from "../faults.ts";
import type { Pool } from "../pool.ts";
import { familyOf, type Layout } from "../schema/layout.ts";
import { countedBytes, encodeValue, stampOf } from "../values.ts";
import { type CommitRow, parametersOfSteps } from "./parameters.ts";
import type { Versions } from "./versions.ts";

/** More than Deno KV takes. Each resent delivery is recorded under a check, and so many fill a commit's other limits. */
export const MAX_CHECKS = 250;

/** Why nothing was written: the results of `commit_steps` (`schema/commit.sql`), and two commits that waited for each other. */
const CHECK_FAILED = 0n, EXISTS = -1n, OVERTAKEN = -2n, BEHIND = -3n, DEADLOCK = -4n;
const BY_SQLSTATE: Record<string, bigint> = { "40001": OVERTAKEN, "40P01": DEADLOCK };
/** Losing so many races in a row is ordinary. After that a commit backs off, and suspects the sequence. */
const IMMEDIATE_RETRIES = 2;
const MAX_TRIES = 20, FIRST_BACKOFF_MS = 2, MAX_BACKOFF_MS = 100;

export interface OperationDeps {
  writers: Pool;
  layout: Layout;
  bells: Bells;
  versions: Versions;
  timers: Timers;
  /** Unix ms. */
  now(): number;
  /** Replaces every connection of the store. */
  reconnect(): void;
}

export class Operation implements Atomic {
  readonly #checks: { encoded: string; versionstamp: string | null }[] = [];
  readonly #mutations: Mutated[] = [];
  /** By encoded key. Of several writes the last one counts. */
  readonly #rows = new Map<string, CommitRow>();
  /** Two checks ask for different versions of one row. */
  #isContradictory = false;
  readonly #messages: { message: Buffer; delay: number }[] = [];
  /** Encoded. */
  #peekKey: string | null = null;

  constructor(readonly d: OperationDeps) {}

  check(...checks: Check[]): this {
    for (const { key, versionstamp } of checks) {
      const encoded = encodeKey(key), row = this.#row(encoded);
      this.#checks.push({ encoded, versionstamp });
      if (row.check !== undefined && row.check !== versionstamp) this.#isContradictory = true;
      row.check = versionstamp;
    }
    return this;
  }

  set(key: KvKey, value: unknown, { expireIn }: { expireIn?: number } = {}): this {
    refuseExpiry(expireIn);
    const encoded = encodeKey(key), bytes = encodeValue(value);
    this.#mutations.push({ encoded, bytes: countedBytes(value, bytes) });
    const row = this.#row(encoded);
    row.value = bytes;
    row.expires = expireIn === undefined ? NEVER : hourAfter(this.d.now() + expireIn);
    return this;
  }

  delete(key: KvKey): this {
    const encoded = encodeKey(key);
    this.#mutations.push({ encoded, bytes: 0 });
    this.#row(encoded).value = null;
    return this;
  }

  peek(key: KvKey): void {
    this.#peekKey = encodeKey(key);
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
    refuse(this.#checks, this.#mutations, MAX_CHECKS);
    if (this.#isContradictory) return { ok: false };
    const { bells, versions, timers } = this.d;
    // Two commits that take their keys in the same order do not wait for each other.
    const rows = [...this.#rows.values()].sort((a, b) => a.key < b.key ? -1 : 1);
    for (let tries = 1; tries <= MAX_TRIES; tries++) {
      const assumeNew = tries === 1;
      let result: bigint, peeked: bigint | null | undefined;
      try {
        const [row] = await this.#send(rows, assumeNew);
        [result, peeked] = row as [bigint, (bigint | null)?];
      } catch (error) {
        if (!(error instanceof PgError && error.code in BY_SQLSTATE)) throw this.#faultOf(error);
        result = BY_SQLSTATE[error.code]!;
      }
      if (result === CHECK_FAILED || (result === EXISTS && !assumeNew)) return { ok: false };
      if (result > 0n) {
        for (const { message, delay } of this.#messages) bells.ring(message, delay);
        const written = { ok: true, versionstamp: versions.record(result) } as const;
        return peeked === undefined
          ? written
          : { ...written, peeked: peeked === null ? null : stampOf(peeked) };
      }
      if (result === BEHIND || (result === OVERTAKEN && tries > IMMEDIATE_RETRIES)) {
        await this.#advanceVersions();
      }
      const pauseMs = backoffMs(tries - IMMEDIATE_RETRIES, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      if (pauseMs > 0) await pause(pauseMs, timers);
    }
    throw new StoreError("held");
  }

  #send(rows: readonly CommitRow[], assumeNew: boolean): Promise<Values[]> {
    const { writers, layout, versions: { highest } } = this.d, peekKey = this.#peekKey;
    const values = [...parametersOfSteps(rows, layout, assumeNew), highest];
    if (peekKey === null) return writers.call("commit_steps", values);
    const table = layout.tableOf(familyOf(peekKey));
    return writers.call(`commit_peek_${table}`, [...values, Buffer.from(peekKey, "latin1")]);
  }

  async #advanceVersions(): Promise<void> {
    const keys = Array.from(this.#rows.keys(), (encoded) => Buffer.from(encoded, "latin1"));
    try {
      await this.d.writers.call("advance", this.d.versions.advanceParameters(keys));
    } catch (error) {
      throw this.#faultOf(error);
    }
  }

  #faultOf(error: unknown): unknown {
    // No commit can succeed. New sessions meet the same refusal, back off, and report it to `/ready` and the log.
    // They also read the layout again, which a failover behind a pooler may have taken back.
    const fault = pgFaultOf(error);
    if (fault === "sequence_denied" || fault === "not_installed") this.d.reconnect();
    return faultOf(error);
  }

  #row(key: string): CommitRow {
    return this.#rows.getOrInsert(key, { key, check: undefined, value: undefined, expires: NEVER });
  }
}
