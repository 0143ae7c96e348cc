/**
 * Detects a hanging process by its CPU time. A short wall-clock limit would also end a process that is only waiting for
 * a busy machine, and so hide a surviving mutant. It reads Linux's `/proc`, and detects nothing on other systems.
 */
import type { Watchdog } from "../copy.ts";

const TICK_MS = 10;
/** Tests use a manual clock, so a process that uses no CPU for so many polls waits for something that never comes. */
const MAX_IDLE_POLLS = 60;

export class CpuWatchdog implements Watchdog {
  /** The CPU time of all threads at the last poll. */
  usedMs = 0;
  #idlePolls = 0;

  constructor(readonly limitMs: number = Infinity) {}

  hangs(pid: number): boolean {
    const usedMs = cpuMsOf(pid);
    if (usedMs === null) return false;
    this.#idlePolls = usedMs === this.usedMs ? this.#idlePolls + 1 : 0;
    this.usedMs = usedMs;
    return usedMs > this.limitMs || this.#idlePolls > MAX_IDLE_POLLS;
  }
}

function cpuMsOf(pid: number): number | null {
  try {
    const afterName = Deno.readTextFileSync(`/proc/${pid}/stat`).split(") ").at(-1)!;
    const [user, system] = afterName.split(" ").slice(11, 13).map(Number);
    return (user! + system!) * TICK_MS;
  } catch {
    return null; // the process has just ended, or there is no /proc
  }
}
