/** `kv.atomic()` of the simulated store. */
import type { KvKey } from "../../lib/store/key.ts";
import type { Check, CommitResult, Peeked } from "../../lib/store/kv.ts";
import { encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { refuseDelay, refuseExpiry } from "../../lib/store/drivers/refusals.ts";
import { copy, valueBytes } from "./codec.ts";
import type { CommitCheck, Mutation } from "./store.ts";

/** An operation that is being put together. Values are copied at once, when the platform serialises them. */
export class SimAtomic {
  #checks: CommitCheck[] = [];
  #mutations: Mutation[] = [];
  #peekKey: string | null = null;

  /** @param versionOf takes an encoded key */
  constructor(
    readonly run: (checks: CommitCheck[], mutations: Mutation[]) => Promise<unknown>,
    readonly versionOf: (encoded: string) => Peeked,
  ) {}

  peek(key: KvKey): void {
    this.#peekKey = encodeKey(key);
  }

  check(...checks: Check[]): this {
    for (const check of checks) this.#checks.push({ ...check, encoded: encodeKey(check.key) });
    return this;
  }

  set(key: KvKey, value: unknown, options?: { expireIn?: number }): this {
    const expireIn = options?.expireIn;
    refuseExpiry(expireIn);
    const mutation: Mutation = { op: "set", key, encoded: encodeKey(key), value: copy(value) };
    if (expireIn !== undefined) mutation.expireIn = expireIn;
    this.#mutations.push(mutation);
    return this;
  }

  delete(key: KvKey): this {
    this.#mutations.push({ op: "delete", key, encoded: encodeKey(key) });
    return this;
  }

  enqueue(value: unknown, options?: { delay?: number }): this {
    const delay = options?.delay ?? 0;
    refuseDelay(delay);
    valueBytes(value, "enqueue payload too large");
    this.#mutations.push({ op: "enqueue", value: copy(value), delay });
    return this;
  }

  commit(): Promise<unknown> {
    const peeked = this.#peekKey === null ? undefined : this.versionOf(this.#peekKey);
    const committed = this.run(this.#checks, this.#mutations) as Promise<CommitResult>;
    return peeked === undefined
      ? committed
      : committed.then((result) => result.ok ? { ...result, peeked } : result);
  }
}
