/** The grammar of event type names, such as `order.paid`, `ORDER_PAID`, `orders/create` or `jira:issue_created`. */

export const MAX_TYPE_NAME_CHARS = 256;

const NAME = /^[A-Za-z0-9._:/-]+$/;

/** Why a text is not a type's name, or null. Names are case-sensitive. */
export function typeNameProblem(name: string): string | null {
  if (name.length > MAX_TYPE_NAME_CHARS) return `must be at most ${MAX_TYPE_NAME_CHARS} characters`;
  if (!NAME.test(name)) return "must be letters (A to Z, in either case), digits and . _ - : /";
  if (name === "." || name === "..") return 'must not be "." or "..", which no URL path can hold';
  return null;
}

const SEPARATORS = "./:_-";

/**
 * Whether a text is a wildcard: a prefix that ends in a separator, then `*`. `order.*`, `orders/*`, `jira:*` and
 * `ORDER_*` each stand for a family: every type that begins with the prefix, also one that is registered later.
 */
export const isFamily = (name: string): boolean =>
  name.length > 1 && name.endsWith("*") && SEPARATORS.includes(name[name.length - 2]!);

/** Why a text is neither a type's name nor a wildcard, or null. `*` alone is left to the caller. */
export function typePatternProblem(pattern: string): string | null {
  if (!pattern.includes("*")) return typeNameProblem(pattern);
  if (!isFamily(pattern) || pattern.indexOf("*") < pattern.length - 1) {
    return 'may have "*" as its last word only, as in "order.*" or "orders/*": at the end, after one of . / : _ -';
  }
  return typeNameProblem(pattern.replace("*", "x"));
}

/** Levels of a name that `familiesOf` lists. A name may have 256, and a tenant thousands of names (L1). */
const MAX_LISTED_LEVELS = 8;

/**
 * The families of types, for suggestions: of `order.item.sent` they are `order.*` and `order.item.*`.
 * To test one family, use `isOf` of `match.ts`.
 */
export function familiesOf(names: Iterable<string>, separators = SEPARATORS): Set<string> {
  const families = new Set<string>();
  for (const name of names) {
    for (let i = 1, levels = 0; i < name.length && levels < MAX_LISTED_LEVELS; i++) {
      if (!separators.includes(name[i]!)) continue;
      families.add(`${name.slice(0, i + 1)}*`);
      levels++;
    }
  }
  return families;
}

/**
 * The family that pages list a type under: up to its first `.`, `/` or `:`, else up to its first `_` or `-`.
 * Null for a name of one word, such as `push`.
 */
export function familyOf(name: string): string | null {
  const prefix = /^[^./:]+[./:](?=.)/.exec(name) ?? /^[A-Za-z0-9]+[_-](?=.)/.exec(name);
  return prefix === null ? null : `${prefix[0]}*`;
}
