/**
 * Finds duplicate keys in the objects that are open at a position of a JSON text.
 *
 * The keys of an ordinary object are told apart by their hashes, so no string is created. An object with many keys, an
 * escape in a key or two equal hashes gets a set of its decoded keys, which is exact whatever the input.
 */
import { BACKSLASH, QUOTE } from "../scan.ts";
import { JsonFault } from "./fault.ts";
import { afterString, SPACE } from "./tokens.ts";

const MAX_HASHED_KEYS = 128;
/** Keeps a hash a small integer, which the engine stores without an allocation. */
const HASH_MASK = 0x3fff_ffff;

/** The key whose opening quote is at `at` in a valid text. */
export function keyAt(text: string, at: number, end: number = afterString(text, at)): string {
  const written = text.slice(at + 1, end - 1);
  return written.includes("\\") ? JSON.parse(text.slice(at, end)) : written;
}

export class OpenKeys {
  /** A stack of the hashed keys of all open objects. */
  readonly #hashes: number[] = [];
  readonly #positions: number[] = [];
  #count = 0;
  /** By level: where the object's keys begin in that stack, and its set if it has one. */
  readonly #firsts: number[] = [];
  readonly #sets: (Set<string> | null)[] = [];
  #level = -1;

  open(): void {
    this.#firsts[++this.#level] = this.#count;
    this.#sets[this.#level] = null;
  }

  close(): void {
    this.#count = this.#firsts[this.#level--]!;
  }

  /**
   * Validates the key whose opening quote is at `from`, and adds it to the innermost object.
   * @returns the position after it
   */
  add(text: string, from: number): number {
    const first = this.#firsts[this.#level]!, count = this.#count, hashes = this.#hashes;
    if (this.#sets[this.#level] !== null || count - first === MAX_HASHED_KEYS) {
      return this.#addToSet(text, from);
    }
    let at = from + 1, hash = 0;
    for (let code; (code = text.charCodeAt(at++)) !== QUOTE; hash = (hash << 5) - hash + code & HASH_MASK) {
      // Past the end of the text the code is NaN.
      if (code === BACKSLASH || !(code >= SPACE)) return this.#addToSet(text, from);
    }
    for (let i = first; i < count; i++) if (hashes[i] === hash) return this.#addToSet(text, from);
    hashes[count] = hash;
    this.#positions[this.#count++] = from;
    return at;
  }

  #addToSet(text: string, from: number): number {
    // The prefix gives keys that are integers the engine's seeded hash, so nobody can force collisions.
    const entryAt = (at: number, to?: number): string => `"${keyAt(text, at, to)}`,
      end = afterString(text, from);
    const set = this.#sets[this.#level] ??= new Set(
      this.#positions.slice(this.#firsts[this.#level], this.#count).map((at) => entryAt(at)),
    );
    if (set.size === set.add(entryAt(from, end)).size) {
      throw new JsonFault("has an object with the same key twice", from);
    }
    return end;
  }
}
