/** What Deno KV refuses, in its words. `tests/lib/store/kv_conformance_test.ts` holds it to the real store. */
import { DAY_MS } from "../../limits.ts";
import type { KvKey } from "../key.ts";
import { MAX_VALUE_BYTES } from "../kv.ts";
import { encodeKey } from "./key_bytes.ts";

const MAX_KEY_BYTES = 2_048;
const MAX_MUTATIONS = 1_000;
const MAX_BYTES = 819_200;
const MAX_ALL_KEYS_BYTES = 81_920;
const MAX_RANGES = 10;
const MAX_DELAY_MS = 30 * DAY_MS;

/** A part of an operation. Its key is encoded; a message of the queue has none. */
export interface Mutated {
  encoded: string | null;
  /** Of the value. */
  bytes: number;
}

/** Checks the limits on one operation. @throws TypeError */
export function refuse(
  checks: readonly { encoded: string; versionstamp: string | null }[],
  mutations: readonly Mutated[],
  maxChecks: number,
): void {
  if (checks.length > maxChecks) throw new TypeError(`Too many checks (max ${maxChecks})`);
  if (mutations.length > MAX_MUTATIONS) throw new TypeError(`Too many mutations (max ${MAX_MUTATIONS})`);
  for (const { versionstamp } of checks) {
    if (versionstamp !== null && !/^[0-9a-f]{20}$/.test(versionstamp)) throw new TypeError("Invalid check");
  }
  let all = 0, keys = 0;
  for (const { encoded } of checks) {
    if (encoded === "") throw new TypeError("key cannot be empty");
    refuseKey(encoded, "read");
    all += encoded.length;
  }
  for (const { encoded, bytes } of mutations) {
    all += bytes;
    if (encoded === null) continue;
    refuseKey(encoded, "write");
    refuseValue(bytes);
    all += encoded.length;
    keys += encoded.length;
  }
  if (all > MAX_BYTES) throw new TypeError(`Total mutation size too large (max ${MAX_BYTES} bytes)`);
  if (keys > MAX_ALL_KEYS_BYTES) {
    throw new TypeError(`Total key size too large (max ${MAX_ALL_KEYS_BYTES} bytes)`);
  }
}

export function refuseKey(encoded: string, access: "read" | "write"): void {
  if (access === "write" && encoded === "") throw new TypeError("key cannot be empty");
  const max = access === "write" ? MAX_KEY_BYTES : MAX_KEY_BYTES + 1;
  if (encoded.length > max) throw new TypeError(`Key too large for ${access} (max ${max} bytes)`);
}

/** Encodes a key, and checks the limit on a read. @throws TypeError */
export function encodeForRead(key: KvKey): string {
  const encoded = encodeKey(key);
  refuseKey(encoded, "read");
  return encoded;
}

export function refuseValue(bytes: number, what = "Value too large"): void {
  if (bytes > MAX_VALUE_BYTES) throw new TypeError(`${what} (max ${MAX_VALUE_BYTES} bytes)`);
}

export function refuseKeys(count: number): void {
  if (count > MAX_RANGES) throw new TypeError(`Too many ranges (max ${MAX_RANGES})`);
}

export function refuseExpiry(expireIn: number | undefined): void {
  if (expireIn !== undefined && !(expireIn >= 0)) {
    throw new TypeError(`expireIn must be a non-negative integer: received ${expireIn}`);
  }
}

export function refuseDelay(delay: number): void {
  if (Number.isNaN(delay)) throw new TypeError("Delay cannot be NaN");
  if (delay < 0) throw new TypeError(`Delay must be >= 0: received ${delay}`);
  if (delay > MAX_DELAY_MS) throw new TypeError(`Delay cannot be greater than 30 days: received ${delay}`);
}
