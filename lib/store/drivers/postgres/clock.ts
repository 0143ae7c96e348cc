/**
 * The time that all instances of a store go by. Due times, claims and signs of life compare times that several
 * machines wrote. If one of their clocks were wrong, others would take its work for abandoned, and send it again.
 *
 * So a machine whose clock is more than a second off goes by the database's. Between two looks the monotonic clock
 * carries that time on, so a step of the machine's clock never shows in it.
 */
import { SECOND_MS } from "../../../limits.ts";
import type { Pool } from "./pool.ts";
import { Repeater, type RepeaterPorts } from "../repeater.ts";

/** An instance counts as dead after 8 s, so a clock that jumps is noticed before. */
const LOOK_MS = 5 * SECOND_MS;
const SLACK_MS = SECOND_MS;

export class ServerClock {
  #aheadMs = 0;
  /** The database's time minus the monotonic clock. Null: no look has succeeded yet. */
  #offsetMs: number | null = null;
  #repeater: Repeater | null = null;

  constructor(readonly pool: Pick<Pool, "call">, readonly ports: RepeaterPorts & { now(): number }) {}

  /** Unix ms. */
  readonly now = (): number => {
    const own = this.ports.now();
    if (this.#offsetMs !== null) {
      const ahead = own - this.ports.clock() - this.#offsetMs;
      if (Math.abs(ahead - this.#aheadMs) > 2 * SLACK_MS) this.#setAhead(ahead);
    }
    return own - this.#aheadMs;
  };

  /** How far this machine's clock is ahead of the database's, ms. 0: not worth mentioning. */
  readonly aheadMs = (): number => this.#aheadMs;

  /** Compares the two now, and again and again. */
  async start(): Promise<void> {
    await this.#look().catch(() => {}); // it answers next time
    this.#repeater = new Repeater(this.ports, LOOK_MS, LOOK_MS, () => this.#look().then(() => LOOK_MS));
  }

  close(): void {
    this.#repeater?.close();
  }

  async #look(): Promise<void> {
    const asked = this.ports.clock();
    const [row] = await this.pool.call("time", []);
    const tookMs = this.ports.clock() - asked;
    if (tookMs > SLACK_MS) return; // it may have been read at any time in between
    const time = Number(row![0]) + tookMs / 2;
    this.#offsetMs = time - asked - tookMs;
    this.#setAhead(this.ports.now() - time);
  }

  #setAhead(ms: number): void {
    this.#aheadMs = Math.abs(ms) > SLACK_MS ? Math.round(ms) : 0;
  }
}
