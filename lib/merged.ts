import { mapInBatches } from "./batches.ts";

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
  const started = await mapInBatches(streams, STARTED_AT_ONCE, start);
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

/** A stream that costs reads to open. */
export interface LazyStream<T> {
  /** No key of it is greater. Undefined: it is empty. */
  newest: string | undefined;
  open(): Promise<AsyncIterable<T> | Iterable<T>>;
}

/** As `merged`, newest first, but streams are opened in batches, and only when the merge reaches their keys. */
export async function* mergedLazily<T extends { key: string }>(
  streams: readonly LazyStream<T>[],
): AsyncGenerator<T> {
  const sorted = streams.filter(({ newest }) => newest !== undefined)
    .sort((a, b) => a.newest! < b.newest! ? 1 : -1);
  // A placeholder stands for its batch. It sorts just above the batch's keys, so it never counts as their duplicate.
  async function* batchAt(start: number): AsyncGenerator<T | { key: string; isPlaceholder: true }> {
    yield { key: `${sorted[start]!.newest}\0`, isPlaceholder: true };
    yield* merged(await Promise.all(sorted.slice(start, start + STARTED_AT_ONCE).map(({ open }) => open())));
  }
  const length = Math.ceil(sorted.length / STARTED_AT_ONCE);
  for await (const item of merged(Array.from({ length }, (_, i) => batchAt(i * STARTED_AT_ONCE)))) {
    if (!("isPlaceholder" in item)) yield item;
  }
}
