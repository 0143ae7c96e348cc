/**
 * A write-behind buffer: `add` only touches memory, so no response waits for the store or fails with it, and a background
 * task writes later. A crash loses the buffer, and a failed write does not (T2).
 *
 * A key holds two values at most. Its buffer takes new items. When a write begins, the buffer becomes the key's batch,
 * which is written again until that succeeds. So the memory is bounded if `merge` bounds a value and the caller the keys.
 */
import { SECOND_MS } from "../../lib/limits.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { Task } from "../../lib/runtime/background/task.ts";
import { DamagedRowError } from "../../lib/store/damage/damaged_row.ts";

export const RETRY_MS = 5 * SECOND_MS;
export const WRITES_AT_ONCE = 20;

export interface WriteBehindDeps {
  /** Monotonic ms. */
  clock(): number;
  background: BackgroundRunner;
  failed(what: string, error: unknown): void;
}

export interface WriteBehindRules<Item, Value, K> {
  /** Of the background task, and of its failures in the log. */
  name: string;
  /** It may change and return `buffer`. @param buffer undefined for a key's first item */
  merge(buffer: Value | undefined, item: Item): Value;
  /** Turns a buffer into a batch, for example by giving it an id. */
  seal?(buffer: Value): Value;
  /** It must be idempotent, because a write that threw may have been applied. */
  write(batch: Value, key: K): Promise<void>;
  /** Whether the instance should keep running for this value. By default it should. */
  isUrgent?(value: Value): boolean;
}

export class WriteBehind<Item, Value, K = void> {
  readonly #held = new Map<K, { batch?: Value; buffer?: Value }>();
  /** The last flush of each key that has one in progress. */
  readonly #flushes = new Map<K, Promise<void>>();
  readonly #task: Task<K>;
  /** After a failure all keys pause, so that an outage costs few calls and lines of the log. Monotonic ms. */
  #retryAt = -Infinity;

  constructor(readonly d: WriteBehindDeps, readonly rules: WriteBehindRules<Item, Value, K>) {
    const options = { expectsWork: () => !this.urgentKeys().next().done, concurrency: WRITES_AT_ONCE };
    this.#task = d.background.task(rules.name, async (_, key: K) => {
      const pauseMs = this.#retryAt - d.clock();
      if (pauseMs > 0) this.#task.wakeAfter(pauseMs, key);
      else await this.flush(key);
    }, options);
    d.background.onStop(() => Promise.all([...this.#held.keys()].map((key) => this.flush(key))));
  }

  /** How many keys have something unwritten. */
  get size(): number {
    return this.#held.size;
  }

  /** @param delayMs the write begins after this time at the latest */
  add(item: Item, delayMs: number, key: K): void {
    const held = this.#held.getOrInsert(key, {});
    held.buffer = this.rules.merge(held.buffer, item);
    this.#task.wakeAfter(delayMs, key);
  }

  /** The store may have the batch already. Undefined: all is written. */
  unwritten(key: K): Readonly<{ batch?: Value; buffer?: Value }> | undefined {
    return this.#held.get(key);
  }

  isUrgent(key: K): boolean {
    const { batch, buffer } = this.#held.get(key) ?? {};
    return [batch, buffer].some((value) => value !== undefined && (this.rules.isUrgent?.(value) ?? true));
  }

  urgentKeys(): IteratorObject<K> {
    return this.#held.keys().filter((key) => this.isUrgent(key));
  }

  /** Writes now what was added before this call, for a reader or a stop. Never rejects. */
  flush(key: K): Promise<void> {
    if (!this.#held.has(key)) return Promise.resolve();
    const flush = (this.#flushes.get(key) ?? Promise.resolve())
      .then(() => this.#write(key))
      .catch((error) => this.#fail(key, error))
      .finally(() => this.#flushes.get(key) === flush && this.#flushes.delete(key));
    this.#flushes.set(key, flush);
    return flush;
  }

  async #write(key: K): Promise<void> {
    const held = this.#held.get(key);
    if (held === undefined) return;
    if (held.batch !== undefined) await this.rules.write(held.batch, key);
    if (held.buffer !== undefined) {
      held.batch = this.rules.seal?.(held.buffer) ?? held.buffer;
      delete held.buffer;
      await this.rules.write(held.batch, key);
    }
    delete held.batch;
    if (held.buffer === undefined) this.#held.delete(key);
  }

  #fail(key: K, error: unknown): void {
    this.d.failed(this.rules.name, error);
    // No retry gets past a damaged row.
    if (error instanceof DamagedRowError) return void this.#held.delete(key);
    this.#retryAt = this.d.clock() + RETRY_MS;
    this.#task.wakeAfter(RETRY_MS, key);
  }
}
