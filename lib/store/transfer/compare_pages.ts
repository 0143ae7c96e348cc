/** Verifies a transfer: a merge join of both stores' digests, which come in the same key order from every store. */
import { isDeepStrictEqual } from "node:util";
import { encodeKey } from "../drivers/key_bytes.ts";
import { type Page, type PageRow, unpackKey } from "./page.ts";

/** The two stores are not the same after the copy. */
export class CopyDiffersError extends Error {
  /** @param family of the first row that differs */
  constructor(family: string) {
    super(`A row of "${family}" is not the same in both stores`);
  }
}

/** Reads the page after a cursor. */
export type ReadPage = (after: string | null) => Promise<Page>;

class RowReader {
  /** When the latest page was read, Unix ms by its store's clock. */
  readAt = 0;
  readonly #rows: AsyncGenerator<PageRow>;

  constructor(read: ReadPage) {
    this.#rows = this.#all(read);
  }

  async next(): Promise<PageRow | undefined> {
    return (await this.#rows.next()).value;
  }

  async *#all(read: ReadPage): AsyncGenerator<PageRow> {
    let after: string | null = null;
    do {
      const page: Page = await read(after);
      this.readAt = page.read_at;
      yield* page.rows;
      after = page.next;
    } while (after !== null);
  }
}

/**
 * A row that ends by itself may be missing in the source, which has removed it since it was copied, and in the target
 * once its end has come.
 * @throws CopyDiffersError
 */
export async function comparePages(
  readSource: ReadPage,
  readTarget: ReadPage,
  progress: (rows: number) => void,
): Promise<void> {
  const sources = new RowReader(readSource), targets = new RowReader(readTarget);
  let [source, target] = await Promise.all([sources.next(), targets.next()]);
  for (let rows = 0; source !== undefined || target !== undefined;) {
    if (source !== undefined && source.key === target?.key) {
      if (source.value !== target.value || !isDeepStrictEqual(source.unpacked, target.unpacked)) {
        throw differs(source);
      }
      [source, target] = await Promise.all([sources.next(), targets.next()]);
      progress(++rows);
    } else if (source !== undefined && (target === undefined || orderOf(source) < orderOf(target))) {
      if ((source.ends_at ?? Infinity) > targets.readAt) throw differs(source);
      source = await sources.next();
    } else {
      if (target!.ends_at === undefined) throw differs(target!);
      target = await targets.next();
    }
  }
}

const orderOf = ({ key }: PageRow): string => encodeKey(unpackKey(key)!);
const differs = ({ key }: PageRow): CopyDiffersError => new CopyDiffersError(String(unpackKey(key)![0]));
