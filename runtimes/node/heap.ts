/**
 * Bounds how far the heap grows between two full collections. On a machine with much memory V8 lets it grow to four
 * times what is live, and a busy service then holds mostly garbage (`deno task bench runtimes` measures it).
 */
import process from "node:process";
import { setFlagsFromString } from "node:v8";

/** A trade: more nears 300 MB with a backlog, and at 30 the collections cost a tenth of the rate. */
const GROWTH_PERCENT = 120;

/** V8 reads this flag at each collection, so it can be set while running. A value on Node's command line stays. */
export function limitHeapGrowth(): void {
  if (process.execArgv.some((flag) => /^--heap[-_]growing[-_]percent\b/.test(flag))) return;
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
}
