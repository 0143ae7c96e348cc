/** The heartbeat between the event loop and the watchdog's thread: a counter in shared memory. */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

/** A process whose event loop has stood still for so long is killed, so that it is started again. */
export const STUCK_MS = 10 * SECOND_MS;
/** How often the event loop says that it lives. */
export const BEAT_MS = 2 * SECOND_MS;

/** What the watchdog is told: to watch a counter, or to kill the process after so many ms. */
export type WatchdogMessage = { beats: Int32Array } | { killInMs: number };
/** Told to a watchdog that hears signals itself: a stop has so much more time. */
export type StopExtension = { stopExtensionMs: number };

/** Returns a counter that grows while this thread's event loop runs. It does not keep the process alive. */
export function startBeats(timers: Timers): Int32Array {
  const beats = new Int32Array(new SharedArrayBuffer(4));
  const beat = (): void => {
    Atomics.add(beats, 0, 1);
    timers.after(BEAT_MS, beat).unref();
  };
  beat();
  return beats;
}

/**
 * Calls `stuck` when the counter has not moved for `STUCK_MS`. It counts its own checks instead of reading a clock, so
 * a process that was paused, or a machine that slept, is not taken for a stuck one.
 */
export function watchBeats(beats: Int32Array, after: Timers["after"], stuck: () => void): void {
  const check = (before: number, missed: number): void => {
    const beat = Atomics.load(beats, 0), missedNow = beat === before ? missed + 1 : 0;
    if (missedNow * BEAT_MS >= STUCK_MS) stuck();
    else after(BEAT_MS, () => check(beat, missedNow));
  };
  check(-1, 0);
}
