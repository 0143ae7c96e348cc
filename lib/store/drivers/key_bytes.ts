/**
 * Keys as Deno KV keeps them: bytes whose order is the order of the keys. They are held as text with one character
 * a byte, which can be compared and be a key of a `Map`.
 *
 *   ["job", 3]     \x02 job \x00   \x21 \xc0\x08\x00\x00\x00\x00\x00\x00
 *
 * `tests/lib/store/kv_conformance_test.ts` holds it to the real store.
 */
import { Buffer } from "node:buffer";
import type { KvKey, KvKeyPart } from "../key.ts";
import type { KvListSelector } from "../kv.ts";

/** First byte of a part. Bytes < strings < bigints < numbers < booleans. */
const BYTES = 0x01, STRING = 0x02, ZERO = 0x14, NUMBER = 0x21, FALSE = 0x26, TRUE = 0x27;
/** Bigints of more than 8 bytes say their length. */
const LONG_NEGATIVE = 0x0b, LONG_POSITIVE = 0x1d;

/** Order by code unit is the store's order. */
export function encodeKey(key: KvKey): string {
  let text = "";
  for (const part of key) {
    if (typeof part === "string") text += PLAIN.test(part) ? `\x02${part}\x00` : "\x02" + escaped(utf8(part));
    else if (typeof part === "number") text += "\x21" + double(part);
    else if (part instanceof Uint8Array) text += "\x01" + escaped(Buffer.from(part).toString("latin1"));
    else if (typeof part === "bigint") text += bigint(part);
    else if (typeof part === "boolean") text += part ? "\x27" : "\x26";
    else throw new TypeError("expected string, number, bigint, ArrayBufferView, boolean");
  }
  return text;
}

// deno-lint-ignore no-control-regex -- NUL ends a part, so it is escaped inside one
const NUL = /\x00/g;
// deno-lint-ignore no-control-regex -- ASCII is its own UTF-8, and only NUL needs an escape
const PLAIN = /^[\x01-\x7f]*$/;
const escaped = (bytes: string) => bytes.replace(NUL, "\x00\xff") + "\x00";
const utf8 = (text: string) => Buffer.from(text, "utf8").toString("latin1");

const view = new DataView(new ArrayBuffer(8));

function double(value: number): string {
  view.setFloat64(0, value);
  const high = view.getUint32(0), low = view.getUint32(4);
  // Negative numbers have all bits flipped, the others only the sign. Then the bytes sort as the numbers do.
  const negative = high >>> 31 === 1;
  view.setUint32(0, negative ? ~high : high ^ 0x80000000);
  view.setUint32(4, negative ? ~low : low);
  let text = "";
  for (let i = 0; i < 8; i++) text += String.fromCharCode(view.getUint8(i));
  return text;
}

function bigint(value: bigint): string {
  if (value === 0n) return "\x14";
  const size = (value < 0n ? -value : value).toString(16);
  const hex = size.padStart(size.length + size.length % 2, "0");
  const length = hex.length / 2;
  const bytes = [...Buffer.from(hex, "hex")].map((byte) => value < 0n ? byte ^ 0xff : byte);
  const digits = String.fromCharCode(...bytes);
  if (length <= 8) return String.fromCharCode(value < 0n ? ZERO - length : ZERO + length) + digits;
  return value < 0n
    ? "\x0b" + String.fromCharCode(length ^ 0xff) + digits
    : "\x1d" + String.fromCharCode(length) + digits;
}

/** The key that was encoded. */
export function decodeKey(bytes: Buffer): KvKey {
  const key: KvKeyPart[] = [];
  for (let at = 0; at < bytes.length;) {
    const type = bytes[at++]!;
    if (type === STRING || type === BYTES) {
      const from = at;
      at = bytes.indexOf(0, at);
      while (bytes[at + 1] === 0xff) at = bytes.indexOf(0, at + 2);
      if (at < 0) throw new RangeError("A part of the key has no end.");
      const part = bytes.subarray(from, at++);
      key.push(type === STRING ? unescaped(part).toString() : new Uint8Array(unescaped(part)));
    } else if (type === NUMBER) {
      key.push(numberAt(bytes, at));
      at += 8;
    } else if (type === FALSE || type === TRUE) key.push(type === TRUE);
    else {
      const negative = type < ZERO;
      let length = Math.abs(type - ZERO);
      if (type === LONG_NEGATIVE) length = bytes[at++]! ^ 0xff;
      if (type === LONG_POSITIVE) length = bytes[at++]!;
      const digits = bytes.subarray(at, at += length).map((byte) => negative ? byte ^ 0xff : byte);
      const size = BigInt(`0x0${Buffer.from(digits).toString("hex")}`);
      key.push(negative ? -size : size);
    }
  }
  return key;
}

const unescaped = (part: Buffer): Buffer =>
  part.includes(0) ? Buffer.from(part.toString("latin1").replaceAll("\x00\xff", "\x00"), "latin1") : part;

function numberAt(bytes: Buffer, at: number): number {
  const high = bytes.readUInt32BE(at), low = bytes.readUInt32BE(at + 4), negative = high >>> 31 === 0;
  view.setUint32(0, negative ? ~high : high ^ 0x80000000);
  view.setUint32(4, negative ? ~low : low);
  return view.getFloat64(0);
}

/** What a list goes over: start ≤ key < end, encoded. @throws TypeError for a selector that Deno KV refuses. */
export function boundsOf(selector: KvListSelector): { start: string; end: string } {
  const { prefix, start, end } = selector as { prefix?: KvKey; start?: KvKey; end?: KvKey };
  if (prefix !== undefined && start !== undefined && end !== undefined) {
    throw new TypeError("Selector can not specify both 'start' and 'end' key when specifying 'prefix'");
  }
  const under = prefix === undefined ? null : encodeKey(prefix);
  const low = start === undefined ? under! + "\x00" : encodeKey(start);
  const high = end === undefined ? under! + "\xff" : encodeKey(end);
  if (under !== null) {
    const inside = (bound: string) => bound.startsWith(under) && bound.length > under.length;
    if (start !== undefined && !inside(low)) {
      throw new TypeError("Start key is not in the keyspace defined by prefix");
    }
    if (end !== undefined && !inside(high)) {
      throw new TypeError("End key is not in the keyspace defined by prefix");
    }
  }
  // ["a\0"] begins with the bytes of ["a"], and comes after all that is under it. Deno KV lists nothing from there.
  if (under === null && low > high) throw new TypeError("Start key is greater than end key");
  return { start: low, end: high };
}
