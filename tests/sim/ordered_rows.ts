/** Rows in the order of their keys. A key is text whose order by code unit is the store's. */

/** So many keys lie beside each other at most, for a new one moves all that come after it. */
const MAX_BLOCK = 512;

/** Where a key is, or would be: which block, and how many keys of the block come before it. */
type Place = [block: number, index: number];

export class OrderedRows<Row> {
  #rows = new Map<string, Row>();
  /** Keys in order. Only the first block may be empty, and only when there is no other. */
  #blocks: string[][] = [[]];

  get(key: string): Row | undefined {
    return this.#rows.get(key);
  }

  set(key: string, row: Row): void {
    if (!this.#rows.has(key)) {
      const [at, index] = this.#place(key), block = this.#blocks[at]!;
      block.splice(index, 0, key);
      if (block.length > MAX_BLOCK) this.#blocks.splice(at + 1, 0, block.splice(MAX_BLOCK / 2));
    }
    this.#rows.set(key, row);
  }

  delete(key: string): void {
    if (!this.#rows.delete(key)) return;
    const [at, index] = this.#place(key), block = this.#blocks[at]!;
    block.splice(index, 1);
    if (block.length === 0 && this.#blocks.length > 1) this.#blocks.splice(at, 1);
  }

  /** Rows with start ≤ key < end, at most `limit`. */
  range(start: string, end: string, limit: number, reverse: boolean): Row[] {
    const rows: Row[] = [], step = reverse ? -1 : 1;
    let [at, index] = this.#place(reverse ? end : start);
    if (reverse) index--;
    while (rows.length < limit) {
      const key = this.#blocks[at]?.[index];
      if (key === undefined) {
        at += step;
        if (this.#blocks[at] === undefined) break;
        index = reverse ? this.#blocks[at]!.length - 1 : 0;
        continue;
      }
      if (reverse ? key < start : key >= end) break;
      rows.push(this.#rows.get(key)!);
      index += step;
    }
    return rows;
  }

  #place(key: string): Place {
    const at = Math.max(0, countWhile(this.#blocks, (block) => block[0]! <= key) - 1);
    return [at, countWhile(this.#blocks[at]!, (other) => other < key)];
  }
}

/** How many of the first items satisfy what no later one does. */
function countWhile<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let low = 0, high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
