/** Counters on the isolates of a world, and counts that no pipeline made. */
import { Stats } from "../../../../../actors/delivery/stats/stats.ts";
import { UsageCounter } from "../../../../../actors/delivery/stats/usage/counter.ts";
import { setRow } from "../../../../../lib/store/kv.ts";
import { countKeys, type JournalEntry } from "../../../../../lib/store/rows/counts.ts";
import type { Services } from "../../../../../routes/server/services.ts";
import type { Isolate } from "../../../../support/world.ts";

/** Wires the statistics as the service does. */
export function counting({ system, name }: Isolate, overrides = {}): UsageCounter {
  const counter = new UsageCounter({ ...system, timers: system.flow.d.timers, ...overrides }),
    stats = new Stats({ ...system, instance: name });
  system.flow.recorder.d.closed = (claim) => counter.closed(claim);
  system.flow.recorder.d.recorded = (
    result,
    gaveUp,
  ) => (counter.recorded(result), stats.recorded(result, gaveUp));
  return counter;
}

export async function journal(
  { committer, ids }: Pick<Services, "committer" | "ids">,
  entries: JournalEntry[],
  started_at: number | null = 0,
): Promise<void> {
  for (let i = 0; i < entries.length; i += 400) {
    const row = { started_at, entries: JSON.stringify(entries.slice(i, i + 400)) };
    await committer.commit({ checks: [], writes: [setRow(countKeys.journal(ids.ulid()), row)] });
  }
}
