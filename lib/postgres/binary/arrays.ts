/** Array parameters in PostgreSQL's binary form. `pg` would send an array as text, with its bytes in hex. */
import { Buffer } from "node:buffer";

/** Types of elements, by the numbers that PostgreSQL gives them. */
export const BYTEA = 17, INT8 = 20, INT4 = 23, TEXT = 25;
const HEADER_BYTES = 20;

/** The binary form of an array without nulls. */
export function arrayOf(type: number, elements: readonly Uint8Array[]): Buffer {
  const out = allocate(type, elements.length, totalLength(elements));
  let at = HEADER_BYTES;
  for (const one of elements) {
    at = out.writeInt32BE(one.length, at);
    out.set(one, at);
    at += one.length;
  }
  return out;
}

/** As `arrayOf`, for elements whose bytes are held in strings. */
export function stringArrayOf(type: number, elements: readonly string[], encoding: "latin1" | "hex"): Buffer {
  const out = allocate(type, elements.length, totalLength(elements) / (encoding === "hex" ? 2 : 1));
  let at = HEADER_BYTES;
  for (const one of elements) {
    const length = out.write(one, at + 4, encoding);
    at = out.writeInt32BE(length, at) + length;
  }
  return out;
}

/** The binary form of an `int[]`. */
export function intArrayOf(elements: readonly number[]): Buffer {
  const out = allocate(INT4, elements.length, 4 * elements.length);
  let at = HEADER_BYTES;
  for (const one of elements) at = out.writeInt32BE(one, out.writeInt32BE(4, at));
  return out;
}

function totalLength(elements: readonly { length: number }[]): number {
  let total = 0;
  for (const { length } of elements) total += length;
  return total;
}

/** A buffer with the header written. @param bytes of all elements together */
function allocate(type: number, count: number, bytes: number): Buffer {
  const out = Buffer.allocUnsafe(HEADER_BYTES + 4 * count + bytes);
  out.writeInt32BE(1, 0); // dimensions
  out.writeInt32BE(0, 4); // no nulls
  out.writeInt32BE(type, 8);
  out.writeInt32BE(count, 12);
  out.writeInt32BE(1, 16); // the first index
  return out;
}
