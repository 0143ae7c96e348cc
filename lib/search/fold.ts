/** The forms in which a search compares texts. Pure. */

export const INVISIBLE: RegExp = /[\p{Cf}\p{Variation_Selector}]/gu;
export const DASHES: RegExp = /[\u2010-\u2015\u2043\u2212\u2e3a\u2e3b\ufe58\ufe63\uff0d]/g;
/** Normalization takes quadratic time over a run of combining marks (L1). No script needs more than these. */
const EXCESS_MARKS = /(\p{M}{8})\p{M}+/gu;
/** Latin-1 needs only lower case, except for the soft hyphen and ß. */
// deno-lint-ignore no-control-regex -- the range starts with ASCII
const NOT_PLAIN = /[^\x00-\xac\xae-\xde\xe0-\xff]/;
const NOT_ASCII = /[\x80-\uffff]/;

const PLAIN_FORMS: [variant: RegExp, form: string][] = [
  [/ß/g, "ss"],
  [/ς/g, "σ"],
  [/i\u0307/g, "i"],
  [/[‘’]/g, "'"],
  [DASHES, "-"],
];

/** One case, one Unicode form, one kind of dash and apostrophe, nothing invisible. */
function foldCase(text: string): string {
  if (!NOT_PLAIN.test(text)) return text.toLowerCase();
  const lower = text.replace(INVISIBLE, "").replace(EXCESS_MARKS, "$1").toLowerCase().normalize("NFC");
  return PLAIN_FORMS.reduce((plain, [variant, form]) => plain.replace(variant, form), lower);
}

/**
 * What similar names have in common: `Order_1001`, `order #1001` and `order-1001` all give `order 1001`. The search index
 * stores its hash, so the result must stay the same in every release (U1).
 */
export const looseName = (name: string): string =>
  foldCase(name).replace(/[^\p{L}\p{N}\p{M}]+/gu, " ").trim() || name;

/**
 * The marks that writers leave out: accents, and the vowel points of Hebrew and Arabic. The marks of kana, Thai and the
 * Indic scripts make another word, so they stay.
 */
const OPTIONAL_MARKS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c7\u064b-\u065f\u0670\u0640]/g;
/** Latin, and the Greek, Cyrillic and Arabic letters that may have such a mark. */
const MARKED_LETTERS =
  /[\u00e0-\u02bc\u0390-\u03b0\u03ca-\u03ce\u0439\u0450-\u04ff\u0622-\u0626\u1e00-\u1fff]/;
/** The characters that `foldCharacter` may change. There are some 13,000, which bounds `FOLDED`. */
const FOLDABLE = new RegExp(
  `[[${OPTIONAL_MARKS.source}${MARKED_LETTERS.source}\\p{Nd}\\p{Changes_When_NFKC_Casefolded}]--\\p{ASCII}]`,
  "gv",
);
/** It starts with the characters that Unicode does not decompose. */
const FOLDED = new Map<string, string>(
  "æae œoe þth ðd đd ħh łl ŀl øo ŧt ŋn əe ґг ŉ'n ʻ' ʼ' ´'".split(" ").map((
    pair,
  ) => [pair[0]!, pair.slice(1)]),
);
/** One Arabic ligature stands for 18 characters (L1). */
const MAX_EXPANSION = 3;

/** The form in which texts are compared: without case, accents and width, and with ASCII digits. */
export function fold(text: string): string {
  if (!NOT_ASCII.test(text)) return text.toLowerCase();
  const folded = foldCase(text).replace(FOLDABLE, (character) => {
    if (!FOLDED.has(character)) FOLDED.set(character, foldCharacter(character));
    return FOLDED.get(character)!;
  });
  // In half width, a kana and its mark were two characters.
  return /[\u3099\u309a]/.test(folded) ? folded.replace(EXCESS_MARKS, "$1").normalize("NFC") : folded;
}

function foldCharacter(character: string): string {
  // Unicode lists each script's digits in a row, from 0 to 9.
  let digits = 0;
  while (/\p{Nd}/u.test(String.fromCodePoint(character.codePointAt(0)! - digits))) digits++;
  if (digits > 0) return String((digits - 1) % 10);
  // Symbols stay, or `10²` would become `102`.
  if (!/[\p{L}\p{M}\p{Zs}\uff00-\uffef]/u.test(character)) return character;
  const bare = foldCase(character.normalize("NFKD").replace(OPTIONAL_MARKS, "").toUpperCase());
  return bare.length > MAX_EXPANSION ? character : FOLDED.get(bare) ?? bare;
}

/** Replaces full-width letters, digits and punctuation by ASCII, and keeps their case. */
export const foldWidth = (text: string): string =>
  text.replace(/[\uff01-\uff5e]+/g, (wide) => wide.normalize("NFKC"));
