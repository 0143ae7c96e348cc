/**
 * Matches a pattern in linear time, with RE2. That takes ECMAScript with the u flag, without look-around,
 * back-references, word boundaries and named groups.
 *
 * RE2 reads some things differently (`.`, `\s`, tables of Unicode). So a pattern is rewritten for it, with every set of
 * characters as ranges of code points.
 */
import { RE2JS } from "re2js";
import { makeLru } from "../../lru.ts";
import { rangesOf } from "./characters.ts";

/** Steps of a pattern with its counted repeats written out. */
const MAX_SIZE = 1_000;
const MAX_PATTERN_CHARS = 512;
/** RE2 remembers what it has found out about a pattern. Beyond so many bytes it begins anew. */
const MAX_MEMORY_BYTES = 262_144;
/** What looking up one class costs, and compiling one character of RE2's text, in the steps of `run.ts`. */
const STEPS_PER_CLASS = 30_000, STEPS_PER_COMPILED_CHAR = 10;
/** A schema may have thousands of patterns. Of those that `testMetered` has compiled, only the last few are kept. */
const recent = makeLru<string, RE2JS>(8);

export interface LinearPattern {
  /** Whether the pattern occurs anywhere in a well-formed text, like `RegExp.test` with the `u` flag. */
  test(text: string): boolean;
  /** The same where no deadline ends it: compiling is paid for first. @throws what `spend` throws */
  testMetered(text: string, spend: (steps: number) => void): boolean;
  /** Steps that one character may cost. */
  readonly size: number;
  /** The longest text that can match, in UTF-16 code units. A longer one costs nothing. */
  readonly longest: number;
  /** False before the first test, which takes up to 50 ms. */
  readonly ready: boolean;
}

/** The pattern is beyond what RE2 is given. */
class Unsupported extends Error {}

/** @param source valid with the u flag. @returns null if RE2 cannot take the pattern */
export function compileLinear(source: string): LinearPattern | null {
  if (source.length > MAX_PATTERN_CHARS) return null;
  try {
    return linearPattern(source);
  } catch (error) {
    if (error instanceof Unsupported) return null;
    throw error;
  }
}

function linearPattern(source: string): LinearPattern {
  // Looking up the ranges of a class takes milliseconds, so that waits for the first test.
  const { size, longest } = new Translator(source, () => "").translate();
  let compiled: RE2JS | null = null;
  return {
    size: size + 1,
    longest,
    get ready() {
      return compiled !== null;
    },
    test(value) {
      if (value.length > longest) return false;
      compiled ??= RE2JS.compile(new Translator(source, rangesOf).translate().text);
      return matches(compiled, value);
    },
    testMetered: (value, spend) => matches(recent.get(source) ?? compileMetered(source, spend), value),
  };
}

function compileMetered(source: string, spend: (steps: number) => void): RE2JS {
  const classes = new Set<string>();
  const { text } = new Translator(source, (name) => {
    if (!classes.has(name)) spend(STEPS_PER_CLASS);
    classes.add(name);
    return rangesOf(name);
  }).translate();
  spend(STEPS_PER_CLASS + STEPS_PER_COMPILED_CHAR * text.length);
  const compiled = RE2JS.compile(text);
  recent.set(source, compiled);
  return compiled;
}

function matches(compiled: RE2JS, text: string): boolean {
  const found = compiled.test(text);
  const { lazyDFA: memory } = compiled.re2();
  if (memory !== null && memory.maxMem - memory.memBudget > MAX_MEMORY_BYTES) memory.clearCache();
  return found;
}

/** A part of a pattern as RE2 reads it. Empty: it matches nothing but the empty text. */
interface Part {
  text: string;
  size: number;
  /** Code units that it matches at most. */
  longest: number;
}

/** Reads what `RegExp` has accepted already. Only what is not supported here has to be refused. */
class Translator {
  #chars: string[];
  #at = 0;
  constructor(source: string, readonly rangesOf: (source: string) => string) {
    this.#chars = [...source];
  }

  translate(): Part {
    let whole = this.#sequence();
    const single = this.#at === this.#chars.length;
    if (!single) this.#at = 0, whole = this.#choice();
    // Without an anchor at both ends the text may go on beside the match.
    const closed = single && whole.text.startsWith("^") && whole.text.endsWith("$");
    if (!closed) whole.longest = Infinity;
    if (whole.size < MAX_SIZE) return whole;
    throw new Unsupported();
  }

  #choice(): Part {
    const options = [this.#sequence()];
    while (this.#chars[this.#at] === "|") this.#at++, options.push(this.#sequence());
    if (options.length === 1) return options[0]!;
    const size = options.reduce((sum, option) => sum + option.size + 1, 1);
    const longest = Math.max(...options.map((option) => option.longest));
    return { text: options.map((option) => option.text).join("|"), size, longest };
  }

  #sequence(): Part {
    const whole = { text: "", size: 0, longest: 0 };
    while (this.#at < this.#chars.length && !"|)".includes(this.#chars[this.#at]!)) {
      const part = this.#quantified(this.#atom());
      whole.text += part.text;
      whole.size += part.size;
      whole.longest += part.longest;
    }
    return whole;
  }

  #quantified(part: Part): Part {
    if (!"*+?{".includes(this.#chars[this.#at] ?? " ")) return part;
    const rest = this.#chars.slice(this.#at).join("");
    const found = /^(?:([*+?])|\{(\d+)(,(\d*))?\})\??/.exec(rest)!;
    this.#at += found[0].length;
    const [, sign, least, range, most] = found;
    const min = sign === undefined ? Number(least) : sign === "+" ? 1 : 0;
    const max = sign === undefined
      ? range === undefined ? min : most === "" ? Infinity : Number(most)
      : sign === "?"
      ? 1
      : Infinity;
    const size = min * part.size + (max === Infinity ? part.size + 2 : (max - min) * (part.size + 1));
    if (max === 0) return { text: "", size: 0, longest: 0 };
    // RE2 counts to 1,000. What is empty stays so, however often it is repeated.
    if (part.text === "") return { text: "", size, longest: 0 };
    const count = sign ?? `{${min},${max === Infinity ? "" : max}}`;
    return { text: part.text + count, size, longest: part.longest === 0 ? 0 : max * part.longest };
  }

  #atom(): Part {
    const char = this.#chars[this.#at++]!;
    if (char === "^" || char === "$") return { text: char, size: 1, longest: 0 };
    if (char === "(") return this.#group();
    if (char === "[") return one(this.#set());
    if (char === ".") return one(`[${this.rangesOf(".")}]`);
    if (char !== "\\") return one(`[${code(char)}]`);
    const next = this.#chars[this.#at]!;
    if (/[1-9kbB]/.test(next)) throw new Unsupported(); // a back-reference or word boundary
    if (/^u[dD][89a-fA-F]/.test(this.#chars.slice(this.#at, this.#at + 3).join(""))) {
      throw new Unsupported(); // a surrogate
    }
    return one(`[${this.#escape()}]`);
  }

  #group(): Part {
    if (this.#chars[this.#at] === "?") {
      if (this.#chars[this.#at + 1] !== ":") throw new Unsupported(); // a look-around or named group
      this.#at += 2;
    }
    const { text, size, longest } = this.#choice();
    this.#at++;
    return { text: text === "" ? "" : `(?:${text})`, size, longest };
  }

  /** What stands between brackets, as a set of RE2. */
  #set(): string {
    const inverted = this.#chars[this.#at] === "^";
    if (inverted) this.#at++;
    const end = (): string => {
      const char = this.#chars[this.#at++]!;
      return char === "\\" ? this.#escape() : code(char);
    };
    let inside = "";
    while (this.#chars[this.#at] !== "]") {
      inside += end();
      if (this.#chars[this.#at] !== "-" || this.#chars[this.#at + 1] === "]") continue;
      this.#at++;
      inside += `-${end()}`;
    }
    this.#at++;
    if (inside === "") return inverted ? `[${ANY}]` : `[^${ANY}]`;
    return `[${inverted ? "^" : ""}${inside}]`;
  }

  /** The characters that stand for themselves after a backslash, or the ranges of a class. */
  #escape(): string {
    const char = this.#chars[this.#at++]!;
    if (/[dDwWsS]/.test(char)) return this.rangesOf(`\\${char}`);
    if (char === "p" || char === "P") return this.rangesOf(`\\${char}${this.#braced()}`);
    if (char === "u" && this.#chars[this.#at] === "{") return code(this.#braced().slice(1, -1), 16);
    if (char === "x") return code(this.#take(2), 16);
    if (char === "u") {
      const first = parseInt(this.#take(4), 16), rest = this.#chars.slice(this.#at, this.#at + 6).join("");
      if (first < 0xd800 || first > 0xdbff || !/^\\u[dD][c-fC-F]/.test(rest)) return code(first);
      this.#at += 6;
      return code(String.fromCharCode(first, parseInt(rest.slice(2), 16)));
    }
    if (char === "c") return code(this.#take(1).charCodeAt(0) % 32);
    return code({ t: "\t", n: "\n", v: "\v", f: "\f", r: "\r", b: "\b", 0: "\0" }[char] ?? char);
  }

  #take(length: number): string {
    this.#at += length;
    return this.#chars.slice(this.#at - length, this.#at).join("");
  }

  #braced(): string {
    return this.#take(this.#chars.indexOf("}", this.#at) + 1 - this.#at);
  }
}

/** One character of a set: up to two code units. */
const one = (text: string): Part => ({ text, size: 1, longest: 2 });
const ANY = "\\x{0}-\\x{10ffff}";

/** A character, or its number, as RE2 reads it: `\x{61}`. */
function code(char: string | number, radix?: number): string {
  const point = typeof char === "number"
    ? char
    : radix === undefined
    ? char.codePointAt(0)!
    : parseInt(char, radix);
  return `\\x{${point.toString(16)}}`;
}
