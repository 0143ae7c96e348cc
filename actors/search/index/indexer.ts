/**
 * Keeps the search index up to date, in the background. It runs with the sweep, and reads nothing in a minute without
 * events. After each hourly pass of retention it also looks for others' events, and for batches to remove or rebuild.
 */
import { ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { Pacer } from "../../../lib/runtime/fair/pacer.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { pacedScan } from "../../../lib/store/paced_scan.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { searchKeys } from "../../../lib/store/rows/search.ts";
import { type Batch, type BatchDeps, BatchWriter, Superseded } from "./batches.ts";
import { LateEvents, SETTLE_MS } from "./late_events.ts";

export interface IndexerDeps extends BatchDeps {
  random: Pick<Random, "bytes">;
  /** Absent: the events are read at full speed. */
  pacer?: Pacer;
}

/** A rebuild drops the hashes of events that have left, and adds any event that was overlooked. */
const REBUILD_AFTER_MS = DAY_MS, REBUILDS_PER_RUN = 50;

export class Indexer {
  readonly late = new LateEvents();
  /** It runs until it has looked at events up to this time. Unix ms. */
  #wantedUntil = 0;
  #maintains = false;
  #seed: number | undefined;

  constructor(readonly d: IndexerDeps) {}

  /** On the hot path, for each event at its fan-out. */
  see(event: { key: string; at: number }): void {
    this.late.see(event, this.#wantedUntil = this.d.now());
  }

  /** The next run looks for events, whatever this instance has seen. */
  want(): void {
    this.#wantedUntil = this.d.now();
  }

  /** The next run also removes and rebuilds old batches. */
  wantMaintenance(): void {
    this.#maintains = true;
  }

  async run(stopping: () => boolean): Promise<void> {
    const now = this.d.now(), maintains = this.#maintains;
    if (this.#wantedUntil === 0 && this.late.isEmpty && !maintains) return;
    const { intervals, forget } = this.late.pending(),
      { value, versionstamp } = await this.d.kv.get(searchKeys.state());
    this.#seed ??= new DataView(this.d.random.bytes(4).slice().buffer).getInt32(0);
    const kv = pacedScan(this.d);
    const writer = new BatchWriter({ ...this.d, kv }, value ?? { seed: this.#seed, upto: "" }, versionstamp);
    try {
      const isLate = ({ from, to }: Batch) => intervals.some((late) => late.from < to && late.to > from);
      const mayBeLate = intervals.length > 0 && intervals[0]!.from < writer.state.upto;
      for (const batch of mayBeLate ? (await writer.batches()).filter(isLate) : []) {
        if (stopping()) return;
        await writer.rebuild(batch);
      }
      while (await writer.extend(ulidFloor(now - SETTLE_MS))) if (stopping()) return;
      forget();
      if (this.#wantedUntil < now - SETTLE_MS) this.#wantedUntil = 0;
      if (maintains && value !== null) await this.#maintain(writer, stopping);
      if (maintains) this.#maintains = false;
    } catch (error) {
      if (!(error instanceof Superseded)) throw error;
    } finally {
      this.#sawWatermark(writer.state.upto, now);
    }
  }

  #sawWatermark(upto: string, now: number): void {
    const at = upto === "" ? 0 : ulidTime(upto);
    // An instance whose clock is ahead has moved it past events that did not look late here.
    if (at > now - SETTLE_MS / 2 && this.#wantedUntil !== 0) this.late.note(now - 2 * MINUTE_MS, now);
    this.late.watermarkAt = this.#wantedUntil === 0 && this.late.isEmpty ? Infinity : at;
  }

  /** Removes the batches whose events have all left, and rebuilds those that were built longest ago. */
  async #maintain(writer: BatchWriter, stopping: () => boolean): Promise<void> {
    const [first] = await Array.fromAsync(this.d.kv.list({ prefix: eventKeys.events() }, { limit: 1 }));
    const hasLeft = ({ to }: Batch): boolean => first === undefined || to <= (first.key[1] as string);
    const batches = (await writer.batches()).filter(({ events }) => events > 0);
    const old = batches.filter((batch) => !hasLeft(batch) && batch.built_at < this.d.now() - REBUILD_AFTER_MS)
      .sort((a, b) => a.built_at - b.built_at).slice(0, REBUILDS_PER_RUN);
    for (const batch of [...batches.filter(hasLeft), ...old]) {
      if (stopping()) return;
      await writer.rebuild(batch);
    }
  }
}
