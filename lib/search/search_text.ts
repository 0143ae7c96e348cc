/**
 * What a person typed or pasted into a search box, as the ids it may be and the words it holds. Pure.
 *
 *   ' “#1001” '    ids: "#1001", "1001" and the text as it came    words: "1001"
 *   'Order 1001'   ids: "Order 1001"                               words: "order", "1001"
 */
import { parseGivenId } from "../ids.ts";
import { type GroupedNumber, groupRanges, parseGroupedNumber } from "./digit_groups.ts";
import { DASHES, fold, foldWidth, INVISIBLE } from "./fold.ts";

export interface SearchText {
  /** Spellings that are compared exactly. */
  ids: string[];
  /** Spellings that are compared without case and punctuation. */
  names: string[];
  /** Folded. An event matches if it has all of them. */
  words: Word[];
  /** It has the shape of an event's or a tenant's id. */
  isOurId: boolean;
  /** The end of an event's id that it may be. Lists show `evt_…FPV52B`. */
  idEnd: string | undefined;
  /** Hits by id do not end the search: it is a number alone, like `#1001`, or was typed in full width. */
  isAmbiguous: boolean;
}

export interface Word {
  text: string;
  /** It is a number, or ends in one, that does not match inside a longer one. */
  isWholeNumber: boolean;
  /** Matches it with other digit groups: `2025550188` is also found in `(202) 555-0188`. */
  grouped?: GroupedNumber | undefined;
  /** The number that it may be one group of, and which then stands for it: `202 555 0188` for `555`. */
  groupOf?: Word;
  /** What may stand for it: `order-1001` is also found in `"order_id":1001`. */
  parts?: Word[];
}

/** Each word is a pass over every payload (L1). Further ones are ignored. */
const MAX_WORDS = 12;
/** So many words, and so many runs of words, also match with other digit groups, which costs more (L1). */
const MAX_GROUPED = 2;
const QUOTES = `"'\`‘’‚“”„«»‹›`;
/** What comes along when a value is copied out of a sentence, a mail or JSON. */
const LEADING = `${QUOTES}<([{ `, TRAILING = `${QUOTES}>)]} ,;:.`;
const OUR_ID = /^(evt_|ten_|msg_0|app_0)([0-7][0-9a-hjkmnp-tv-z]{25})$/i;
const BARE_ULID = /^[0-7][0-9a-hjkmnp-tv-z]{25}$/i;
const SHORT_ID = /^(?:evt_|msg_)? ?(?:…|\.{2,3})? ?([0-9a-hjkmnp-tv-z]{6,25})$/i;
/** A copied header line or e-mail link, with the value that is meant. */
const LABELLED = /^(?:(?:webhook|svix)[-_]id["']? ?[:=](.+)|mailto:([^?]+).*)$/i;
/** As in `Order no. 1001`. */
const NUMBER_LABEL = /(?<=^| )(?:(?:no|nr|number)[.: ]{1,3}|(?:№|n[º°]) ?)(?=#?\d)/gi;

/**
 * Null: it holds nothing but whitespace and invisible characters.
 * @param inLongerNumbers `1001` and `order-1001` also match inside `order-10010`
 */
export function parseSearchText(typed: string, inLongerNumbers = false): SearchText | null {
  const visible = typed.toWellFormed().replace(INVISIBLE, "").replace(/[\s\p{Cc}]+/gu, " ").trim();
  if (visible === "") return null;
  const whole = trimmed(visible, LEADING, TRAILING) || visible;
  const [, header, address] = LABELLED.exec(whole.replace(DASHES, "-")) ?? [];
  const bare = trimmed(header ?? address ?? "", LEADING, TRAILING) || whole;
  const dashed = bare.replace(DASHES, "-"),
    narrow = foldWidth(dashed),
    [, prefix, ulid] = OUR_ID.exec(narrow) ?? [];
  const spellings = [
    typed,
    typed.trim(),
    visible,
    trimmed(visible, QUOTES, QUOTES),
    whole,
    bare,
    dashed,
    bare.replace(/^# ?/, ""),
    narrow,
  ];
  if (prefix !== undefined) spellings.push(prefix.toLowerCase() + ulid!.toUpperCase());
  if (BARE_ULID.test(narrow)) spellings.push(`evt_${narrow.toUpperCase()}`);
  const ids = new Set(spellings.flatMap((text) => [text, text.normalize("NFC"), text.normalize("NFD")]));
  const unlabelled = bare.replace(NUMBER_LABEL, "");
  const names = new Set([...ids, unlabelled, unlabelled.replace(/^(\p{L}{2,30})(\d+)$/u, "$1 $2")]);
  const folded = fold(unlabelled);
  names.add(folded).add(parseGroupedNumber(folded, false)?.plain ?? folded);
  return {
    ids: [...ids].filter((id) => parseGivenId(id) !== null),
    names: [...names].filter((name) => parseGivenId(name) !== null),
    words: wordsOf(unlabelled, inLongerNumbers),
    isOurId: prefix !== undefined,
    idEnd: SHORT_ID.exec(narrow)?.[1]?.toUpperCase(),
    isAmbiguous: /^#? ?\d+$/.test(unlabelled) || narrow !== dashed && prefix === undefined,
  };
}

function wordsOf(text: string, inLongerNumbers: boolean): Word[] {
  // Text that was copied out of raw JSON still has its escapes.
  const pieces = fold(text.replace(/\\(?:u[0-9a-fA-F]{4}|["\\/])/g, (escape) => JSON.parse(`"${escape}"`)))
    .split(/[ "“”„«»]/).map((piece) => trimmed(piece, `${LEADING}:,`, TRAILING))
    .filter((piece) => piece !== "" && piece !== "#");
  // An accent alone folds to nothing, which every text would contain.
  if (pieces.length === 0) return [{ text: fold(text) || text, isWholeNumber: false }];
  const words = new Map(
    [...new Set(pieces)].slice(0, MAX_WORDS).map((piece) => [piece, wordOf(piece, text, inLongerNumbers)]),
  );
  const numbers = [...words.values()].filter(({ grouped }) => grouped !== undefined);
  for (const word of numbers.sort((a, b) => b.text.length - a.text.length).slice(MAX_GROUPED)) {
    word.grouped = undefined;
  }
  for (const { at, length } of groupRanges(pieces).slice(0, MAX_GROUPED)) {
    const groups = pieces.slice(at, at + length), spaced = groups.join(" ");
    const number = {
      text: spaced,
      isWholeNumber: true,
      grouped: parseGroupedNumber(spaced, inLongerNumbers),
    };
    if (number.grouped === undefined) continue;
    for (const [piece, word] of words) if (groups.includes(piece)) word.groupOf = number;
  }
  return [...words.values()];
}

/** @param text the whole search */
function wordOf(piece: string, text: string, inLongerNumbers: boolean): Word {
  const number = /^#?(\d+)$/.exec(piece)?.[1];
  const [, name, digits] = /^(\p{L}{2,30})[-_#]*(\d{3,})$/u.exec(piece) ?? [];
  const isWholeNumber = !inLongerNumbers && /(?:^\p{L}*|[-_#/])\d+$/u.test(piece) ||
    number !== undefined && number !== fold(text);
  const grouped = parseGroupedNumber(piece, inLongerNumbers && !isWholeNumber);
  const [, field, value] = /^(\p{L}[\p{L}\d_-]{0,47}):(.+)$/u.exec(piece) ?? [];
  if (value !== undefined) {
    // A list's excerpt shows `"amount":100` as `amount:100`.
    const parts = [{ text: `"${field}"`, isWholeNumber: false }, {
      text: value,
      isWholeNumber: /^\d+$/.test(value),
    }];
    return { text: piece, isWholeNumber, grouped, parts };
  }
  if (name === undefined) return { text: number ?? piece, isWholeNumber, grouped };
  const parts = [{ text: name, isWholeNumber: false }, { text: digits!, isWholeNumber: true }];
  return { text: piece, isWholeNumber, grouped, parts };
}

function trimmed(text: string, leading: string, trailing: string): string {
  let from = 0, to = text.length;
  while (from < to && leading.includes(text[from]!)) from++;
  while (to > from && trailing.includes(text[to - 1]!)) to--;
  return text.slice(from, to);
}
