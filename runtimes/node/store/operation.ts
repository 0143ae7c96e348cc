/** `kv.atomic()`: collects checks and writes, and sends them to the writer thread as one message. */
import { realNow } from "../../../lib/runtime/ports.ts";
import { encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { type Mutated, refuse, refuseDelay, refuseValue } from "../../../lib/store/drivers/refusals.ts";
import { serializeForKv } from "../../../lib/store/drivers/v8_values.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type Atomic, type Check, type CommitResult, MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { FrameWriter } from "./frames.ts";
import { CHECK, DELETE, ENQUEUE, NEVER_EXPIRES, NO_VERSION, PEEK, SET } from "./protocol.ts";
import type { StoreThread } from "./store_thread.ts";
import { encodeValue, type StoredValue, versionOf } from "./values.ts";
import { versionstampOf } from "../../../lib/store/drivers/embedded.ts";

interface Mutation extends Mutated {
  /** Null: the key is deleted. */
  value: StoredValue | null;
  /** From the commit until the row expires, or until the message is due. */
  afterMs: number | undefined;
}

/** Deno KV takes no later expiry than a `Date` can be, roughly. */
const MAX_EXPIRE_IN_MS = 8e15;

function checkExpiry(expireIn: number): void {
  if (!Number.isInteger(expireIn) || expireIn < 0) {
    throw new TypeError(`expireIn must be a non-negative integer: received ${expireIn}`);
  }
  if (expireIn > MAX_EXPIRE_IN_MS) {
    throw new TypeError(`Invalid mutation: expireIn is too large: ${expireIn}`);
  }
}

const frames = new FrameWriter();

export class Operation implements Atomic {
  readonly #checks: { encoded: string; versionstamp: string | null }[] = [];
  readonly #mutations: Mutation[] = [];
  /** Encoded. */
  #peekKey: string | null = null;

  constructor(readonly writer: StoreThread, readonly now: () => number) {}

  check(...checks: Check[]): this {
    for (const { key, versionstamp } of checks) this.#checks.push({ encoded: encodeKey(key), versionstamp });
    return this;
  }

  set(key: KvKey, value: unknown, options?: { expireIn?: number }): this {
    if (options?.expireIn !== undefined) checkExpiry(options.expireIn);
    return this.#add(encodeKey(key), encodeValue(value), options?.expireIn);
  }

  delete(key: KvKey): this {
    return this.#add(encodeKey(key), null, undefined);
  }

  peek(key: KvKey): void {
    this.#peekKey = encodeKey(key);
  }

  enqueue(value: unknown, { delay = 0 }: { delay?: number } = {}): this {
    refuseDelay(delay);
    const bytes = serializeForKv(value);
    refuseValue(bytes.length, "enqueue payload too large");
    return this.#add(null, { bytes, encoding: 0 }, delay);
  }

  async commit(): Promise<CommitResult> {
    refuse(this.#checks, this.#mutations, MAX_CHECKS_PER_COMMIT);
    const result = await this.writer.call("commit", this.#frame());
    if (result === NO_VERSION) return { ok: false };
    if (typeof result === "number") return { ok: true, versionstamp: versionstampOf(result) };
    const peeked = result[1] === NO_VERSION ? null : versionstampOf(result[1]);
    return { ok: true, versionstamp: versionstampOf(result[0]), peeked };
  }

  #add(encoded: string | null, value: StoredValue | null, afterMs: number | undefined): this {
    this.#mutations.push({ encoded, bytes: value?.bytes.length ?? 0, value, afterMs });
    return this;
  }

  #frame(): ArrayBuffer {
    if (this.#peekKey !== null) frames.byte(PEEK).key(this.#peekKey);
    for (const { encoded, versionstamp } of this.#checks) {
      frames.byte(CHECK).key(encoded).number(versionstamp === null ? NO_VERSION : versionOf(versionstamp));
    }
    for (const { encoded, value, afterMs } of this.#mutations) {
      const now = encoded === null ? realNow : this.now; // The queue's listeners go by the machine's clock.
      const at = afterMs === undefined ? NEVER_EXPIRES : Math.floor(now() + afterMs);
      if (value === null) frames.byte(DELETE).key(encoded!);
      else if (encoded === null) frames.byte(ENQUEUE).bytes(value.bytes).number(at);
      else frames.byte(SET).key(encoded).bytes(value.bytes).byte(value.encoding).number(at);
    }
    return frames.finish();
  }
}
