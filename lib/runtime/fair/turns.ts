/**
 * What waits, of several: one of each is served, then the next one of each. What is of one is served in order (F1).
 * `whose`: a tenant, an address, whatever tells them apart.
 */
export class Turns<T> {
  size = 0;
  /** In the order of their turns. None is empty. */
  #queues = new Map<string, T[]>();

  add(whose: string, one: T): void {
    const queue = this.#queues.get(whose);
    if (queue === undefined) this.#queues.set(whose, [one]);
    else queue.push(one);
    this.size++;
  }

  /** Takes out the next one. @param may whether `whose` is served now, with its `first`. Others keep their turn. */
  next(may?: (whose: string, first: T) => boolean): T | undefined {
    for (const [whose, queue] of this.#queues) {
      if (may !== undefined && !may(whose, queue[0]!)) continue;
      const one = queue.shift();
      if (queue.length === 0) this.#queues.delete(whose);
      else if (this.#queues.size > 1) { // to the end of the row
        this.#queues.delete(whose);
        this.#queues.set(whose, queue);
      }
      this.size--;
      return one;
    }
    return undefined;
  }

  has(whose: string): boolean {
    return this.#queues.has(whose);
  }

  values(): IteratorObject<T> {
    return this.#queues.values().flatMap((queue) => queue);
  }

  /** Takes the newest entry out of the longest queue. There must be one. */
  takeFromLongest(): T {
    const [whose, queue] = this.#queues.entries().reduce((a, b) => b[1].length >= a[1].length ? b : a);
    const one = queue.at(-1)!;
    return this.remove(whose, one), one;
  }

  remove(whose: string, one: T): boolean {
    const queue = this.#queues.get(whose), index = queue?.indexOf(one) ?? -1;
    if (index < 0) return false;
    queue!.splice(index, 1);
    if (queue!.length === 0) this.#queues.delete(whose);
    this.size--;
    return true;
  }
}
