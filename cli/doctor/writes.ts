/** Measures how fast the store commits. */
import { type Finding, ok, warning } from "../../actors/doctor/finding.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";

const PROBES = 20;
/** A commit waits for the disk once. If that takes longer than this, everything is slow. */
const SLOW_COMMIT_MS = 50;

/** Commits a probe row several times, waiting for the disk each time, and deletes it. */
export async function checkWrites(kv: Kv): Promise<Finding> {
  const key = storeKeys.probe(), times: number[] = [];
  for (let i = 0; i < PROBES; i++) {
    const start = performance.now();
    await kv.atomic().set(key, i).commit();
    times.push(performance.now() - start);
  }
  await kv.atomic().delete(key).commit();
  times.sort((a, b) => a - b);
  const median = times[PROBES / 2]!, slowest = times.at(-1)!;
  const found = `a commit takes ${median.toFixed(2)} ms (median of ${PROBES}), ${
    slowest.toFixed(2)
  } ms at most`;
  return median <= SLOW_COMMIT_MS ? ok("writes", found) : warning(
    "writes",
    found,
    "Put the store on a local disk that confirms a flush sooner, and see what else writes to it.",
  );
}
