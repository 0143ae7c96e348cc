/**
 * Finds a number however its digits are grouped, in the search or in the text. All texts are folded. Pure.
 *
 *   (202) 555-0188 = 2025550188      gb29 nwbk 6016 = gb29nwbk6016      1.234,50 = 1234.50      10.01 ≠ 1001
 */

export interface GroupedNumber {
  /** Without its group separators. */
  plain: string;
  /** Its characters with any separators between them. A match is only a candidate. */
  pattern: RegExp;
  /** An amount whose cents end in zero, as a JSON field has it: `"total":42.5` for `42.50`. */
  shortened: RegExp | undefined;
}

export interface Span {
  at: number;
  length: number;
}

/** Matching takes at most the text's length times the number's (L1). An IBAN has up to 34 characters. */
const MIN_CHARS = 4, MAX_CHARS = 36;
/** Only a hostile text has more candidates that turn out to be other numbers (L1). */
const MAX_CANDIDATES = 64;
/** A number with fewer digits often occurs by chance, as in a date, so stricter rules apply to it. */
const LONG_DIGITS = 7;
const CONTEXT_CHARS = 24;

const SEPARATORS = "[ ()./,'-]*";
/** With thousands separators, also India's: `12,34,567`. */
const AMOUNT = /^([1-9]\d{0,2}([,.' ])(?:\d{2,3}\2)*\d{3})(?:(?!\2)[.,](\d+))?$/;
const DECIMAL = /^\d+[.,]\d+$/;
const IP_ADDRESS = /^(?:(?:1?\d?\d|2[0-5]\d)\.){3}(?:1?\d?\d|2[0-5]\d)$/;
const CODE = /^[\p{L}\d]+(?:[ ()./-]{1,3}[\p{L}\d]+)*$/u;

const digitsIn = (text: string): number => text.replace(/\D/g, "").length;

/** Null: its separators carry meaning. */
function ungrouped(text: string): string | null {
  if (IP_ADDRESS.test(text)) return null;
  const [, whole, , fraction] = AMOUNT.exec(text) ?? [];
  if (whole !== undefined) return whole.replace(/\D/g, "") + (fraction === undefined ? "" : `.${fraction}`);
  if (DECIMAL.test(text)) return text.replace(",", ".");
  if (!CODE.test(text)) return null;
  const groups = text.split(/[ ()./-]+/), plain = groups.join("");
  if (groups.length === 1 || digitsIn(plain) >= LONG_DIGITS) return plain;
  const isGrouped = plain.length > MIN_CHARS && !/\d\.\d/.test(text) &&
    !groups.some((group) => /^\d$/.test(group));
  return isGrouped ? plain : null;
}

/**
 * Undefined: the text is neither a number nor a code with digits.
 * @param inLongerNumbers it also matches beside further digits
 */
export function parseGroupedNumber(text: string, inLongerNumbers: boolean): GroupedNumber | undefined {
  const plain = ungrouped(text.replace(/^[+#(\p{Sc} ]+/u, "")) ?? "";
  if (plain.length < MIN_CHARS || plain.length > MAX_CHARS || digitsIn(plain) < 2) return undefined;
  const start = !inLongerNumbers && /^\d/.test(plain) ? "(?<!\\d)" : "";
  const end = !inLongerNumbers && /\d$/.test(plain) ? "(?!\\d)" : "";
  const pattern = new RegExp(start + [...plain.replace(".", "")].join(SEPARATORS) + end, "g");
  return { plain, pattern, shortened: shortenedAmount(plain) };
}

function shortenedAmount(plain: string): RegExp | undefined {
  const [, whole, tenths] = /^(\d+)\.(\d)0$/.exec(plain) ?? [];
  if (whole === undefined) return undefined;
  const fraction = tenths === "0" ? "(?:\\.0)?" : `\\.${tenths}`;
  return new RegExp(`(?<=": ?-?)${whole}${fraction}(?=[\\s,}])`, "g");
}

export function findGroupedNumber(
  text: string,
  { plain, pattern, shortened }: GroupedNumber,
  from = 0,
): Span | null {
  pattern.lastIndex = from;
  for (let i = 0, match; i < MAX_CANDIDATES && (match = pattern.exec(text)) !== null; i++) {
    const span = { at: match.index, length: match[0].length };
    if (ungrouped(match[0]) === plain && (match[0] === plain || standsAlone(text, span))) return span;
    pattern.lastIndex = match.index + 1;
  }
  if (shortened === undefined) return null;
  shortened.lastIndex = from;
  const match = shortened.exec(text);
  return match && { at: match.index, length: match[0].length };
}

/** False for JSON's own numbers, as in `[1,234]`, and for a part of a longer amount, as in `1,001,000`. */
function standsAlone(text: string, { at, length }: Span): boolean {
  const end = at + length, number = text.slice(at, end);
  const before = text.slice(Math.max(0, at - CONTEXT_CHARS), at),
    after = text.slice(end, end + CONTEXT_CHARS);
  const isJson = /^[\d.,]+$/.test(number) && /(?:":|[[,]) *[-\d.]*$/.test(before) &&
    /^[\d.]* *[,\]}]/.test(after);
  if (isJson) return false;
  const separator = /\d([ ./,'-])\d/.exec(number)?.[1];
  if (separator === undefined || separator !== "," && digitsIn(number) >= LONG_DIGITS) return true;
  return /\d(.)$/.exec(before)?.[1] !== separator && /^(.)\d/.exec(after)?.[1] !== separator;
}

/** The ranges of typed words that may be the groups of one number. Short words may stand inside, as in an IBAN. */
export function groupRanges(words: readonly string[]): Span[] {
  const kinds = words.map((word) =>
    /^[+#\p{Sc}]?\p{L}{0,4}\d[\p{L}\d()./,'-]*$/u.test(word)
      ? "9"
      : /^(?:[a-z]{1,4}|[/-])$/.test(word)
      ? "a"
      : " "
  );
  return Array.from(
    kinds.join("").matchAll(/9(?:a{0,2}9)+/g),
    (run) => ({ at: run.index, length: run[0].length }),
  );
}
