/**
 * Values and versions as bytes. A value's first byte says how it is written. Most rows are plain data, and JSON is
 * several times as fast as the serializer that takes everything.
 */
import { Buffer } from "node:buffer";
import { MAX_VALUE_BYTES } from "../../kv.ts";
import { deserializeValue, serializeForPostgres } from "../v8_values.ts";

/** A row of the table, as the reading statements return it. */
export type Row = [key: Buffer, value: Buffer, version: bigint];

const JSON_TEXT = 74, BYTES = 66, SERIALIZED = 86;
/** Deeper data goes to the serializer, which also takes what holds itself. */
const MAX_DEPTH = 64;
/** Deno KV may take so many times the bytes that the JSON text has. */
const MAX_GROWTH = 3;

/** @throws what the serializer throws for a function. */
export function encodeValue(value: unknown): Buffer {
  if (value instanceof Uint8Array) return tagged(BYTES, value);
  return isPlain(value, 0)
    ? Buffer.from(String.fromCharCode(JSON_TEXT) + JSON.stringify(value))
    : tagged(SERIALIZED, serializeForPostgres(value));
}

function tagged(tag: number, bytes: Uint8Array): Buffer {
  const out = Buffer.allocUnsafe(1 + bytes.length);
  out[0] = tag;
  out.set(bytes, 1);
  return out;
}

export function decodeValue(bytes: Buffer): unknown {
  if (bytes[0] === JSON_TEXT) return JSON.parse(bytes.toString("utf8", 1));
  return bytes[0] === BYTES ? new Uint8Array(bytes.subarray(1)) : deserializeValue(bytes.subarray(1));
}

/** Bytes that count towards the limits of Deno KV. They are exact where a value may be over its limit. */
export function countedBytes(value: unknown, encoded: Buffer): number {
  const bytes = encoded.length - 1;
  if (encoded[0] !== JSON_TEXT || bytes * MAX_GROWTH < MAX_VALUE_BYTES) return bytes;
  return serializeForPostgres(value).length;
}

/** A version as Deno KV shows one: 10 bytes in hex. */
export const stampOf = (version: bigint): string => version.toString(16).padStart(20, "0");
/** @returns the `bigint` in binary form */
export const versionOf = (stamp: string): Buffer => Buffer.from(stamp.slice(4), "hex");

/** Whether JSON gives back the same value. */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (depth === MAX_DEPTH) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isPlain(value[i], depth + 1)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) {
    if (!isPlain((value as Record<string, unknown>)[name], depth + 1)) return false;
  }
  return true;
}
