/** Looks for a search's words in an event's names and in its `data`, never in the rest of the envelope. Pure. */
import { findGroupedNumber, type Span } from "./digit_groups.ts";
import { fold } from "./fold.ts";
import type { Word } from "./search_text.ts";

/** The place of a match, as plain text. */
export interface Snippet {
  before: string;
  match: string;
  after: string;
}

export interface TextMatch<Field> {
  field: Field;
  snippet: Snippet;
}

/** Where a word is in a piece of a field. The span counts in `folded`. */
interface Place extends Span {
  text: string;
  folded: string;
}

const CONTEXT_CHARS = 40;
/** A long text is searched in pieces (L1). They overlap by more than a word and its context take. */
export const PIECE_CHARS = 16_384, OVERLAP_CHARS = 2_048;
const DATA_FIELD = ',"data":';
const QUOTE = 0x22, BACKSLASH = 0x5c, SPACE = 0x20;
const decoder = new TextDecoder();

/** A JSON text with the characters in place of their escapes. */
export const jsonTextOf = (json: Uint8Array): string =>
  json.includes(BACKSLASH) ? unescaped(json) : decoder.decode(json);

/** The same of an envelope's `data`. */
export function dataTextOf(envelope: Uint8Array): string {
  const text = jsonTextOf(envelope);
  return text.slice(text.indexOf(DATA_FIELD) + DATA_FIELD.length, -1);
}

/** Makes one JSON string of the whole document and parses that, which is fast however many escapes it has. */
function unescaped(json: Uint8Array): string {
  const literal = new Uint8Array(2 * json.length);
  let end = 0;
  for (let i = 0; i < json.length; i++) {
    if (json[i] === BACKSLASH) literal[end++] = json[i++]!;
    else if (json[i] === QUOTE) literal[end++] = BACKSLASH;
    literal[end++] = Math.max(json[i]!, SPACE);
  }
  return JSON.parse(`"${decoder.decode(literal.subarray(0, end))}"`);
}

/**
 * Null unless every word is in one of the fields. The result names the first field that has all words, else the one with the
 * last word.
 * @param pause is awaited between the pieces of a long text
 */
export async function matchText<Field>(
  wanted: readonly Word[],
  fields: readonly (readonly [name: Field, text: string])[],
  pause: () => Promise<void>,
): Promise<TextMatch<Field> | null> {
  const all = [...new Set(wanted.flatMap((word) => [word, word.groupOf ?? word, ...word.parts ?? []]))];
  const places: Map<Word, Place>[] = [];
  for (const [, text] of fields) {
    const found = new Map<Word, Place>();
    for (let from = 0; addPlaces(found, all, text, from); from += PIECE_CHARS) await pause();
    places.push(found);
  }
  const isFound = (word: Word): boolean => places.some((found) => found.has(word));
  const words = wanted.flatMap((word) => {
    if (word.groupOf !== undefined && isFound(word.groupOf)) return word.groupOf;
    return word.parts === undefined || isFound(word) ? word : word.parts;
  });
  if (!words.every(isFound)) return null;
  const last = words.at(-1)!;
  let best = places.findIndex((found) => words.every((word) => found.has(word)));
  if (best < 0) best = places.findIndex((found) => found.has(last));
  return { field: fields[best]![0], snippet: snippetOf(places[best]!.get(last)!) };
}

/**
 * Searches one piece. A match beside a cut is left to the neighbouring piece, which has its context.
 * @returns whether the next piece must be searched
 */
function addPlaces(found: Map<Word, Place>, words: readonly Word[], whole: string, from: number): boolean {
  const to = from + PIECE_CHARS + OVERLAP_CHARS, isLast = to >= whole.length;
  const text = whole.slice(from, to), folded = fold(text);
  for (const word of words) {
    if (found.has(word)) continue;
    const at = indexOf(folded, word, from === 0 ? 0 : 1);
    const span = at >= 0
      ? { at, length: word.text.length }
      : word.grouped && findGroupedNumber(folded, word.grouped, from === 0 ? 0 : CONTEXT_CHARS);
    if (span && (isLast || span.at + span.length + CONTEXT_CHARS <= folded.length)) {
      found.set(word, { text, folded, ...span });
    }
  }
  return !isLast && found.size < words.length;
}

function indexOf(folded: string, { text, isWholeNumber }: Word, from: number): number {
  let at = folded.indexOf(text, from);
  while (isWholeNumber && at >= 0) {
    let end = at + text.length;
    if (!(isDigit(text, 0) && isDigit(folded, at - 1)) && !isDigit(folded, end)) break;
    while (isDigit(folded, end)) end++;
    at = folded.indexOf(text, end);
  }
  return at;
}

const isDigit = (text: string, at: number): boolean => text.charCodeAt(at) >= 48 && text.charCodeAt(at) <= 57;

function snippetOf({ text, folded, at, length }: Place): Snippet {
  const word = folded.slice(at, at + length);
  const isInPlace = fold(text.slice(at, at + word.length)) === word;
  const from = isInPlace ? at : unfoldedOffset(text, at);
  const to = isInPlace
    ? endOfCharacter(text, at + length)
    : from + unfoldedOffset(text.slice(from), word.length);
  // Where the place cannot be told, the folded text is shown.
  const [shown, start, end] = fold(text.slice(from, to)) === word
    ? [text, from, to]
    : [folded, at, at + word.length];
  return {
    before: shown.slice(Math.max(0, start - CONTEXT_CHARS), start).replace(/^[\udc00-\udfff]/, "")
      .toWellFormed(),
    match: shown.slice(start, end).toWellFormed(),
    after: shown.slice(end, end + CONTEXT_CHARS).replace(/[\ud800-\udbff]$/, "").toWellFormed(),
  };
}

/** Moves an offset that is between a letter and its marks behind them. */
const endOfCharacter = (text: string, at: number): number =>
  at + /^[\p{M}\uff9e\uff9f\udc00-\udfff]{0,8}/u.exec(text.slice(at, at + 8))![0].length;

/** The length of the longest beginning of `text` that folds to at most `offset` characters, by bisection. */
function unfoldedOffset(text: string, offset: number): number {
  let at = 0, left = offset;
  for (let step = 2 ** 12; step >= 1; step /= 2) {
    while (at < text.length) {
      const end = endOfCharacter(text, at + step);
      const { length } = fold(text.slice(at, end));
      if (length > left) break;
      at = Math.min(end, text.length);
      left -= length;
    }
  }
  return at;
}
