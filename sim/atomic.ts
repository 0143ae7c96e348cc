/** `kv.atomic()` of the simulated store. */
import type { KvKey } from "../lib/store/key.ts";
import type { Check } from "../lib/store/kv.ts";
import { encodeKey } from "../lib/store/drivers/key_bytes.ts";
import { refuseDelay, refuseExpiry } from "../lib/store/drivers/refusals.ts";
import { copy, valueBytes } from "./codec.ts";
import type { CommitCheck, Mutation } from "./store.ts";

/** An operation that is being put together. Values are copied at once, when the platform serialises them. */
export class SimAtomic {
  #checks: CommitCheck[] = [];
  #mutations: Mutation[] = [];

  constructor(readonly run: (checks: CommitCheck[], mutations: Mutation[]) => Promise<unknown>) {}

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
    return this.run(this.#checks, this.#mutations);
  }
}
