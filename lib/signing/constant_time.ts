import { Buffer } from "node:buffer";
import { timingSafeEqual } from "node:crypto";

/** Compares two signatures, hashes or tokens. The time that it takes reveals only whether their lengths differ. */
export function isSameDigest(a: string, b: string): boolean {
  const left = Buffer.from(a), right = Buffer.from(b);
  return left.length === right.length && timingSafeEqual(left, right);
}
