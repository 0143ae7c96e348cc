/**
 * Withdraws from outboxes the events that a stored cancellation ends in the pipeline. The cancellation itself has withdrawn
 * those that it could find, but it reads only a part of the Fanout jobs.
 */
import type { EventKey } from "../../../lib/ids.ts";
import { type WithdrawalDeps, withdrawEvents } from "../../outbox/relay/withdrawals.ts";
import type { Result } from "../model/delivery.ts";

export class CancelledEvents {
  #waiting = new Set<EventKey>();
  #written: Promise<void> = Promise.resolve();

  constructor(readonly d: WithdrawalDeps, readonly failed: (error: unknown) => void) {}

  /** Results that are recorded together, or during a write, share the next write. */
  recorded(result: Result): void {
    if (result.kind !== "dead" || result.error !== "cancelled") return;
    const { claim: { job }, item } = result.delivery;
    if (job.kind === "deliver" && job.cancelled) return;
    if (this.#waiting.size === 0) this.#written = this.#written.then(() => this.#write());
    this.#waiting.add(item.event);
  }

  /** Never rejects. */
  written(): Promise<void> {
    return this.#written;
  }

  #write(): Promise<void> {
    const events = this.#waiting;
    this.#waiting = new Set();
    return withdrawEvents(this.d, events).catch(this.failed);
  }
}
