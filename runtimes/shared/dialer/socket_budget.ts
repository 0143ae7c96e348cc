/**
 * The bound on a dialer's sockets, over all its pools. Idle connections use the room that requests leave, and the one
 * that has been idle longest is closed first.
 */
import type { DescriptorBudget } from "../../../lib/settings/descriptor_budget.ts";
import type { Connection } from "./dialer_connection.ts";

/** Bounds their memory where descriptors are plentiful. */
const MAX_IDLE_CONNECTIONS = 2_048;

export type SocketLimits = Pick<DescriptorBudget, "outbound" | "attempts">;

export class SocketBudget {
  readonly #open = new Set<Connection>();
  /** The longest idle first. */
  readonly #idle = new Set<Connection>();
  /** Busy connections beyond the one that each attempt is sure to get. */
  readonly #extra = new Set<Connection>();

  constructor(readonly limits: SocketLimits = { outbound: Infinity, attempts: 0 }) {}

  /** Counts a new connection, and closes an idle one if that is needed. False: every socket is busy. */
  add(connection: Connection): boolean {
    if (this.#open.size >= this.limits.outbound) this.#closeLongestIdle();
    if (this.#open.size >= this.limits.outbound) return false;
    this.#open.add(connection);
    return true;
  }

  /** For a hedged connection, or one that outlasts its attempt. False: it could take the socket of another attempt. */
  markExtra(connection: Connection): boolean {
    if (this.#extra.size < this.limits.outbound - this.limits.attempts) this.#extra.add(connection);
    return this.#extra.has(connection);
  }

  markBusy(connection: Connection): void {
    this.#idle.delete(connection);
  }

  markIdle(connection: Connection): void {
    this.#extra.delete(connection);
    if (this.#idle.add(connection).size > MAX_IDLE_CONNECTIONS) this.#closeLongestIdle();
  }

  remove(connection: Connection): void {
    this.#open.delete(connection);
    this.#idle.delete(connection);
    this.#extra.delete(connection);
  }

  #closeLongestIdle(): void {
    void this.#idle.values().next().value?.destroy();
  }
}
