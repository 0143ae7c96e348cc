/**
 * Builds the value of a valid JSON text from its pieces. `JSON.parse` cannot be interrupted, and a megabyte made to be
 * slow takes it 200 ms (L1). So each piece is parsed alone, inside the brackets that are open at its ends, and its
 * members join those before.
 *
 *   {"a":[1,2 , 3],"b":4}   →   {"a":[1,2]}   and   {CONTINUED:[3],"b":4}
 */
import { keyAt } from "./open_keys.ts";
import { type Cut, IN_ARRAY } from "./validator.ts";

type Members = Record<string, unknown>;
type Container = Members | unknown[];

/** The key of a member that began in an earlier piece. A valid text has no lone surrogate. */
const CONTINUED = "\ud800", OPEN_CONTINUED = `{${JSON.stringify(CONTINUED)}:`;

export class Assembler {
  /** Complete once the last piece was added. */
  value: unknown;
  #last: Cut = { at: -1, path: [] };
  /** The containers that are open at the last cut, outermost first. */
  #open: Container[] = [];

  constructor(readonly text: string, readonly parse: (text: string) => unknown = JSON.parse) {}

  /** Adds the piece that ends at a cut, or with null the last piece. */
  add(cut: Cut | null): void {
    const { at, path } = this.#last;
    const opening = path.map((key, i) =>
      key === IN_ARRAY ? "[" : i === path.length - 1 ? "{" : OPEN_CONTINUED
    );
    const closing = cut?.path.map((key) => key === IN_ARRAY ? "]" : "}").reverse() ?? [];
    const piece = this.parse(opening.join("") + this.text.slice(at + 1, cut?.at) + closing.join(""));
    if (path.length === 0) this.value = piece;
    else this.#merge(piece as Container, 0);
    if (cut !== null) this.#moveTo(cut);
  }

  #merge(part: Container, level: number): void {
    const whole = this.#open[level]!, continues = level < this.#open.length - 1;
    if (continues) this.#merge((Array.isArray(part) ? part[0] : part[CONTINUED]) as Container, level + 1);
    if (Array.isArray(part)) {
      for (let i = continues ? 1 : 0; i < part.length; i++) (whole as unknown[]).push(part[i]);
      return;
    }
    for (const key of Object.keys(part)) {
      if (key === CONTINUED) continue;
      // `__proto__` is a key like any other.
      Object.defineProperty(whole, key, {
        value: part[key],
        configurable: true,
        enumerable: true,
        writable: true,
      });
    }
  }

  #moveTo(cut: Cut): void {
    const open = [this.value as Container];
    for (const [level, key] of cut.path.slice(0, -1).entries()) {
      const outer = open[level]!;
      if (Array.isArray(outer)) open.push(outer.at(-1) as Container);
      else if (key === this.#last.path[level]) open.push(this.#open[level + 1]!); // a long key is decoded only once
      else open.push(outer[keyAt(this.text, key)] as Container);
    }
    this.#open = open;
    this.#last = cut;
  }
}
