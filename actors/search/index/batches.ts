/**
 * Builds the batches of the search index from the events. Each batch is one commit under a check of the index's state, which
 * was read before its events. So a crash loses nothing, and of two instances only one goes on.
 */
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { type Range, rowsIn } from "../../../lib/store/events/blocks.ts";
import { behind } from "../../../lib/store/events/event_index.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { type SearchBatch, searchKeys, type SearchState } from "../../../lib/store/rows/search.ts";
import { allEvents } from "./all_events.ts";
import { encodeBatch, type Posted, poster } from "./postings.ts";

export interface BatchDeps extends CommitDeps {
  timers: Timers;
}

export type Batch = SearchBatch & { from: string; to: string };

export const BATCH_EVENTS = 4_096;
/** Fewer new events stay in the tail, which searches read directly. */
export const MIN_NEW_EVENTS = 256;
const EVENTS_PER_STEP = 128;

/** Thrown when another instance has changed the index. */
export class Superseded extends Error {}

export class BatchWriter {
  constructor(readonly d: BatchDeps, public state: SearchState, private versionstamp: string | null) {}

  /**
   * Moves the watermark towards `settled` by one batch. The last batch is rewritten until it is full.
   * @returns whether more events may wait
   */
  async extend(settled: string): Promise<boolean> {
    const { upto } = this.state;
    let events = await this.#read({ from: upto, to: settled }, BATCH_EVENTS), from = upto;
    if (events.length < MIN_NEW_EVENTS) return false;
    const isFull = events.length === BATCH_EVENTS;
    for await (const last of rowsIn(this.d.kv, searchKeys.batches(), { reverse: true })) {
      if (last.value.events + events.length <= BATCH_EVENTS) {
        const joined = [...await this.#read({ from: last.position, to: upto }, BATCH_EVENTS + 1), ...events];
        if (joined.length <= BATCH_EVENTS && encodeBatch(joined, settled) !== null) {
          [events, from] = [joined, last.position];
        }
      }
      break;
    }
    for (let count = events.length;; count >>= 1) {
      const to = behind(events[count - 1]!.key), rows = encodeBatch(events.slice(0, count), to);
      if (rows === null) continue;
      await this.#commit(from, count, rows, to);
      return isFull || count < events.length;
    }
  }

  /** Replaces a batch by what the store holds now. If that is too much, its newer events get batches of their own first. */
  async rebuild({ from, to }: Pick<Batch, "from" | "to">): Promise<void> {
    for (;;) {
      const limit = 2 * BATCH_EVENTS, events = await this.#read({ from, to, reverse: true }, limit);
      let count = events.length === limit ? BATCH_EVENTS : events.length,
        rows = encodeBatch(events.slice(0, count), to);
      while (rows === null) rows = encodeBatch(events.slice(0, count >>= 1), to);
      const start = count === events.length ? from : events[count - 1]!.key;
      await this.#commit(start, count, rows, this.state.upto);
      if (start === from) return;
      to = start;
    }
  }

  /** Oldest first. They cover every position below the watermark: the first has no events if none is stored for it. */
  async batches(): Promise<Batch[]> {
    const rows = await Array.fromAsync(rowsIn(this.d.kv, searchKeys.batches(), {}));
    const starts = rows.map(({ position, value }) => ({ ...value, from: position }));
    if (starts[0]?.from !== "") starts.unshift({ from: "", events: 0, built_at: this.d.now() });
    return starts.map((batch, i) => ({ ...batch, to: starts[i + 1]?.from ?? this.state.upto }));
  }

  async #read(range: Range, limit: number): Promise<Posted[]> {
    const events: Posted[] = [], post = poster(this.state.seed);
    for await (const event of allEvents(this.d.kv)(range)) {
      if (events.push(post(event)) === limit) break;
      if (events.length % EVENTS_PER_STEP === 0) await pause(0, this.d.timers); // L1
    }
    return events;
  }

  async #commit(from: string, events: number, rows: readonly string[], upto: string): Promise<void> {
    const state = { ...this.state, upto };
    const writes = rows.map((row, partition): Write => {
      const key = searchKeys.postings(partition, from);
      return row === "" ? { op: "delete", key } : setRow(key, row);
    });
    const key = searchKeys.batch(from);
    writes.push(events === 0 ? { op: "delete", key } : setRow(key, { events, built_at: this.d.now() }));
    writes.push(setRow(searchKeys.state(), state));
    const checks = [{ key: searchKeys.state(), versionstamp: this.versionstamp }];
    const settled = await this.d.committer.commit({ checks, writes });
    if (!settled.ok) throw new Superseded();
    this.state = state;
    this.versionstamp = settled.versionstamp;
  }
}
