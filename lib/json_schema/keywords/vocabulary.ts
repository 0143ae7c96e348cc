/** Every keyword by name: those that check, those that only annotate, and what a misspelt one was meant to be. */
import { distance } from "fastest-levenshtein";
import { misspells } from "../../text/nearest.ts";
import { MAX_URI_CHARS } from "../references.ts";
import { isText } from "../run.ts";
import { ARRAYS } from "./arrays.ts";
import { COMBINATIONS } from "./combinations.ts";
import type { Keyword } from "./keyword.ts";
import { OBJECTS } from "./objects.ts";
import { SIMPLE } from "./simple.ts";

const words = (text: string): Set<string> => new Set(text.split(" "));

/** `References` reads these. */
const identifier: Keyword = (argument) =>
  isText(argument) && argument.length <= MAX_URI_CHARS
    ? null
    : `must be a string of at most ${MAX_URI_CHARS} characters`;

/** They mean the same in every draft, also in one that is older than the keyword. */
export const KEYWORDS: ReadonlyMap<string, Keyword> = new Map(Object.entries({
  ...SIMPLE,
  ...OBJECTS,
  ...ARRAYS,
  ...COMBINATIONS,
  $id: identifier,
  $anchor: identifier,
  $dynamicAnchor: identifier,
}));

const ANNOTATIONS = words(
  "$schema $comment title description default examples deprecated readOnly writeOnly " +
    "format contentMediaType contentEncoding $defs definitions id $vocabulary $recursiveAnchor contentSchema " +
    "example discriminator xml externalDocs components",
);

/** Keywords that assert nothing: those of the standard and of OpenAPI, and extensions. */
export const isAnnotation = (keyword: string): boolean => ANNOTATIONS.has(keyword) || /^x-/i.test(keyword);

/** `Max_Length` is `maxlength`. A prefix stays, because `$type` and `_type` are other tools' own keywords. */
const folded = (keyword: string): string => keyword.trim().toLowerCase().replace(/(?<=[a-z])[ _-]/g, "");
const sorted = (word: string): string => [...word].sort().join("");
const FOLDED = [...KEYWORDS.keys()].filter((keyword) => KEYWORDS.get(keyword) !== identifier)
  .map((keyword) => ({ keyword, right: folded(keyword) }));

/**
 * The checking keyword that an unknown one plainly misspells, or null. The shorter a keyword, the fewer edits
 * count: `cost`, `note` and `when` are words of their own, and so is `tsAdditionalProperties`.
 */
export function keywordMeantBy(unknown: string): string | null {
  if (unknown.length > 32) return null;
  const word = folded(unknown);
  const near = FOLDED.filter(({ right }) => Math.abs(right.length - word.length) <= 2);
  const found = near.find(({ right }) => right === word || right === `$${word}`) ??
    near.find(({ right }) =>
      right.length > 5 ? misspells(word, [right]) : word === `${right}s` || `${word}s` === right ||
        (right.length > 3 && misspells(word, [right]) && sorted(word) === sorted(right))
    ) ?? near.find(({ right }) => right.length >= 10 && !word.includes(right) && distance(word, right) <= 2);
  return found?.keyword ?? null;
}
