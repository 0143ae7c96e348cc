/** Runs the seeds it is given, in a thread of its own. */
/// <reference lib="deno.worker" />
import { reportOf } from "./report.ts";

self.onmessage = async ({ data: { from, count } }: MessageEvent<{ from: number; count: number }>) => {
  for (let seed = from; seed < from + count; seed++) self.postMessage(await reportOf(seed));
  self.postMessage(null);
};
