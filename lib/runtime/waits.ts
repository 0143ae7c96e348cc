/** Waits. Each ends in any case. */
import { SECOND_MS } from "../limits.ts";
import type { Timers } from "./ports.ts";

const LOOK_MS = SECOND_MS / 4;
/** Work may begin again a moment after it seemed done. */
const IDLE_LOOKS = 4;

export const pause = (ms: number, timers: Timers): Promise<void> =>
  new Promise((resolve) => void timers.after(ms, resolve));

/** Exponential backoff: the pause after so many failures in a row. It is `firstMs` after one, and 0 before that. */
export const backoffMs = (failures: number, firstMs: number, maxMs: number): number =>
  failures < 1 ? 0 : Math.min(firstMs * 2 ** (failures - 1), maxMs);

/** What `work` resolves to, or `late` when that takes longer than `ms`. Then `work` goes on. */
export async function inTime<T>(work: Promise<T>, ms: number, late: T, timers: Timers): Promise<T> {
  const over = Promise.withResolvers<T>();
  const timer = timers.after(ms, () => over.resolve(late));
  try {
    return await Promise.race([work, over.promise]);
  } finally {
    timers.cancel(timer);
  }
}

/** Asks `work` once for all who want to know within `ms`. */
export function askedOnce<T>(work: () => Promise<T>, ms: number, clock: () => number): () => Promise<T> {
  let last: { at: number; result: Promise<T> } | null = null;
  return () => {
    const at = clock();
    if (last === null || Math.abs(at - last.at) >= ms) last = { at, result: work() };
    return last.result;
  };
}

/** Waits until nothing has been busy for a second, but no longer than `ms`. @param clock monotonic ms */
export async function untilIdle(
  busy: () => boolean,
  ms: number,
  { timers, clock }: { timers: Timers; clock(): number },
): Promise<void> {
  const until = clock() + ms;
  for (let idle = 0; idle < IDLE_LOOKS && clock() < until;) {
    await pause(LOOK_MS, timers);
    idle = busy() ? 0 : idle + 1;
  }
}
