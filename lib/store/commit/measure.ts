/**
 * Estimates how large a unit is before Deno KV is asked, so that a merged commit stays within the limits
 * (`kv.ts`). It is cheap, and never below the truth for the values the system stores.
 */
import { Buffer } from "node:buffer";
import type { KvKey } from "../key.ts";
import type { Check, Write } from "../kv.ts";

/** Sizes of what goes into one `atomic()`. `bytes` counts keys and values, `keyBytes` keys alone. */
export interface Size {
  mutations: number;
  checks: number;
  bytes: number;
  keyBytes: number;
}

/** The sizes of a unit, with the names of its keys. */
export interface Measured extends Size {
  /** Canonical text of each checked key, in the order of `checks`. */
  checkNames: string[];
  /** Canonical text of each written key that another unit may name, too. Enqueues have none. */
  writeNames: string[];
  /** The largest single key and the largest single value, bytes. */
  maxKey: number;
  maxValue: number;
}

/** Framing of a value or an array in V8's format, rounded up. */
const FRAME_BYTES = 8;
const NUMBER_BYTES = 10;
/** A text shorter than this counts two bytes a character. Longer ones are looked at. */
const SHORT_TEXT = 128;
// deno-lint-ignore no-control-regex -- the range is what V8 stores in one byte a character
const WIDE = /[^\x00-\xff]/;
// deno-lint-ignore no-control-regex -- ASCII other than NUL is one byte a character in a key
const NOT_PLAIN = /[^\x01-\x7f]/;

/** Sizes and key names of a unit. Throws only for a value that refers to itself. */
export function measure(checks: readonly Check[], writes: readonly Write[]): Measured {
  const m: Measured = {
    mutations: writes.length,
    checks: checks.length,
    bytes: 0,
    keyBytes: 0,
    checkNames: [],
    writeNames: [],
    maxKey: 0,
    maxValue: 0,
  };
  for (const check of checks) {
    countKey(m, check.key);
    m.checkNames.push(keyName(check.key));
  }
  for (const write of writes) {
    if (write.op !== "enqueue") {
      countKey(m, write.key);
      if (write.op === "delete" || write.fresh === undefined) m.writeNames.push(keyName(write.key));
    }
    if (write.op === "delete") continue;
    const bytes = storedBytes(write.value);
    m.bytes += bytes;
    if (bytes > m.maxValue) m.maxValue = bytes;
  }
  return m;
}

function countKey(m: Measured, key: KvKey): void {
  const bytes = keyBytes(key);
  m.keyBytes += bytes;
  m.bytes += bytes;
  if (bytes > m.maxKey) m.maxKey = bytes;
}

/** Canonical text of a key: equal texts if and only if equal keys. */
export function keyName(key: KvKey): string {
  let name = "";
  for (const part of key) {
    if (typeof part === "string") name += part.length + ":" + part;
    else if (typeof part === "number") name += "n" + part + ";";
    else if (part instanceof Uint8Array) name += "u" + part.join() + ";";
    else name += typeof part + String(part) + ";";
  }
  return name;
}

/** Upper bound of a key's encoded length in bytes. */
export function keyBytes(key: KvKey): number {
  let bytes = 0;
  for (const part of key) {
    if (typeof part === "string") bytes += 2 + (NOT_PLAIN.test(part) ? utf8Bytes(part) : part.length);
    else if (part instanceof Uint8Array) bytes += 2 + 2 * part.length;
    else bytes += NUMBER_BYTES;
  }
  return bytes;
}

/** A key has two bytes for each NUL. */
const utf8Bytes = (text: string): number => Buffer.byteLength(text) + text.split("\0").length - 1;

/** Upper bound of a value as Deno KV stores it: a bare `Uint8Array` as it is, the rest in V8's format. */
export function storedBytes(value: unknown): number {
  return value instanceof Uint8Array ? value.byteLength : FRAME_BYTES + valueBytes(value);
}

function valueBytes(value: unknown): number {
  switch (typeof value) {
    case "string":
      return textBytes(value);
    case "number":
      return NUMBER_BYTES;
    case "bigint":
      return NUMBER_BYTES + value.toString(16).length;
    case "object":
      return value === null ? 1 : objectBytes(value);
    default:
      return 1;
  }
}

function textBytes(text: string): number {
  const wide = text.length < SHORT_TEXT || WIDE.test(text);
  return FRAME_BYTES + (wide ? 2 * text.length : text.length);
}

function objectBytes(value: object): number {
  // V8 stores the whole buffer behind a view, not the part the view shows.
  if (ArrayBuffer.isView(value)) return 2 * FRAME_BYTES + value.buffer.byteLength;
  let bytes = FRAME_BYTES;
  if (Array.isArray(value)) { for (const item of value) bytes += valueBytes(item); }
  else if (value instanceof Map) { for (const [k, v] of value) bytes += valueBytes(k) + valueBytes(v); }
  else if (value instanceof Set) { for (const item of value) bytes += valueBytes(item); }
  else {for (const name in value) {
      bytes += textBytes(name) + valueBytes((value as Record<string, unknown>)[name]);
    }}
  return bytes;
}
