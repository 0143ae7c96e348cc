/** Maps the items in batches of `size`. The calls of one batch run at once, and the next batch waits for them all. */
export async function mapInBatches<T, R>(
  items: readonly T[],
  size: number,
  map: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (let i = 0; i < items.length; i += size) {
    results.push(...await Promise.all(items.slice(i, i + size).map((item) => map(item))));
  }
  return results;
}
