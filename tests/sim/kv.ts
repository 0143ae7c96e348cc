/**
 * An isolate's handle on the simulated store: the `Kv` port with virtual latency and faults. When the isolate
 * dies, nothing pending ever settles. What was on its way may still be written.
 */
import { boundsOf, encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { refuseKey, refuseKeys } from "../../lib/store/drivers/refusals.ts";
import type { KvKey } from "../../lib/store/key.ts";
import type { Kv, KvEntryMaybe, KvListSelector, Reserved, Server } from "../../lib/store/kv.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { StoreError as DriverError } from "../../lib/store/faults/store_fault.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { SimAtomic } from "./atomic.ts";
import { copy } from "./codec.ts";
import type { Bells } from "./bells.ts";
import type { Rng } from "./rng.ts";
import type { CommitCheck, Mutation, Row, SimStore } from "./store.ts";
import type { StoreFault } from "./weather.ts";

export interface SimKvDeps {
  store: SimStore;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  rng: Rng;
  bells: Bells;
  /** What goes wrong with the next operation. Null: nothing. */
  fault(op: "read" | "commit", hasChecks: boolean): StoreFault | null;
  /** The longest latency without a fault, ms. */
  latencyMs: number;
  /** Rows that cannot be read for now, by encoded key. */
  poisoned?: ReadonlySet<string>;
  /** An error says whether its commit may have been written, as that of PostgreSQL's driver does. */
  truthful?: boolean | undefined;
  /** Who has reserved which row, by encoded key. Absent: the store has no reservations. */
  reservations?: Map<string, SimKv> | undefined;
  /** A fault killed the isolate. */
  died(): void;
  /** Called with how long each read took. */
  readTook?(ms: number): void;
}

/** A fault of the store, as a caller sees it. */
export class StoreError extends Error {
  override name = "StoreError";
}

const WITNESS = storeKeys.witness("", 0)[0];
const SLOW_MS = 400;
/** A client that got no answer sends a call again after so long. */
const AGAIN_MS = 250;

export class SimKv {
  #closed = false;
  #dead = false;

  readonly reserve?: (key: KvKey) => Promise<Reserved<unknown> | null>;

  readonly server?: () => Server;
  #server: Server;
  readonly #failoverListeners: ((isLoss: boolean) => void)[] = [];

  constructor(readonly d: SimKvDeps) {
    if (d.reservations) this.reserve = (key) => this.#reserve(key, d.reservations!);
    if (d.truthful) this.server = () => this.#server;
    this.#server = d.store.server;
  }

  onFailover(listener: (isLoss: boolean) => void): void {
    this.#failoverListeners.push(listener);
  }

  /** As PostgreSQL's driver does for a new session, before its first call. */
  #observeServer(): void {
    const { store } = this.d;
    if (this.#dead || this.#server === store.server) return;
    store.seed([{ key: storeKeys.schema(), value: store.value(storeKeys.schema()) }]);
    this.#server = store.server;
    for (const listener of this.#failoverListeners) listener(false);
  }

  /** The isolate is gone. */
  die(): void {
    this.#dead = true;
    for (const [key, holder] of this.d.reservations ?? []) {
      if (holder === this) this.d.reservations!.delete(key);
    }
    this.d.bells.leave(this);
  }

  close(): void {
    this.#closed = true;
    this.d.bells.leave(this);
  }

  get port(): Kv {
    return this as unknown as Kv;
  }

  get(key: KvKey): Promise<unknown> {
    const encoded = encodeKey(key);
    return this.#read(() => (refuseKey(encoded, "read"), this.#entry(key, encoded)));
  }

  getMany(keys: readonly KvKey[]): Promise<unknown[]> {
    const encoded = keys.map(encodeKey);
    return this.#read(() => {
      refuseKeys(keys.length);
      for (const key of encoded) refuseKey(key, "read");
      return keys.map((key, i) => this.#entry(key, encoded[i]!));
    });
  }

  /** Reads pages of `batchSize`. Rows may change between two pages. */
  list(selector: KvListSelector, options: ListOptions = {}): AsyncIterableIterator<unknown> {
    const { start, end } = boundsOf(selector);
    let left = options.limit ?? Infinity;
    if (left < 1) throw new Error(`Limit must be a positive integer: received ${options.limit}`);
    const size = Math.min(options.batchSize ?? Math.min(left, 100), 500);
    const reverse = options.reverse ?? false;
    const read = (low: string, high: string, count: number) =>
      this.#read(() =>
        this.d.store.range(low, high, count, reverse).map((row) => this.#entry(row.key, row.encoded))
      );
    return (async function* () {
      let low = start, high = end;
      while (left > 0) {
        const wanted = Math.min(size, left);
        const page = await read(low, high, wanted);
        yield* page;
        left -= page.length;
        if (page.length < wanted) return;
        const last = encodeKey(page.at(-1)!.key);
        if (reverse) high = last;
        else low = last + "\x00";
      }
    })();
  }

  atomic(): SimAtomic {
    return new SimAtomic(
      (checks, mutations) => this.#commit(checks, mutations),
      (encoded) => this.d.truthful ? entryOf([], this.d.store.get(encoded)).versionstamp : undefined,
    );
  }

  async enqueue(value: unknown, options?: { delay?: number }): Promise<unknown> {
    return await this.atomic().enqueue(value, options).commit();
  }

  /** Never resolves while it listens, like the real one. */
  listenQueue(handler: (message: unknown) => unknown): Promise<void> {
    return new Promise((ended) => this.d.bells.listen(this, handler, ended));
  }

  async #reserve(key: KvKey, holders: Map<string, SimKv>): Promise<Reserved<unknown> | null> {
    await new Promise<void>((resolve) =>
      this.d.timers.after(this.#latency(null), () => this.#dead || resolve())
    );
    const encoded = encodeKey(key);
    if (this.d.fault("read", false) !== null || holders.has(encoded)) return null;
    holders.set(encoded, this);
    return {
      entry: this.#entry(key, encoded) as KvEntryMaybe<unknown>,
      release: () => void holders.delete(encoded),
    };
  }

  /** The error of a commit that may have been written. */
  #unknown(message: string): Error {
    return this.d.truthful ? new DriverError("unanswered") : new StoreError(message);
  }

  /** Looks at the store at once and answers late, or looks late and answers at once. */
  #read<T>(look: () => T): Promise<T> {
    if (this.#closed) return Promise.reject(new Deno.errors.BadResource("Bad resource ID"));
    const fault = this.d.fault("read", false);
    if (fault === "unanswered" || fault === "blackholed") return new Promise(() => {});
    if (fault === "disconnected") return Promise.reject(new DriverError("unanswered"));
    this.#observeServer();
    const took = this.#latency(fault);
    this.d.readTook?.(took);
    const early = this.d.rng.chance(0.5);
    return new Promise((resolve, reject) => {
      let seen: T | undefined;
      const at = (): boolean => {
        try {
          seen = look();
          return true;
        } catch (error) {
          reject(error);
          return false;
        }
      };
      if (early && !at()) return;
      this.d.timers.after(took, () => {
        if (this.#dead) return;
        if (fault === "read_throws") reject(new StoreError("a read failed"));
        else if (early || at()) resolve(seen!);
      });
    });
  }

  #entry(key: KvKey, encoded: string) {
    if (this.d.poisoned?.has(encoded)) throw new StoreError("a row cannot be read");
    return entryOf(key, this.d.store.get(encoded));
  }

  #commit(checks: CommitCheck[], mutations: Mutation[]): Promise<unknown> {
    if (this.#closed) return Promise.reject(new Deno.errors.BadResource("Bad resource ID"));
    if (this.#dead) return new Promise(() => {});
    const { store, timers, rng } = this.d;
    try {
      store.refuse(checks, mutations);
    } catch (error) {
      return Promise.reject(error);
    }
    // Nobody else writes a witness, so it never meets another writer.
    const fault = this.d.fault("commit", checks.some(({ key }) => key[0] !== WITNESS));
    if (fault === "blackholed") return new Promise(() => {});
    if (fault !== "disconnected") this.#observeServer();
    const took = this.#latency(fault), asked = this.d.clock(), { server } = store;
    return new Promise((resolve, reject) => {
      const land = () => {
        if (store.server !== server) return this.#dead || reject(new DriverError("unanswered"));
        const versionstamp = store.commit(checks, mutations, this.d.clock() - asked);
        return versionstamp === null ? { ok: false } : { ok: true, versionstamp };
      };
      const strike = () => {
        switch (fault) {
          case "conflict":
            return resolve({ ok: false });
          case "disconnected":
            return reject(new DriverError("unanswered"));
          case "throw_before":
            return reject(new StoreError("a commit failed"));
          case "throw_after":
            land();
            return reject(this.#unknown("a commit's answer was lost"));
          case "throw_late":
            timers.after(rng.between(1, 3_000), () => land());
            return reject(this.#unknown("a commit came late"));
          case "sent_again":
            land();
            return void timers.after(AGAIN_MS, () => this.#dead || resolve(land()));
          case "overtaken":
            timers.after(rng.between(AGAIN_MS, 20_000), () => land());
            return void timers.after(AGAIN_MS, () => this.#dead || resolve(land()));
          case "unanswered":
            if (rng.chance(0.5)) timers.after(rng.between(0, 20_000), () => land());
            return;
          case "crash_before":
            return this.d.died();
          case "crash_after":
            land();
            return this.d.died();
          default:
            return resolve(land());
        }
      };
      const early = rng.chance(0.5) && (fault === null || fault === "slow");
      if (!early) {
        timers.after(took, () => {
          if (!this.#dead) strike();
          else if (rng.chance(0.5)) land(); // it was on its way
        });
        return;
      }
      const answer = land();
      timers.after(took, () => this.#dead || resolve(answer));
    });
  }

  #latency(fault: StoreFault | null): number {
    const most = fault === "slow" ? SLOW_MS : this.d.latencyMs;
    return most === 0 ? 0 : this.d.rng.int(most + 1);
  }
}

const entryOf = (key: KvKey, row: Row | undefined) =>
  row === undefined
    ? { key, value: null, versionstamp: null }
    : { key: row.key, value: copy(row.value), versionstamp: row.versionstamp };

interface ListOptions {
  limit?: number;
  batchSize?: number;
  reverse?: boolean;
}
