/**
 * The time that all instances of a store go by. Due times, claims and signs of life compare times that several
 * machines wrote. If one of their clocks were wrong, others would take its work for abandoned, and send it again.
 *
 * So a machine whose clock is more than a second off goes by the database's.
 */
import { SECOND_MS } from "../../../limits.ts";
import type { TimerId, Timers } from "../../../runtime/ports.ts";
import type { Pool } from "./pool.ts";

/** An instance counts as dead after 8 s, so a clock that jumps is noticed before. */
const LOOK_MS = 5 * SECOND_MS;
const SLACK_MS = SECOND_MS;

export class ServerClock {
  #aheadMs = 0;
  #timer: TimerId | null = null;
  #closed = false;

  constructor(readonly pool: Pool, readonly ports: { timers: Timers; now(): number; clock(): number }) {}

  /** Unix ms. */
  readonly now = (): number => this.ports.now() - this.#aheadMs;

  /** How far this machine's clock is ahead of the database's, ms. 0: not worth mentioning. */
  readonly aheadMs = (): number => this.#aheadMs;

  /** Compares the two now, and again and again. */
  async start(): Promise<void> {
    await this.#look().catch(() => {}); // it answers next time
    if (!this.#closed) this.#timer = this.ports.timers.after(LOOK_MS, () => void this.start());
  }

  close(): void {
    this.#closed = true;
    if (this.#timer !== null) this.ports.timers.cancel(this.#timer);
  }

  async #look(): Promise<void> {
    const asked = this.ports.clock();
    const [row] = await this.pool.call("time", []);
    const tookMs = this.ports.clock() - asked;
    if (tookMs > SLACK_MS) return; // it may have been read at any time in between
    const ahead = Math.round(this.ports.now() - tookMs / 2 - Number(row![0]));
    this.#aheadMs = Math.abs(ahead) > SLACK_MS ? ahead : 0;
  }
}
