/** Finds the types that subscriptions take, by binary search: 500 wildcards may meet 3,000 long names (L1). Pure. */

/** The indexes of the types that a name, a wildcard or `*` takes. They are neighbours in a sorted list. */
export function rangeOf(sorted: readonly string[], pattern: string): [from: number, to: number] {
  if (!pattern.endsWith("*")) return [indexFrom(sorted, pattern), indexFrom(sorted, `${pattern}\0`)];
  const prefix = pattern.slice(0, -1);
  return [indexFrom(sorted, prefix), indexFrom(sorted, `${prefix}\uffff`)];
}

/** The types that an endpoint's `events` take. */
export function typesTaken(events: readonly string[], types: readonly string[]): string[] {
  const sorted = types.toSorted();
  return events.flatMap((pattern) => sorted.slice(...rangeOf(sorted, pattern)));
}

/** The index of the first text that does not sort before `start`. */
function indexFrom(sorted: readonly string[], start: string): number {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = low + high >> 1;
    if (sorted[middle]! < start) low = middle + 1;
    else high = middle;
  }
  return low;
}
