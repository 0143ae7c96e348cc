/** Samples another process's memory, from Linux's `/proc`. */
import { median, sleep } from "../payload.ts";
import type { Found } from "../measures.ts";

const SAMPLE_MS = 250;

/** The median and the highest proportional set size until `work` settles, and the median of its anonymous part. */
export async function memoryDuring(pid: number, work: Promise<unknown>): Promise<Found> {
  const samples: string[] = [], done = work.then(() => true);
  do samples.push(Deno.readTextFileSync(`/proc/${pid}/smaps_rollup`)); while (
    !await Promise.race([done, sleep(SAMPLE_MS)])
  );
  const megabytes = (field: RegExp): number[] =>
    samples.map((text) => Math.round(Number(field.exec(text)![1]) * 1_024 / 1e6));
  const pss = megabytes(/^Pss:\s+(\d+)/m), anonymous = megabytes(/^Anonymous:\s+(\d+)/m);
  return { pssMb: median(pss), peakPssMb: Math.max(...pss), anonymousMb: median(anonymous) };
}
