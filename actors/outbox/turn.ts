/**
 * One turn of an owner: several commands that become one unit to commit.
 * They run one after another, and each sees what the ones before it wrote.
 * One that throws leaves nothing behind.
 * The commit writes and checks the owner's meta row, and checks the rows of others that a command read.
 * Events without an owner have no such row. Nothing orders their commits.
 */
import { ApiError, invariant } from "../../lib/errors.ts";
import type { EventKey } from "../../lib/ids.ts";
import type { KvKey } from "../../lib/store/key.ts";
import {
  type Check,
  LEAST_CHECKS_PER_COMMIT,
  MAX_COMMIT_BYTES,
  MAX_COMMIT_KEY_BYTES,
  MAX_MUTATIONS_PER_COMMIT,
  setRow,
  type Write,
} from "../../lib/store/kv.ts";
import { isNumbered, ownerKeys, type OwnerRef } from "../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import { measure } from "../../lib/store/commit/measure.ts";
import { Draft, nameOf, type Written } from "./draft.ts";
import type { OwnerDeps, Tx } from "./owner.ts";

type TurnDeps = Pick<OwnerDeps, "kv" | "now" | "ids" | "storage" | "maxReads" | "payloadLayout" | "schema">;

/**
 * Rows of others that a command of an owner may read. Its commit checks each, and the owner's counter
 * (`actors/outbox/turn.ts`). So a command fits every store.
 */
export const MAX_READS_OF_OTHERS = LEAST_CHECKS_PER_COMMIT - 1;
/**
 * Room that a commit keeps for the meta row, the Fanout job and framing.
 * Index rows are counted apart, for each event.
 */
const RESERVED_BYTES = 30_000;
const RESERVED_MUTATIONS = 9;
const RESERVED_KEY_BYTES = 3_000;

/** Thrown when a command does not fit. It waits for the next turn. */
export class TurnFull extends Error {}

/** An owner's counter, as its meta row has it. */
export interface Meta {
  seq: number;
  versionstamp: string | null;
}

/** A new owner may have had events that the store has lost, so it begins at the floor. */
export const fromFloor = (meta: Meta, floor: number): Meta =>
  meta.versionstamp === null && floor > 0 ? { seq: floor, versionstamp: null } : meta;

export class Turn {
  seq: number;
  /** Whether the owner numbers its events. */
  readonly counts: boolean;
  /** See `Tx.onCommit`. */
  readonly commitListeners: Draft["commitListeners"] = [];
  /** See `Tx.onConflict`. */
  readonly conflictListeners: (() => void)[] = [];
  /** What the keys of the owner's own rows begin with. */
  readonly #state: KvKey;
  /** What was read, by key. */
  #reads = new Map<string, unknown>();
  /** What the commit checks of it: the rows of others, by key and version. */
  #checks = new Map<string, Check>();
  #writes = new Map<string, Written>();
  /** Rows of new events. Their keys were made just now, so no command asks for them. */
  #fresh: Write[] = [];
  #events: StoredEvent[] = [];
  #indexRows = 0;
  #bytes = 0;
  #keyBytes = 0;

  constructor(
    readonly deps: TurnDeps,
    readonly owner: OwnerRef,
    readonly tenant: TenantRow,
    readonly meta: Meta,
    /** The owner's lines that begin with this turn (Q1). */
    readonly lines: readonly Write[],
    /** No event gets a sequence up to this one (`lib/store/live/sequence_floor.ts`). */
    readonly floor: number = 0,
  ) {
    if (lines.length > 0) ({ bytes: this.#bytes, keyBytes: this.#keyBytes } = measure([], lines));
    this.seq = meta.seq;
    this.counts = isNumbered(owner);
    this.#state = ownerKeys.ownerStates(owner);
  }

  /**
   * Runs a command. When it throws, nothing of it stays.
   * @throws TurnFull when it does not fit beside the commands before it. Alone, in the next turn, it may.
   */
  async step<T>(command: (tx: Tx) => T): Promise<Awaited<T>> {
    const draft = new Draft(this), checksBefore = this.#checks.size;
    let result: Awaited<T>;
    try {
      result = await command(draft);
    } catch (error) {
      this.#forgetChecks(checksBefore);
      throw error;
    }
    const mutations = this.#mutations + draft.writes.size + draft.fresh.length + draft.indexRows;
    const bytes = this.#bytes + draft.bytes, keyBytes = this.#keyBytes + draft.keyBytes;
    const fits = mutations <= MAX_MUTATIONS_PER_COMMIT - RESERVED_MUTATIONS - this.lines.length &&
      bytes <= MAX_COMMIT_BYTES - RESERVED_BYTES && keyBytes <= MAX_COMMIT_KEY_BYTES - RESERVED_KEY_BYTES;
    const checks = this.#checks.size, { maxReads = MAX_READS_OF_OTHERS } = this.deps;
    if (!fits || checks > maxReads) {
      this.#forgetChecks(checksBefore);
      if (this.#mutations > 0 || checksBefore > 0) throw new TurnFull();
      invariant(checks <= maxReads, "O1 (a command reads few rows of others)");
      throw new ApiError(
        "payload_too_large",
        `Cannot commit: the change holds ${bytes} bytes in ${mutations} rows, more than one commit takes.`,
        "Send fewer or smaller events in one request." +
          (draft.events.some(({ channels }) => channels)
            ? " Channels count up to five times, since they are indexed."
            : ""),
      );
    }
    for (const [name, written] of draft.writes) this.#writes.set(name, written);
    this.#fresh.push(...draft.fresh);
    this.#events.push(...draft.events);
    for (const listener of draft.commitListeners) this.commitListeners.push(listener);
    this.#indexRows += draft.indexRows;
    this.#bytes = bytes;
    this.#keyBytes = keyBytes;
    this.seq = draft.seq;
    return result;
  }

  #forgetChecks(after: number): void {
    for (const [name, { key }] of [...this.#checks].slice(after)) {
      this.#checks.delete(name);
      this.#reads.delete(nameOf(key));
    }
  }

  /** Mutations so far, with the index rows that the commit adds. */
  get #mutations(): number {
    return this.#writes.size + this.#fresh.length + this.#indexRows;
  }

  /** Whether the turn holds more than this already. */
  exceeds(mutations: number, bytes: number): boolean {
    return this.#mutations > mutations || this.#bytes > bytes;
  }

  /** What to commit, or null when nothing changed. */
  unit(): Unit | null {
    if (this.#mutations === 0) return null;
    const checks = [...this.#checks.values()], writes: Write[] = [];
    if (this.counts) {
      const key = ownerKeys.ownerMeta(this.owner);
      checks.unshift({ key, versionstamp: this.meta.versionstamp });
      writes.push(setRow(key, this.seq), ...this.lines);
    }
    for (const write of this.#writes.values()) writes.push(write);
    for (const write of this.#fresh) writes.push(write);
    // For the events it carries the commit also gets their index and a Fanout job: `combine` in delivery/flow.ts.
    return { checks, writes, carry: this.#events, tenant: this.owner.tenant };
  }

  written(name: string): Written | undefined {
    return this.#writes.get(name);
  }

  eventOf(key: EventKey): StoredEvent | undefined {
    return this.#events.find((event) => event.key === key);
  }

  /**
   * Reads a row for a command. The owner's own rows need no check: only its turns write them, and each writes
   * the meta row, too. So while that one is as it was, they are.
   */
  async read(key: KvKey, name: string): Promise<unknown> {
    if (this.#reads.has(name)) return this.#reads.get(name);
    const { versionstamp, value } = await this.deps.kv.get(key);
    this.#reads.set(name, value);
    if (!this.#owns(key)) this.check({ key, versionstamp }, name);
    return value;
  }

  /** Counts as a read that found no row. */
  assumeAbsent(key: KvKey): void {
    const name = nameOf(key);
    if (this.#reads.has(name)) return;
    this.#reads.set(name, null);
    this.check({ key, versionstamp: null }, name);
  }

  /** If two commands expect different versions of a row, both checks stay. The commit fails, and both run again. */
  check(check: Check, name: string = nameOf(check.key)): void {
    this.#checks.set(name + check.versionstamp, check);
  }

  /** Nobody writes the state of another owner, for its meta row would not tell. */
  mayWrite(key: KvKey): boolean {
    return key[0] !== this.#state[0] || this.#owns(key);
  }

  #owns(key: KvKey): boolean {
    return this.counts && this.#state.every((part, i) => part === key[i]);
  }
}
