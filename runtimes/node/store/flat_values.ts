/**
 * Writes V8's serialization format (version 15) for flat values: null, a boolean, a number, a Latin-1 string, or a
 * plain object of these. Most rows are such values, and Node's `Serializer` costs a native object and a buffer for each.
 *
 *   { n: 1, s: "a" }   ff 0f  6f  22 01 6e  49 02  22 01 73  22 01 61  7b 02
 */
import { Buffer } from "node:buffer";

const VERSION_TAG = 0xff, VERSION = 15;
const NULL = 0x30, TRUE = 0x54, FALSE = 0x46, INT32 = 0x49, DOUBLE = 0x4e, LATIN1 = 0x22;
const BEGIN_OBJECT = 0x6f, END_OBJECT = 0x7b;
/** A longer value is left to V8, which copies faster. */
const MAX_BYTES = 1_024;
/** For a tag with a number or a length, and the end of an object behind it. */
const SPARE_BYTES = 32;

const scratch = Buffer.allocUnsafeSlow(MAX_BYTES + SPARE_BYTES);
let end = 0;

/** @returns null unless the value is flat. The bytes lie in Node's buffer pool. */
export function serializeFlat(value: unknown): Uint8Array | null {
  end = 0;
  scratch[end++] = VERSION_TAG;
  scratch[end++] = VERSION;
  const written = typeof value === "object" && value !== null ? writeObject(value) : writePrimitive(value);
  if (!written) return null;
  const bytes = Buffer.allocUnsafe(end);
  scratch.copy(bytes, 0, 0, end);
  return bytes;
}

function writeObject(object: object): boolean {
  if (Object.getPrototypeOf(object) !== Object.prototype) return false;
  const entries = Object.entries(object);
  scratch[end++] = BEGIN_OBJECT;
  for (const [name, value] of entries) if (!writeString(name) || !writePrimitive(value)) return false;
  scratch[end++] = END_OBJECT;
  writeVarint(entries.length);
  return true;
}

function writePrimitive(value: unknown): boolean {
  if (typeof value === "string") return writeString(value);
  if (value === null || typeof value === "boolean") {
    scratch[end++] = value === null ? NULL : value ? TRUE : FALSE;
  } else if (typeof value !== "number") return false;
  else if (Object.is(value, value | 0)) {
    scratch[end++] = INT32;
    writeVarint((value << 1 ^ value >> 31) >>> 0); // ZigZag
  } else {
    scratch[end++] = DOUBLE;
    end = scratch.writeDoubleLE(value, end);
  }
  return true;
}

function writeString(text: string): boolean {
  if (end + text.length > MAX_BYTES) return false;
  scratch[end++] = LATIN1;
  writeVarint(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0xff) return false;
    scratch[end++] = code;
  }
  return true;
}

function writeVarint(value: number): void {
  for (; value > 0x7f; value >>>= 7) scratch[end++] = value & 0x7f | 0x80;
  scratch[end++] = value;
}
