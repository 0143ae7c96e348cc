/** Array parameters in PostgreSQL's binary form. `pg` would send an array as text, with its bytes in hex. */
import { Buffer } from "node:buffer";

/** Types of elements, by the numbers that PostgreSQL gives them. */
export const BYTEA = 17, INT8 = 20, INT4 = 23, TEXT = 25;

/** The binary form of an array without nulls. */
export function arrayOf(type: number, elements: readonly Uint8Array[]): Buffer {
  const { length } = elements;
  let size = length === 0 ? 12 : 20;
  for (const one of elements) size += 4 + one.length;
  const out = Buffer.allocUnsafe(size);
  out.writeInt32BE(length === 0 ? 0 : 1, 0); // dimensions
  out.writeInt32BE(0, 4); // no nulls
  out.writeInt32BE(type, 8);
  if (length === 0) return out;
  out.writeInt32BE(length, 12);
  out.writeInt32BE(1, 16); // the first index
  let at = 20;
  for (const one of elements) {
    at = out.writeInt32BE(one.length, at);
    out.set(one, at);
    at += one.length;
  }
  return out;
}
