/**
 * Gives each number beyond 2^53 a double of its own, so that the double leads back to its digits. Pure.
 *
 *   1234567890123456789                        its nearest double, as in any JavaScript
 *   1234567890123456789, 1234567890123456790   the next two doubles above the one that both round to
 *
 * Equality and order of the doubles are those of the numbers. A double that several numbers round to belongs to none of them.
 */
import { compareDecimals, nextDouble, parseDecimal, unsigned, valueKey } from "../../../json/decimal.ts";
import { limitGrowth } from "./growth.ts";

/** Numbers beyond the range of doubles start here, with room above it. */
const HUGE = 1.7e308;
/** A whole number in a text, such as an id in a string or in the code. */
const IN_TEXT = /(?<![\d.])[1-9]\d{15,39}(?!\d|\.\d)/g;
/** How JavaScript prints a double beyond 2^53. */
const PRINTED = /(?<!\d)(?:\d{16,100}|\d(?:\.\d{1,16})?e\+\d{2,3})(?!\d)/g;
const PRINTED_LENGTHS = [21, 20, 19, 18, 17, 16];

export const isLong = (value: number): boolean => Math.abs(value) > Number.MAX_SAFE_INTEGER;
const nearestDouble = (text: string): number => Math.min(Math.abs(Number(text)), HUGE);

/** Sorts pairs of key and text by value. */
const inOrder = (group: Map<string, string>): [string, string][] =>
  group.size === 1 ? [...group] : [...group].map((pair) => ({ pair, value: parseDecimal(pair[1]) }))
    .sort((a, b) => compareDecimals(a.value, b.value)).map(({ pair }) => pair);

export class LongNumbers {
  /** Whether some number got another double than its nearest. */
  hasMoved = false;
  /** By `valueKey`. */
  readonly #doubles = new Map<string, number>();
  /** The numbers that each double stands for, by `valueKey`. */
  readonly #texts = new Map<number, Map<string, string>>();
  /** Digits that were text from the start, and so are not a double's. */
  readonly #written = new Set<string>();
  /** The doubles as JavaScript prints them, built on first use. */
  #printed: Set<string> | undefined;

  /** @param numbers the long numbers of the event @param texts the event and the code */
  constructor(numbers: readonly string[], texts: readonly string[]) {
    for (const text of texts) for (const [digits] of text.matchAll(IN_TEXT)) this.#written.add(digits);
    for (const text of numbers) this.#written.add(unsigned(text));
    for (const text of this.#written) {
      const double = nearestDouble(text);
      if (isLong(double)) this.#texts.getOrInsertComputed(double, () => new Map()).set(valueKey(text), text);
    }
    const all = [...Float64Array.from(this.#texts.keys()).sort()].flatMap((double) =>
      inOrder(this.#texts.get(double)!)
    );
    let last = 0;
    for (const [key, text] of all) {
      let double = nearestDouble(text);
      if (double <= last || this.#texts.get(double)!.size > 1) {
        this.hasMoved = true;
        double = Math.max(double, last);
        do double = nextDouble(double); while (this.#texts.has(double));
        this.#texts.set(double, new Map([[key, text]]));
      }
      this.#doubles.set(key, last = double);
    }
  }

  get isEmpty(): boolean {
    return this.#doubles.size === 0;
  }

  /** The code has printed a BigInt. Its digits are exact, even if a double of the event prints the same. */
  noteWritten(digits: string): void {
    if (this.#texts.has(Math.abs(Number(digits)))) this.#written.add(unsigned(digits));
  }

  /** The double that the code gets for a number. */
  doubleOf(text: string): number {
    const double = this.#doubles.get(valueKey(text));
    return double === undefined ? Number(text) : text[0] === "-" ? -double : double;
  }

  /**
   * The digits that a double stands for. Null: none, so the code computed it.
   * @throws RangeError when it could be several numbers, as after arithmetic
   */
  textOf(double: number): string | null {
    const [text, other] = this.#texts.get(Math.abs(double))?.values() ?? [];
    if (other === undefined) return text === undefined ? null : (double < 0 ? "-" : "") + text;
    throw new RangeError(
      `Cannot tell whether a computed number is ${text!.slice(0, 40)} or ${other.slice(0, 40)}. ` +
        "Compute with BigInt(), and send String() of the result.",
    );
  }

  /** Corrects doubles that JavaScript itself has printed into a text. @throws as `textOf` */
  restoreIn(text: string): string {
    if (this.isEmpty) return text;
    const counted = limitGrowth();
    return text.replace(PRINTED, (run) => this.#written.has(run) ? run : counted(this.#restoreRun(run)));
  }

  /** Other digits may stand right beside a printed double, as after `prefix + id`. */
  #restoreRun(run: string): string {
    if (run.includes("e")) return String(Number(run)) === run ? this.textOf(Number(run)) ?? run : run;
    this.#printed ??= new Set(this.#texts.keys().map(String));
    let restored = "";
    for (let i = 0; i < run.length;) {
      const printed = PRINTED_LENGTHS.map((length) => run.slice(i, i + length)).find((part) =>
        this.#printed!.has(part)
      );
      restored += printed === undefined
        ? run[i]
        : this.#written.has(printed)
        ? printed
        : this.textOf(Number(printed));
      i += printed?.length ?? 1;
    }
    return restored;
  }
}
