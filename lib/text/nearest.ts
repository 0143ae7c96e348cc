/** Finds the known name nearest to a mistyped one, for messages that say what was meant. */
import { distance } from "fastest-levenshtein";

/** Of longer input only the beginning is compared. */
const MAX_COMPARED = 256;
/** Pairs of characters that one search compares: more names than a tenant may have, if they are of ordinary length. Takes a millisecond. */
const MAX_PAIRS = 1_000_000;

/**
 * The name with the fewest edits (insert, delete, replace) to `name`, whatever its case. Of equals the first.
 * Null when none is known. Of very many names only the first are looked at.
 */
export function nearest(name: string, known: Iterable<string>): string | null {
  const wanted = name.slice(0, MAX_COMPARED).toLowerCase();
  let best: string | null = null;
  let fewest = Infinity;
  let pairs = 0;
  for (const candidate of known) {
    pairs += wanted.length * Math.min(candidate.length, MAX_COMPARED);
    if (pairs > MAX_PAIRS && best !== null) break;
    const edits = distance(wanted, candidate.slice(0, MAX_COMPARED).toLowerCase());
    if (edits < fewest) [best, fewest] = [candidate, edits];
  }
  return best;
}

/** Whether a name is a known one with one letter more, less or other, or with two neighbours swapped. */
export function misspells(name: string, known: Iterable<string>): boolean {
  for (const right of known) {
    const shorter = Math.min(name.length, right.length);
    let start = 0, end = 0;
    while (start < shorter && name[start] === right[start]) start++;
    while (end < shorter - start && name.at(-1 - end) === right.at(-1 - end)) end++;
    const wrong = name.slice(start, name.length - end), meant = right.slice(start, right.length - end);
    if (wrong.length <= 1 && meant.length <= 1) return true;
    if (meant.length === 2 && wrong === meant[1]! + meant[0]!) return true;
  }
  return false;
}
