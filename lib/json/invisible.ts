/** Finds characters that make an id look like another one. They come with copying from pages and spreadsheets. */

const BLANK = String.raw`[\p{White_Space}\p{Cc}\p{Default_Ignorable_Code_Point}\u2800]`;
const AT_START = new RegExp(`^${BLANK}`, "u"), AT_END = new RegExp(`${BLANK}$`, "u");
const ANYWHERE = /[\p{Cc}\p{Default_Ignorable_Code_Point}\p{Zl}\p{Zp}]/u;
/**
 * Emoji, and scripts such as Persian, are spelt with variation selectors, tags and joiners. In Indic scripts a word
 * may end in a virama and a joiner.
 */
const SPELLING =
  /(?<=[^\p{ASCII}])(?:[\p{Variation_Selector}\u{e0020}-\u{e007f}]|[\u200c\u200d](?=[^\p{ASCII}]))|\ufe0f(?=\u20e3)|(?<=\u094d|\u09cd|\u0a4d|\u0acd|\u0b4d|\u0bcd|\u0c4d|\u0ccd|\u0d4d|\u0dca)[\u200c\u200d]/gu;
const SPELLING_OR_INVISIBLE = new RegExp(`(${SPELLING.source})|${ANYWHERE.source}`, "gu");

/** Such as "ends with a space". Null for an id that is what it looks like. */
export function invisibleProblem(id: string): string | null {
  const text = id.replace(SPELLING, "");
  for (
    const [pattern, where] of [[AT_START, "starts with"], [AT_END, "ends with"], [ANYWHERE, "holds"]] as const
  ) {
    const found = pattern.exec(text)?.[0];
    if (found !== undefined) return `${where} ${characterName(found.codePointAt(0)!)}`;
  }
  return null;
}

/** The id as it was probably meant. */
export function withoutInvisible(id: string): string {
  return invisibleProblem(id) === null ? id : id.replace(SPELLING_OR_INVISIBLE, "$1").trim();
}

const NAMES = new Map([
  [0x00, "a NUL character"],
  [0x09, "a tab"],
  [0x0a, "a line break"],
  [0x0d, "a carriage return"],
  [0x20, "a space"],
  [0xa0, "a no-break space"],
  [0xad, "a soft hyphen"],
  [0x200b, "a zero-width space"],
  [0xfeff, "a byte order mark"],
]);

/** `a no-break space (U+00A0)`: names a character that cannot be seen. */
export function characterName(codePoint: number): string {
  const character = String.fromCodePoint(codePoint);
  const kind = /\p{Z}/u.test(character)
    ? "a space"
    : /\p{Cc}/u.test(character)
    ? "a control character"
    : null;
  const name = NAMES.get(codePoint) ?? kind ?? "an invisible character";
  return codePoint === 0x20 ? name : `${name} (U+${codePoint.toString(16).toUpperCase().padStart(4, "0")})`;
}
