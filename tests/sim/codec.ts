/** Values as Deno KV keeps them. `tests/lib/store/kv_conformance_test.ts` holds it to the real store. */
import { serialize } from "node:v8";
import { refuseValue } from "../../lib/store/drivers/refusals.ts";
import { Undecodable } from "../../lib/store/damage/damaged_row.ts";

/** Below this an estimate shows already that a value is within the limit. */
const SURELY_SMALL_BYTES = 60_000;

/** The least number of bytes that a value takes in the store. @throws TypeError over the limit. */
export function valueBytes(value: unknown, what = "Value too large"): number {
  let bytes = value instanceof Uint8Array ? value.byteLength : estimate(value);
  if (bytes > SURELY_SMALL_BYTES && !(value instanceof Uint8Array)) bytes = serialize(value).length;
  refuseValue(bytes, what);
  return bytes;
}

function estimate(value: unknown): number {
  if (typeof value === "string") return value.length * 2 + 8;
  if (typeof value !== "object" || value === null) return 12;
  if (ArrayBuffer.isView(value)) return value.byteLength + 16;
  let bytes = 8;
  if (Array.isArray(value)) {
    for (const item of value) bytes += estimate(item);
    return bytes;
  }
  if (!isPlain(value)) return SURELY_SMALL_BYTES + 1;
  for (const name in value) bytes += name.length * 2 + 8 + estimate((value as Record<string, unknown>)[name]);
  return bytes;
}

const isPlain = (value: object) => Object.getPrototypeOf(value) === Object.prototype;

/**
 * A copy, as the store makes one on the way in and on the way out. Most is plain data, which is copied by
 * hand.
 */
export function copy<T>(value: T): T {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol") structuredClone(value);
    return value;
  }
  if (Array.isArray(value)) return value.map((item) => copy(item)) as T;
  if (value instanceof Undecodable) return value;
  if (!isPlain(value)) return structuredClone(value);
  const made: Record<string, unknown> = {};
  for (const name in value) made[name] = copy(value[name]);
  return made as T;
}
