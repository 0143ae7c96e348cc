/**
 * Finds where and why a JSON text is refused. It runs only after the fast reader (`lib/json/json.ts`) has failed, and does
 * not use the engine's messages, which differ between runtimes and quote content.
 */
import { brokenItemEnd } from "./broken_item.ts";
import { causeAt, characterName, CUT_OFF, type Expected } from "./causes.ts";
import { MAX_JSON_DEPTH } from "./reader/validator.ts";

export interface JsonProblem {
  kind: "syntax" | "duplicate" | "depth" | "surrogate";
  /** From 1. Columns count UTF-16 units. */
  line: number;
  column: number;
  /** Follows the name of the text: "is not valid JSON: line 3, column 1: JSON has no comments". */
  message: string;
}

/** An element of the list whose elements are checked each by itself. */
export interface Item {
  from: number;
  to: number;
  problem: JsonProblem | null;
}

export interface DiagnoseOptions {
  maxDepth?: number;
  /**
   * The top-level key of a list. A problem inside one of its elements belongs to that element, as long as it leaves no
   * doubt about where the element ends. An element's depth counts from itself.
   */
  list?: string;
  /** The diagnosis ends at the first element beyond so many. */
  maxItems?: number;
}

export interface Diagnosis {
  /** The first problem that belongs to no item. */
  problem: JsonProblem | null;
  items: Item[];
  /** Where that problem stands, if it is inside the list. */
  place?: { index: number; inside: boolean };
}

/** The first problem of a text without a BOM, or null. For large untrusted texts use `diagnose` (L1). */
export function jsonProblem(text: string, options: DiagnoseOptions = {}): JsonProblem | null {
  for (const steps = diagnose(text, options);;) {
    const step = steps.next();
    if (step.done) return step.value.problem;
  }
}

/** Yields after each piece of well under a millisecond. */
export const diagnose = (text: string, options: DiagnoseOptions = {}): Generator<void, Diagnosis> =>
  new Scanner(text, options.maxDepth ?? MAX_JSON_DEPTH, options.list).run(options.maxItems ?? Infinity);

const PIECE_CHARS = 4_096;
const MAX_SHOWN_KEY_CHARS = 64;
const SCALAR = /(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.+-])/y;
const NOT_FINITE = /-?(?:NaN|Infinity)\b/y;
// deno-lint-ignore no-control-regex -- a string must not hold them unescaped
const PLAIN = /[^"\\\x00-\x1f]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

class Scanner {
  #at = 0;
  #line = 1;
  #lineStart = 0;
  #pieceEnd = PIECE_CHARS;
  #expected: Expected = "value";
  /** The last token, if it was a comma or an opening bracket. */
  #last = "";
  #open: ("[" | "{")[] = [];
  /** The keys of each open object that has any, by depth. */
  #keys: (Set<string> | undefined)[] = [];
  #topKey: string | null = null;
  #item: Item | null = null;
  #itemLine = { line: 1, start: 0 };
  #found: Diagnosis = { problem: null, items: [] };

  constructor(readonly text: string, readonly maxDepth: number, readonly list: string | undefined) {}

  *run(maxItems: number): Generator<void, Diagnosis> {
    while (this.#found.problem === null && this.#found.items.length <= maxItems) {
      if (this.#pieceIsOver()) yield;
      const next = this.text[this.#at];
      if (next === " " || next === "\t" || next === "\n" || next === "\r") this.#space(next);
      else if (next === undefined && this.#expected === "end") break;
      else if (next === '"' && (this.#expected === "key" || this.#expected === "value")) {
        yield* this.#string();
      } else this.#token(next);
      if (this.#found.problem !== null && this.#item !== null) yield* this.#skipItem(this.#item);
    }
    if (this.#found.problem !== null && this.#topKey === this.list && this.#open[1] === "[") this.#locate();
    return this.#found;
  }

  /** Makes the problem the item's own and resumes after it, if its end is certain. */
  *#skipItem(item: Item): Generator<void, void> {
    const end = yield* brokenItemEnd(this.text, item.from);
    if (end === null) return;
    item.problem ??= this.#found.problem;
    this.#found.problem = null;
    [this.#at, this.#line, this.#lineStart] = [item.from, this.#itemLine.line, this.#itemLine.start];
    while (this.#at < end) {
      if (this.#pieceIsOver()) yield;
      this.#space(this.text[this.#at]!);
    }
    this.#open.length = 2;
    this.#endValue();
  }

  #locate(): void {
    const { items } = this.#found;
    // After a } too many, the remaining members of an object look like items.
    const lastObject = items.findLastIndex(({ from }) => this.text[from] === "{");
    const index = lastObject === -1 ? items.length - 1 : lastObject;
    if (index !== -1) this.#found.place = { index, inside: items[index] === this.#item };
  }

  #pieceIsOver(): boolean {
    if (this.#at < this.#pieceEnd) return false;
    this.#pieceEnd = this.#at + PIECE_CHARS;
    return true;
  }

  #space(space: string): void {
    this.#at++;
    if (space !== "\n" && (space !== "\r" || this.text[this.#at] === "\n")) return;
    this.#line++;
    this.#lineStart = this.#at;
  }

  #token(next: string | undefined): void {
    const expected = this.#expected, open = this.#open.at(-1);
    const closes = open === "[" && next === "]" || open === "{" && next === "}";
    if (closes && (expected === "comma" || this.#last === open)) {
      this.#open.pop();
      this.#at++;
      return this.#endValue();
    }
    if (expected === "comma" && next === ",") return this.#pass(next, open === "{" ? "key" : "value");
    if (expected === "colon" && next === ":") return this.#pass(next, "value");
    if (expected === "value") {
      this.#beginValue();
      if (next === "[" || next === "{") return this.#enter(next);
      if (this.#skip(SCALAR)) return this.#endValue();
      const from = this.#at;
      if (this.#skip(NOT_FINITE)) {
        this.#refuseValue(
          "syntax",
          from,
          `${this.text.slice(from, this.#at)} is not a JSON number; write null or a string`,
        );
        return this.#endValue();
      }
    }
    this.#refuseText(this.#at, causeAt(this.text, this.#at, expected, open, this.#last === ","));
  }

  #pass(token: string, expected: Expected): void {
    this.#at++;
    this.#last = token;
    this.#expected = expected;
  }

  #enter(bracket: "[" | "{"): void {
    const depth = this.#open.push(bracket);
    if (this.#keys[depth] !== undefined) this.#keys[depth] = undefined;
    if (depth - (this.#item === null ? 0 : 2) > this.maxDepth) this.#refuseValue("depth", this.#at);
    this.#pass(bracket, bracket === "{" ? "key" : "value");
  }

  #beginValue(): void {
    if (this.#open.length !== 2 || this.#open[1] !== "[" || this.#topKey !== this.list) return;
    this.#found.items.push(this.#item = { from: this.#at, to: this.#at, problem: null });
    this.#itemLine = { line: this.#line, start: this.#lineStart };
  }

  #endValue(): void {
    this.#last = "";
    this.#expected = this.#open.length === 0 ? "end" : "comma";
    if (this.#item === null || this.#open.length !== 2) return;
    this.#item.to = this.#at;
    this.#item = null;
  }

  *#string(): Generator<void, void> {
    const { text } = this, isKey = this.#expected === "key";
    if (!isKey) this.#beginValue();
    const from = this.#at++;
    while (this.#skip(PLAIN) && text[this.#at] !== '"') {
      if (!this.#skip(ESCAPE)) this.#badCharacter();
      if (this.#found.problem !== null) return;
      if (this.#pieceIsOver()) yield;
    }
    this.#at++;
    if (!this.#item?.problem) {
      const value = JSON.parse(text.slice(from, this.#at)) as string;
      if (!value.isWellFormed()) this.#refuseValue("surrogate", from);
      else if (isKey) this.#key(value, from);
    }
    if (!isKey) return this.#endValue();
    this.#last = "";
    this.#expected = "colon";
  }

  #badCharacter(): void {
    const { text } = this, at = this.#at++;
    if (text.length - at < 6 && /^(\\(u[\da-f]*)?)?$/i.test(text.slice(at))) {
      this.#refuseText(text.length, `${CUT_OFF} inside a string`);
    } else if (text[at] === "\n" || text[at] === "\r") {
      this.#refuseText(at, "a string holds a raw line break (write \\n), or lacks its closing quote");
    } else if (this.#item?.problem) return;
    else if (text[at] === "\\") {
      this.#refuseValue("syntax", at, "a backslash starts no valid escape; write \\\\ for a backslash");
    } else {
      this.#refuseValue(
        "syntax",
        at,
        `a string holds ${characterName(text.charCodeAt(at))} that is not escaped`,
      );
    }
  }

  #key(key: string, from: number): void {
    const keys = this.#keys[this.#open.length] ??= new Set();
    if (this.#open.length === 1) this.#topKey = key;
    if (!keys.has(key)) return void keys.add(key);
    const shown = key.length > MAX_SHOWN_KEY_CHARS ? `${key.slice(0, MAX_SHOWN_KEY_CHARS)}…` : key;
    this.#refuseValue("duplicate", from, JSON.stringify(shown));
  }

  #skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.text)) return false;
    this.#at = pattern.lastIndex;
    return true;
  }

  /** For a problem that leaves the structure around it certain. */
  #refuseValue(kind: JsonProblem["kind"], at: number, detail?: string): void {
    (this.#item ?? this.#found).problem ??= this.#problem(kind, at, detail);
  }

  #refuseText(at: number, cause: string): void {
    this.#found.problem ??= this.#problem("syntax", at, cause);
  }

  #problem(kind: JsonProblem["kind"], at: number, detail: string | undefined): JsonProblem {
    const line = this.#line, column = at - this.#lineStart + 1;
    const rule = {
      syntax: "is not valid JSON",
      duplicate: "has an object with the same key twice",
      depth: `is nested deeper than ${this.maxDepth} levels`,
      surrogate: "holds a lone surrogate, which is not Unicode",
    }[kind];
    return {
      kind,
      line,
      column,
      message: `${rule}: line ${line}, column ${column}${detail ? `: ${detail}` : ""}`,
    };
  }
}
