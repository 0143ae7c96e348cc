/** Judges many generated receivers, and gives the figures that `docs/reference/concurrency.md` promises (F3, F4). */
import { SECOND_MS } from "../../../lib/limits.ts";
import { inWorkers } from "../batch.ts";
import { isBadlyHarmed, isBlocked, isHarmed, isLate, isRepeated, type Verdict } from "./judge.ts";
import { describe, drawModel } from "./model.ts";

const missesOf = (verdict: Verdict): string[] =>
  [
    isBadlyHarmed(verdict) ? "badly harmed" : isHarmed(verdict) && "harmed",
    isLate(verdict) && "late",
    isRepeated(verdict) && "repeated",
    isBlocked(verdict) && "blocked",
    ...verdict.faults,
  ].filter((miss) => miss !== false);

export function lineOf(verdict: Verdict): string {
  const { seed, waitMs, plainMs, idealMs, firstRuns, runs, blocks, refusals } = verdict;
  const seconds = (ms: number): string => `${Math.round(ms / SECOND_MS)} s`;
  const plain = `${isHarmed(verdict) ? "" : "at least "}${seconds(plainMs)}`;
  return [
    `receiver ${seed}: ${missesOf(verdict).join(", ") || "on time"}`,
    `p95 ${seconds(waitMs)}, plain ${plain}, ideal ${seconds(idealMs)}`,
    `${firstRuns} and ${runs} runs, ${blocks ?? "no count of"} blocks, ${
      refusals.toFixed(2)
    } refusals an event`,
    describe(drawModel(seed)),
  ].join("; ");
}

export interface Summary {
  /** Shares of the seeds that keep each target, from 0 to 1. */
  unharmed: number;
  notBadlyHarmed: number;
  onTime: number;
  /** The share among the `bursts` at receivers that block or ban. */
  seldomBlocked: number;
  bursts: number;
  /** The most runs of a handler for one event. */
  firstRuns: number;
  runs: number;
  faults: string[];
}

export function summaryOf(all: readonly Verdict[]): Summary {
  const shareWithout = (misses: (verdict: Verdict) => boolean, of: readonly Verdict[] = all): number =>
    1 - of.filter(misses).length / (of.length || 1);
  const bursts = all.filter(({ blocks }) => blocks !== null);
  return {
    unharmed: shareWithout(isHarmed),
    notBadlyHarmed: shareWithout(isBadlyHarmed),
    onTime: shareWithout(isLate),
    seldomBlocked: shareWithout(isBlocked, bursts),
    bursts: bursts.length,
    firstRuns: Math.max(...all.map(({ firstRuns }) => firstRuns)),
    runs: Math.max(...all.map(({ runs }) => runs)),
    faults: all.flatMap(({ faults }) => faults),
  };
}

export function reportOf(summary: Summary): string {
  const percent = (share: number): string => `${(100 * share).toFixed(2)} %`;
  return `${percent(summary.unharmed)} have a p95 within 1.25 times the plain sender's and 10 s
${percent(summary.notBadlyHarmed)} have a p95 within 2 times the plain sender's and 60 s
${percent(summary.onTime)} have a p95 within 1.5 times the ideal sender's and 60 s
A handler ran at most ${summary.firstRuns} times for one event in five minutes, and ${summary.runs} times in all
${
    percent(summary.seldomBlocked)
  } of the ${summary.bursts} bursts at receivers that block or ban caused at most 3 of those`;
}

/** @param missed called for each seed that misses a target */
export async function judgeMany(
  from: number,
  count: number,
  threads: number,
  missed: (line: string) => void = () => {},
): Promise<Summary> {
  const all: Verdict[] = [];
  await inWorkers<Verdict>("receivers", from, count, threads, (verdict) => {
    all.push(verdict);
    if (missesOf(verdict).length > 0) missed(lineOf(verdict));
  });
  return summaryOf(all);
}
