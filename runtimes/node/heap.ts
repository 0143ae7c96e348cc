/**
 * Bounds the garbage in the heap. On a machine with much memory V8 lets the old generation grow to four times what is
 * live, and the young one to 64 MB or more. `deno task bench standard` measures the memory and the rate.
 *
 * V8 reads both flags at each collection, so they can be set while running. A size on Node's command line stays.
 */
import { PerformanceObserver } from "node:perf_hooks";
import process from "node:process";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

/** A trade: more exceeds 300 MB with 1,000 busy tenants, and less costs more full collections. */
const GROWTH_PERCENT = 60;
/** The young generation doubles until a semi-space holds this much, so it ends at 16 MB. */
const ENOUGH_SEMI_SPACE_BYTES = 12_000_000;

const isGiven = (flag: string): boolean =>
  [...process.execArgv, process.env.NODE_OPTIONS ?? ""].some((text) =>
    text.replaceAll("_", "-").includes(flag)
  );

export function limitHeapGrowth(): void {
  if (!isGiven("--heap-growing-percent")) setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
  if (!isGiven("semi-space")) limitYoungGeneration();
}

/** `--max-semi-space-size` works only at the start. V8 shrinks the space while idle, so it must be able to grow again. */
function limitYoungGeneration(): void {
  let isLimited = false;
  new PerformanceObserver(() => {
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    const isEnough = young !== undefined &&
      young.space_used_size + young.space_available_size >= ENOUGH_SEMI_SPACE_BYTES;
    if (isEnough !== isLimited) setFlagsFromString(`--semi-space-growth-factor=${isEnough ? 1 : 2}`);
    isLimited = isEnough;
  }).observe({ type: "gc" });
}
