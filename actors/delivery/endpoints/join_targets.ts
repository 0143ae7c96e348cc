import type { Target } from "../model/target.ts";

/** By the list of the narrowest scope, so that an entry leaves when the directory drops that list. */
const joined = new WeakMap<Target[], { parts: Target[][]; all: Target[] }>();

/**
 * Concatenates the endpoints of several scopes, given from the widest to the narrowest. The same lists give the same
 * array, because the matcher keeps its index of filters by that array.
 */
export function joinTargets(lists: readonly Target[][]): Target[] {
  const parts = lists.filter((list) => list.length > 0), narrowest = parts.at(-1) ?? [];
  if (parts.length <= 1) return narrowest;
  const known = joined.get(narrowest);
  if (known?.parts.length === parts.length && known.parts.every((part, i) => part === parts[i])) {
    return known.all;
  }
  const all = parts.flat();
  joined.set(narrowest, { parts, all });
  return all;
}
