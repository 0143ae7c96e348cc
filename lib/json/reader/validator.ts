/**
 * Validates a JSON text in one pass, without building its value: grammar, depth, well-formed Unicode, no duplicate
 * keys. It stops at a comma every few thousand characters, so that the event loop can run in between (L1).
 */
import { CLOSE_ARRAY, CLOSE_OBJECT, COMMA, OPEN_ARRAY, OPEN_OBJECT, QUOTE, skipSpace } from "../scan.ts";
import { JsonFault, surrogateFault, syntaxFault } from "./fault.ts";
import { OpenKeys } from "./open_keys.ts";
import { afterLiteral, afterString, SPACE } from "./tokens.ts";

/** Nesting of a request's JSON: deep enough for people, shallow enough for recursive readers. */
export const MAX_JSON_DEPTH = 64;
export const PIECE_CHARS = 4_096;
export const IN_ARRAY = -1;
const COLON = 0x3a;

/** A comma between two pieces of a text. */
export interface Cut {
  at: number;
  /** For each container that is open there, outermost first: where its latest key begins, or `IN_ARRAY`. */
  path: readonly number[];
}

/** Is told where the members of the objects at one level are. */
export interface MemberListener {
  /** 1: the members of the text's own object. */
  readonly level: number;
  /** It is also told of the items of lists at that level, with `IN_ARRAY` as `keyAt`. */
  readonly hearsItems?: true;
  found(keyAt: number, valueAt: number, valueEnd: number): void;
}

type KeyChecker = Pick<OpenKeys, "open" | "close" | "add">;

export class Validator {
  readonly #keys: KeyChecker;
  readonly #path: number[] = [];
  #level = 0;
  #at = 0;
  /** Where the value begins that the listener is told of next. */
  #valueAt = 0;

  /** @param depth how many levels deep the text stands in another one */
  constructor(
    readonly text: string,
    readonly depth: number,
    readonly listener: MemberListener | null = null,
    keys: KeyChecker = new OpenKeys(),
  ) {
    this.#keys = keys;
  }

  /**
   * Validates the next piece. Null: it was the last.
   * @throws JsonFault
   */
  advance(): Cut | null {
    if (this.#at === 0 && !this.text.isWellFormed()) throw surrogateFault(this.text.search(/\p{Surrogate}/u));
    const at = this.#validateUpTo(this.#at + PIECE_CHARS);
    this.#at = at + 1;
    if (this.#level > 0) return { at, path: this.#path.slice(0, this.#level) };
    const end = at < this.text.length ? skipSpace(this.text, at) : at;
    if (end < this.text.length) throw syntaxFault(end, "nothing after the first value");
    return null;
  }

  /** @returns the position of the first comma from `limit` on, or the end of the outermost value */
  #validateUpTo(limit: number): number {
    const { text, listener } = this, keys = this.#keys, path = this.#path, heard = listener?.level ?? -1;
    let at = this.#at, level = this.#level, inObject = level > 0 && path[level - 1] !== IN_ARRAY;
    for (;;) {
      // An element or a member begins.
      let code = text.charCodeAt(at);
      if (code <= SPACE) code = text.charCodeAt(at = skipSpace(text, at));
      if (inObject) {
        if (code !== QUOTE) throw syntaxFault(at, "a key in double quotes");
        at = keys.add(text, path[level - 1] = at);
        if (text.charCodeAt(at) !== COLON && text.charCodeAt(at = skipSpace(text, at)) !== COLON) {
          throw syntaxFault(at, "a colon");
        }
        code = text.charCodeAt(++at);
        if (code <= SPACE) code = text.charCodeAt(at = skipSpace(text, at));
      }
      if (level === heard) this.#valueAt = at;
      if (code === QUOTE) at = afterString(text, at);
      else if (code !== OPEN_OBJECT && code !== OPEN_ARRAY) at = afterLiteral(text, at, code);
      else {
        if (level + this.depth >= MAX_JSON_DEPTH) {
          throw new JsonFault(`is nested deeper than ${MAX_JSON_DEPTH} levels`, at);
        }
        at = skipSpace(text, at + 1);
        if (text.charCodeAt(at) !== (code === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY)) {
          inObject = code === OPEN_OBJECT;
          path[level++] = inObject ? at : IN_ARRAY;
          if (inObject) keys.open();
          continue;
        }
        at++;
      }
      // A value has ended, and so may the containers around it.
      for (; level > 0; at++) {
        if (level === heard && (inObject || listener!.hearsItems)) {
          listener!.found(path[level - 1]!, this.#valueAt, at);
        }
        code = text.charCodeAt(at);
        if (code <= SPACE) code = text.charCodeAt(at = skipSpace(text, at));
        if (code === COMMA) break;
        if (code !== (inObject ? CLOSE_OBJECT : CLOSE_ARRAY)) {
          throw syntaxFault(at, inObject ? "a comma or }" : "a comma or ]");
        }
        if (inObject) keys.close();
        inObject = --level > 0 && path[level - 1] !== IN_ARRAY;
      }
      if (level === 0 || at >= limit) {
        this.#level = level;
        return at;
      }
      at++;
    }
  }
}
