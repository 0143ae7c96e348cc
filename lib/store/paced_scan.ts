/**
 * The store as one long scan reads it: in time slices, with a rest after each (F1). A delivery needs about ten rounds of the
 * event loop, and a scan at full speed would add a page of rows to each.
 */
import type { BackgroundRunner } from "../runtime/background/runner.ts";
import { type Pacer, PACING } from "../runtime/fair/pacer.ts";
import { pause } from "../runtime/waits.ts";
import type { Kv, KvEntry, KvListOptions, KvListSelector } from "./kv.ts";

/** A scan of fewer rows never rests. */
const FREE_ROWS = 500;
const SLICE_MS = 1, LATE_PART = 1 / 4;
/** A driver may decode a whole page at once. */
const PAGE_ROWS = 100;

/**
 * The scan runs at full speed while no tenant has events, and without a pacer.
 * @param restMs after each slice, and longer while other readers use up the background budget
 */
export function pacedScan(
  { kv, pacer, background }: { kv: Kv; pacer?: Pacer; background?: BackgroundRunner },
  restMs: number = PACING.rest * SLICE_MS,
): Kv {
  if (pacer === undefined) return kv;
  const { clock, timers } = pacer;
  let rows = 0, sliceEnd = clock() + SLICE_MS;
  const mustRest = (count: number): boolean =>
    (rows += count) > FREE_ROWS && clock() >= sliceEnd && pacer.hasEvents();

  async function rest(): Promise<void> {
    const ms = background?.budget.restAfter(rest, SLICE_MS, SLICE_MS / (SLICE_MS + restMs)) ?? restMs;
    const due = clock() + ms;
    await pause(ms, timers);
    // A saturated event loop ends the rest late. The slice grows with that delay, so that the scan keeps up with a flood.
    sliceEnd = clock() + Math.max(SLICE_MS, LATE_PART * (clock() - due));
  }

  return {
    get: (key) => kv.get(key),
    async getMany(keys) {
      if (mustRest(keys.length)) await rest();
      return await kv.getMany(keys);
    },
    async *list<T>(selector: KvListSelector<T>, options?: KvListOptions): AsyncGenerator<KvEntry<T>> {
      if (options?.batchSize && options.batchSize > PAGE_ROWS && pacer.hasEvents()) {
        options = { ...options, batchSize: PAGE_ROWS };
      }
      for await (const row of kv.list(selector, options)) {
        if (mustRest(1)) await rest();
        yield row;
      }
    },
    reportDamage: kv.reportDamage,
    atomic: () => kv.atomic(),
    listenQueue: (handler) => kv.listenQueue(handler),
    close: () => kv.close(),
  };
}
