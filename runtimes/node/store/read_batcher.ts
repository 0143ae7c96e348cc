/**
 * Batches reads: all that one turn of the event loop asks for goes to the reader thread in one message, and is
 * read in one transaction.
 */
import { BadResource } from "../../../lib/store/faults/store_fault.ts";
import { FrameReader, FrameWriter } from "./frames.ts";
import { END, GET, NO_ROW, RANGE } from "./protocol.ts";
import type { StoreThread } from "./store_thread.ts";
import type { StoredValue } from "./values.ts";
import { isDamagedPage } from "../../../lib/store/damage/damaged_row.ts";

/** Bounds the work that one response causes on the event loop (L1). The thread bounds its bytes. */
const MAX_READS_PER_BATCH = 256;

/** Keys are encoded. `start` is part of a range, `end` is not. */
export type Read = { keys: string[] } | { start: string; end: string; limit: number; reverse: boolean };

/** Its bytes are views of the response. */
export interface StoredRow extends StoredValue {
  /** Only in a range. */
  key: Uint8Array | null;
  version: number;
}

interface Waiting {
  read: Read;
  resolve(rows: (StoredRow | null)[]): void;
  reject(error: unknown): void;
}

export class ReadBatcher {
  readonly #frames = new FrameWriter();
  #waiting: Waiting[] = [];
  #scheduled = false;
  #closed = false;

  constructor(readonly reader: StoreThread) {}

  /** For keys, a row or null for each. For a range, its rows. */
  read(read: Read): Promise<(StoredRow | null)[]> {
    return new Promise((resolve, reject) => {
      if (this.#closed) throw new BadResource();
      this.#waiting.push({ read, resolve, reject });
      this.#schedule();
    });
  }

  /** Sends what waits. The caller closes the thread. */
  close(): void {
    this.#closed = true;
    while (this.#waiting.length > 0) void this.#send();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    // Not a microtask: Node handles up to 1,000 messages in a row, so a long scan would starve the sockets.
    // deno-lint-ignore layers/effects -- the end of this turn, not a time
    setImmediate(() => {
      this.#scheduled = false;
      if (this.#waiting.length > 0) void this.#send();
      if (this.#waiting.length > 0) this.#schedule();
    });
  }

  async #send(batch: Waiting[] = this.#waiting.splice(0, MAX_READS_PER_BATCH)): Promise<void> {
    let response: FrameReader;
    try {
      response = new FrameReader(await this.reader.call("read", this.#frame(batch)));
    } catch (error) {
      // A damaged page fails only the reads that need it (K3).
      if (isDamagedPage(error) && batch.length > 1) await Promise.all(batch.map((one) => this.#send([one])));
      else for (const { reject } of batch) reject(error);
      return;
    }
    let served = 0;
    while (!response.done) {
      const { read, resolve } = batch[served++]!;
      resolve(rowsOf(response, !("keys" in read)));
    }
    if (served === batch.length) return;
    this.#waiting = [...batch.slice(served), ...this.#waiting];
    this.#schedule();
  }

  #frame(batch: Waiting[]): ArrayBuffer {
    const frames = this.#frames;
    for (const { read } of batch) {
      if ("keys" in read) {
        frames.byte(GET).byte(read.keys.length);
        for (const key of read.keys) frames.key(key);
      } else frames.byte(RANGE).key(read.start).key(read.end).number(read.limit).byte(Number(read.reverse));
    }
    return frames.finish();
  }
}

function rowsOf(response: FrameReader, withKeys: boolean): (StoredRow | null)[] {
  const rows: (StoredRow | null)[] = [];
  for (let tag = response.byte(); tag !== END; tag = response.byte()) {
    rows.push(
      tag === NO_ROW ? null : {
        key: withKeys ? response.bytes() : null,
        bytes: response.bytes(),
        encoding: response.byte(),
        version: response.number(),
      },
    );
  }
  return rows;
}
