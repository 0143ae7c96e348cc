/** How large a value is in Deno KV, which keeps it in V8's format. Workers has no serializer to ask. */

/** A tag and the version. */
const HEADER_BYTES = 2;
// deno-lint-ignore no-control-regex -- the range is what V8 stores in one byte a character
const WIDE = /[^\x00-\xff]/;

/** Exact for bytes and texts. For objects it may be some bytes short, so it refuses no row of another store. */
export const v8Bytes = (value: unknown): number =>
  value instanceof Uint8Array ? value.length : HEADER_BYTES + bytesOf(value);

/** Of a length, at seven bits a byte. */
const varintBytes = (n: number): number => n < 2 ** 7 ? 1 : n < 2 ** 14 ? 2 : n < 2 ** 21 ? 3 : 4;
const withLength = (bytes: number): number => 1 + varintBytes(bytes) + bytes;

function bytesOf(value: unknown): number {
  if (typeof value === "string") return withLength(WIDE.test(value) ? 2 * value.length : value.length);
  if (typeof value === "number") return Number.isInteger(value) ? 2 : 9;
  if (typeof value !== "object" || value === null) return 1;
  if (value instanceof Uint8Array) return withLength(value.length);
  if (value instanceof Map) return bytesOf([...value].flat());
  let bytes = 3;
  if (Symbol.iterator in value) { for (const item of value as Iterable<unknown>) bytes += bytesOf(item); }
  else for (const [name, field] of Object.entries(value)) bytes += name.length + bytesOf(field);
  return bytes;
}
