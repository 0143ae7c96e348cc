/** Gives texts numbers that compare as a collator compares the texts, one text at a time. Pure. */
import { MAX_CODE_LOCALE_CHARS } from "../limits.ts";

interface Entry {
  text: string;
  rank: number;
}

export class Ranks {
  /** In the collator's order. Texts that it calls equal share an entry. */
  readonly #sorted: Entry[] = [];
  readonly #added: Entry[] = [];

  constructor(readonly compare: (a: string, b: string) => number) {}

  /** No deadline interrupts a collator (L1). So it gets the start of a long text, and the rest is compared by code units. */
  #order(a: string, b: string): number {
    const max = MAX_CODE_LOCALE_CHARS, restOfA = a.slice(max), restOfB = b.slice(max);
    return this.compare(a.slice(0, max), b.slice(0, max)) ||
      Number(restOfA > restOfB) - Number(restOfA < restOfB);
  }

  /** @returns the text's rank; or, when there was no room for it, the new ranks of all texts in the order of their adding */
  add(text: string): number | number[] {
    const sorted = this.#sorted;
    let low = 0;
    for (let high = sorted.length; low < high;) {
      const middle = (low + high) >>> 1, order = this.#order(text, sorted[middle]!.text);
      if (order === 0) {
        this.#added.push(sorted[middle]!);
        return sorted[middle]!.rank;
      }
      if (order < 0) high = middle;
      else low = middle + 1;
    }
    const before = sorted[low - 1]?.rank, after = sorted[low]?.rank;
    const rank = before === undefined
      ? (after ?? 1) - 1
      : after === undefined
      ? before + 1
      : (before + after) / 2;
    const entry = { text, rank };
    sorted.splice(low, 0, entry);
    this.#added.push(entry);
    if (rank !== before && rank !== after) return rank;
    for (const [i, one] of sorted.entries()) one.rank = i;
    return this.#added.map((one) => one.rank);
  }
}
