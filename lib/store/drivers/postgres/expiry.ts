/** Removes the rows whose time is over, at the start and every ten minutes. Several instances may do so at once. */
import { Buffer } from "node:buffer";
import { HOUR_MS, MINUTE_MS } from "../../../limits.ts";
import type { TimerId, Timers } from "../../../runtime/ports.ts";
import type { Pool } from "./pool.ts";
import { EXPIRED_AT_ONCE } from "./statements.ts";

const EVERY_MS = 10 * MINUTE_MS;

/** For a row that is kept for ever. */
export const NEVER = Buffer.alloc(4);

/** The first full hour after `at`, Unix ms, as the database takes it. */
export const hourAfter = (at: number): Buffer => hours(Math.min(Math.ceil(at / HOUR_MS), 2 ** 31 - 1));

export class Expiry {
  #timer: TimerId | null = null;
  #closed = false;

  constructor(readonly pool: Pool, readonly ports: { timers: Timers; now(): number }) {
    void this.#sweep();
  }

  close(): void {
    this.#closed = true;
    if (this.#timer !== null) this.ports.timers.cancel(this.#timer);
  }

  async #sweep(): Promise<void> {
    const now = hours(Math.floor(this.ports.now() / HOUR_MS));
    try {
      let removed = EXPIRED_AT_ONCE;
      while (removed === EXPIRED_AT_ONCE) {
        const [row] = await this.pool.call("expire", [now]);
        removed = Number(row![0]);
      }
    } catch {
      // They go next time.
    }
    if (!this.#closed) this.#timer = this.ports.timers.after(EVERY_MS, () => void this.#sweep());
  }
}

function hours(count: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(count);
  return bytes;
}
