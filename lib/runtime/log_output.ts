/**
 * Takes log lines to standard output: those of some ms in one write, which a thread of the runtime's makes. So a line costs little, and a console
 * that takes nothing does not hold the event loop. Lines then wait up to a limit. How many found no room is told once it goes on.
 */
import type { Timers } from "./ports.ts";
import { pause } from "./waits.ts";

/** Lines of so long are written together. */
export const LOG_GATHER_MS = 50;
/** Characters that wait for a console which takes nothing: some 4,000 lines. */
export const MAX_LOG_WAITING = 1_000_000;

export interface LogOutputDeps {
  /** Standard output. Says how many of the bytes it took. */
  to: { write(bytes: Uint8Array): Promise<number> };
  timers: Timers;
  /** So many lines are lost. */
  lost(count: number): void;
}

export class LogOutput {
  #waiting = "";
  #lost = 0;
  #writing: Promise<void> | null = null;

  constructor(readonly d: LogOutputDeps) {}

  /** Takes one line without its end. */
  write = (line: string): void => {
    if (this.#waiting.length + line.length > MAX_LOG_WAITING) return void this.#lost++;
    this.#waiting += `${line}\n`;
    this.#writing ??= this.#run();
  };

  /** Resolves when every line is written. */
  async written(): Promise<void> {
    await this.#writing;
  }

  async #run(): Promise<void> {
    while (this.#waiting !== "") {
      await pause(LOG_GATHER_MS, this.d.timers);
      const bytes = new TextEncoder().encode(this.#waiting);
      this.#waiting = "";
      try {
        for (let sent = 0; sent < bytes.length;) sent += await this.d.to.write(bytes.subarray(sent));
      } catch {
        // Nobody reads it any more. The service goes on without.
      }
      const lost = this.#lost;
      this.#lost = 0;
      if (lost > 0) this.d.lost(lost);
    }
    this.#writing = null;
  }
}
