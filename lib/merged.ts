/** The first item of a stream may cost a read, and others wait for the store behind those reads (F1). */
const STARTED_AT_ONCE = 16;

/** A k-way merge of streams that are sorted by `key`. A key that is in several streams comes once. */
export async function* merged<T extends { key: string }>(
  streams: readonly (AsyncIterable<T> | Iterable<T>)[],
  newestFirst = true,
): AsyncGenerator<T> {
  const start = async (stream: AsyncIterable<T> | Iterable<T>) => {
    const rest = Symbol.asyncIterator in stream ? stream[Symbol.asyncIterator]() : stream[Symbol.iterator]();
    return { rest, head: (await rest.next()).value as T | undefined };
  };
  const started: Awaited<ReturnType<typeof start>>[] = [];
  for (let i = 0; i < streams.length; i += STARTED_AT_ONCE) {
    started.push(
      ...await Promise.all(streams.slice(i, i + STARTED_AT_ONCE).map(start)),
    );
  }
  for (
    let open = started.filter(({ head }) => head !== undefined), last = "";
    open.length > 0;
  ) {
    const first = open.reduce((a, b) => (a.head!.key > b.head!.key) === newestFirst ? a : b);
    if (first.head!.key !== last) yield first.head!;
    last = first.head!.key;
    first.head = (await first.rest.next()).value;
    if (first.head === undefined) {
      open = open.filter((stream) => stream !== first);
    }
  }
}
