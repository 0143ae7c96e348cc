/**
 * Checks of Ed25519 keys and signatures that libraries make differently or not at all. The clients have the same
 * rules; `tests/clients/js/v1a/cases.ts` holds all three to them.
 */
import { Buffer } from "node:buffer";

/** The field prime and the group order (RFC 8032). */
const FIELD_PRIME = 2n ** 255n - 19n;
const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
const ORDER_8_Y = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
const SMALL_ORDER_Y = new Set([0n, 1n, FIELD_PRIME - 1n, ORDER_8_Y, FIELD_PRIME - ORDER_8_Y]);

/** Whether 32 bytes are a point of small order, for which anybody can sign, or a non-canonical encoding. */
export function isWeakPoint(point: Uint8Array): boolean {
  const y = BigInt.asUintN(255, littleEndian(point)); // the top bit is the sign of x
  return y >= FIELD_PRIME || SMALL_ORDER_Y.has(y);
}

/** The 64 bytes of a signature. Null unless its base64, its point R and its scalar S are all canonical. */
export function parseSignature(base64: string): Uint8Array | null {
  const bytes = Buffer.from(base64, "base64");
  if (bytes.length !== 64 || bytes.toString("base64") !== base64) return null;
  return isWeakPoint(bytes.subarray(0, 32)) || littleEndian(bytes.subarray(32)) >= GROUP_ORDER ? null : bytes;
}

const littleEndian = (bytes: Uint8Array): bigint =>
  BigInt(`0x${Buffer.from(bytes).reverse().toString("hex")}`);
