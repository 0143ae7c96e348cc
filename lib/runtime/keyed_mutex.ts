/** A mutex for each key: work under one key runs one at a time, in the order it came. */
export class KeyedMutex {
  /** By key: resolves when the last work in line has ended. */
  readonly #last = new Map<string, Promise<void>>();

  /** @param work gets whether it had to wait */
  async run<T>(key: string, work: (waited: boolean) => Promise<T>): Promise<T> {
    const before = this.#last.get(key), ended = Promise.withResolvers<void>();
    this.#last.set(key, ended.promise);
    try {
      if (before !== undefined) await before;
      return await work(before !== undefined);
    } finally {
      if (this.#last.get(key) === ended.promise) this.#last.delete(key);
      ended.resolve();
    }
  }
}
