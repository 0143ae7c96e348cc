/** Finds the type or wildcard that an unknown one was probably meant to be. Pure. */
import { distance } from "fastest-levenshtein";
import { nearest } from "../../../lib/text/nearest.ts";
import { familiesOf, isFamily } from "../../../lib/events/type_names.ts";

/** For a wildcard a wildcard. For a name the nearest type, or the family that it names: `order.*` for `order`. */
export function nearestPattern(pattern: string, types: readonly string[]): string | null {
  if (isFamily(pattern)) return nearest(pattern, familiesOf(types, `./:${pattern.at(-2)}`));
  const type = nearest(pattern, types);
  if (type?.toLowerCase() === pattern.toLowerCase()) return type;
  return familyNamed(pattern, types) ?? type;
}

function familyNamed(name: string, types: readonly string[]): string | null {
  const stem = name.replace(/[./:_-]$/, "").toLowerCase();
  const prefixes = types.map((type) => type.slice(0, stem.length + 1))
    .filter((prefix) => isFamily(`${prefix}*`) && prefix.slice(0, -1).toLowerCase() === stem);
  const prefix = prefixes.find((prefix) => prefix.startsWith(name)) ?? prefixes[0];
  return stem === "" || prefix === undefined ? null : `${prefix}*`;
}

/** Whether a pattern is so near to a known one that it is probably a mistake. */
export function isTypoOf(pattern: string, known: string | null, edits = pattern.length < 6 ? 1 : 2): boolean {
  if (known === null) return false;
  const lacksWildcard = isFamily(known) && !isFamily(pattern);
  return lacksWildcard || distance(pattern.toLowerCase(), known.toLowerCase()) <= edits;
}
