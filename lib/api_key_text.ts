/**
 * API key strings: `pmk_test_<16 characters>_<52 characters>`, or `pmk_live_…` in production. The first part
 * finds the key's row. The second is the secret, of 256 bits. Only the HMAC-SHA256 of the whole string under
 * `PM_KEY_PEPPER` is stored.
 */
import { createHmac } from "node:crypto";
import { isSameDigest } from "./signing/constant_time.ts";

export type KeyMode = "live" | "test";

/** What the keys of an environment (`PM_ENV`) begin with. */
export const keyModeOf = (env: string | undefined): KeyMode => env === "production" ? "live" : "test";

export interface ParsedKey {
  mode: KeyMode;
  /** Not a secret: names the row. */
  lookup: string;
  /** The whole string. */
  text: string;
}

/** Letters and digits only, so that a double click takes the whole key; none that look alike. */
const ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
const LOOKUP_BYTES = 10;
const SECRET_BYTES = 32;
/** As long as a hash, and equal to none. */
const NO_HASH = "-".repeat(64);
const KEY = /^pmk_(live|test)_([0-9a-hjkmnp-tv-z]{16})_([0-9a-hjkmnp-tv-z]{52})$/;

/** A new key. `text` is shown once; keep `hashKey(text)` under `lookup`. */
export function mintKey(mode: KeyMode, random: { bytes(length: number): Uint8Array }): ParsedKey {
  const lookup = base32(random.bytes(LOOKUP_BYTES));
  return { mode, lookup, text: `pmk_${mode}_${lookup}_${base32(random.bytes(SECRET_BYTES))}` };
}

/** The parts of a key string, or null if it is none. */
export function parseKey(text: string): ParsedKey | null {
  const [, mode, lookup] = KEY.exec(text) ?? [];
  return mode && lookup ? { mode: mode as KeyMode, lookup, text } : null;
}

/** HMAC-SHA256 of the whole key under the pepper, lower-case hex: what a key row keeps. */
export function hashKey(text: string, pepper: Uint8Array): string {
  return createHmac("sha256", pepper).update(text).digest("hex");
}

/**
 * Whether a presented key is the one whose hash is stored. It takes the same time whatever is wrong, also
 * for an unknown key (`kept` is null). The comparison takes constant time, so no prefix can be guessed.
 */
export function keyMatches(text: string, kept: string | null, pepper: Uint8Array): boolean {
  return isSameDigest(hashKey(text, pepper), kept ?? NO_HASH);
}

/** Crockford base32, most significant bits first, the last character padded with zero bits. */
function base32(bytes: Uint8Array): string {
  let bits = BigInt("0x" + bytes.toHex());
  const length = Math.ceil(bytes.length * 8 / 5);
  bits <<= BigInt(length * 5 - bytes.length * 8);
  let text = "";
  for (let i = 0; i < length; i++, bits >>= 5n) text = ALPHABET[Number(bits & 31n)] + text;
  return text;
}
