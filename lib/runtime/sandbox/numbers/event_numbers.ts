/**
 * Restores the digits of an event's numbers when code turns them into text. Inside the code they are plain doubles. Pure.
 *
 *   1234567890123456789   found by its double, wherever it is (`long_numbers.ts`)
 *   1.10                  found by its value; of several spellings, by the most similar position
 *   10.00                 found by its field's name, if that holds only copies (`copies.ts`): a count of 10 must not become 10.00
 */
import { Copies } from "./copies.ts";
import { valueKey } from "../../../json/decimal.ts";
import { hasPlainNumbers } from "./directive.ts";
import { limitGrowth } from "./growth.ts";
import { numbersIn, type Position, replaceNumbers } from "./json_numbers.ts";
import { isLong, LongNumbers } from "./long_numbers.ts";

/** Positions are compared by their last few names. */
const MAX_DEPTH = 4;
const MAX_NAME_CHARS = 100;
const ANYWHERE = "";

interface Occurrence {
  text: string;
  at: Position;
}

/** Whether JavaScript prints the number with the same value, as `1.1` for `1.10`. */
const keepsValue = (text: string): boolean => valueKey(text) === valueKey(String(Number(text)));

export class EventNumbers {
  /** The event as the code is to parse it. */
  readonly event: string;
  copies = new Copies([], new Set());
  readonly #occurrences = new Map<number, Occurrence[]>();
  /** Spellings of a value by position, built on first use. Null: there are several. */
  readonly #spellings = new Map<number, Map<string, string | null>>();
  readonly #computed = new Set<number>();

  /**
   * Null when JavaScript prints every number as it is written, which is the common case.
   * @param isFallback only values are restored, so `10.0` arrives as `10`. Code can also ask for that (`directive.ts`).
   */
  static of(event: string, code: string, isFallback = false): EventNumbers | null {
    const texts = numbersIn(event), isPlain = isFallback || hasPlainNumbers(code);
    const odd = texts.filter((text) => String(Number(text)) !== text && !(isPlain && keepsValue(text)));
    const withoutSeparators = code.replace(/(?<=\d)_(?=\d{3}(?!\d))/g, "");
    const long = new LongNumbers(texts.filter((text) => isLong(Number(text))), [
      event,
      code,
      withoutSeparators,
    ]);
    return odd.length === 0 && long.isEmpty ? null : new EventNumbers(event, odd, long, isPlain);
  }

  private constructor(
    event: string,
    odd: readonly string[],
    readonly long: LongNumbers,
    readonly isPlain: boolean,
  ) {
    // A map has one key for 0 and -0, as the code's output has one text.
    for (const text of odd) if (!isLong(Number(text))) this.#occurrences.set(Number(text), []);
    this.event = replaceNumbers(event, "", (text, at) => {
      const value = Number(text);
      if (isLong(value)) return String(long.doubleOf(text));
      this.#occurrences.get(value)?.push({ text, at });
      return text;
    });
  }

  /** The values that have a spelling to restore, apart from the long ones. */
  get values(): number[] {
    return [...this.#occurrences.keys()];
  }

  /** The code made this value in a way that no name tells, so it may be meant as an integer. */
  noteComputed(value: number): void {
    if (Number.isInteger(value)) this.#computed.add(value);
  }

  /** A valid JSON text as the code is to parse it: long numbers get the doubles that they have in the event. */
  readJson(json: string): string {
    return replaceNumbers(json, "", (text, at) => {
      const value = Number(text);
      if (isLong(value)) return this.long.doubleOf(text) === value ? text : String(this.long.doubleOf(text));
      if ((this.#textAt(value, at) ?? text) !== text) this.noteComputed(value);
      return text;
    });
  }

  /** One number as text. @param name of the field or variable that held it @throws RangeError */
  textOf(value: number, name = ""): string {
    return this.#textAt(value, { name, index: "", parent: null }) ?? String(value);
  }

  /** Restores the numbers of a JSON text that the code made, also those in its strings. @param root the name of the whole value @throws RangeError */
  restoreJson(json: string, root = ""): string {
    const counted = limitGrowth();
    const restored = replaceNumbers(json, root, (text, at) => {
      const value = Number(text);
      if (!isLong(value) && !this.#occurrences.has(value)) return text;
      return counted(this.#textAt(value, at) ?? text);
    });
    return this.long.restoreIn(restored);
  }

  #textAt(value: number, at: Position): string | null {
    const text = this.#spellingAt(value, at);
    return this.isPlain && text !== null && valueKey(text) === valueKey(String(value)) ? null : text;
  }

  #spellingAt(value: number, position: Position): string | null {
    if (isLong(value)) return this.long.textOf(value);
    const occurrences = this.#occurrences.get(value), isWhole = Number.isInteger(value);
    if (occurrences === undefined || this.#computed.has(value)) return null;
    if (isWhole && this.copies.fallbacks.has(value)) return null;
    const sources = this.copies.sourcesOf(position.name);
    const positions = sources.length > 0 || isWhole
      ? sources.map((name) => ({ ...position, name }))
      : [position];
    if (occurrences.length === 1) { // most values, and cheaper than an index
      const { text, at } = occurrences[0]!;
      return !isWhole || positions.some(({ name }) => name === at.name) ? text : null;
    }
    const spellings = this.#spellings.get(value) ?? indexSpellings(occurrences);
    this.#spellings.set(value, spellings);
    const only = spellings.get(ANYWHERE)!;
    if (only !== null && !isWhole) return only;
    for (const at of positions) {
      const best = keysOf(at, only === null ? MAX_DEPTH : 0).findLast((key) => spellings.has(key));
      if (best !== undefined) return spellings.get(best)!;
    }
    return null;
  }
}

function indexSpellings(occurrences: readonly Occurrence[]): Map<string, string | null> {
  const first = occurrences[0]!.text, isOnly = occurrences.every(({ text }) => text === first);
  const spellings = new Map([[ANYWHERE, isOnly ? first : null]]);
  for (const { text, at } of occurrences) {
    for (const key of keysOf(at, isOnly ? 0 : MAX_DEPTH)) {
      spellings.set(key, spellings.has(key) && spellings.get(key) !== text ? null : text);
    }
  }
  return spellings;
}

/** From the vaguest to the most exact: `/price`, `/price[]`, `/items[.0]/price[]`, … */
function keysOf(position: Position, depth: number): string[] {
  const keys = [`/${position.name.slice(0, MAX_NAME_CHARS)}`];
  let path = "";
  for (let at: Position | null = position; at !== null && keys.length <= depth; at = at.parent) {
    keys.push(path = `/${at.name.slice(0, MAX_NAME_CHARS)}[${at.index}]${path}`);
  }
  return keys;
}
