/**
 * Lets the server accept waiting connections before it starts more requests.
 *
 * Node accepts one connection in each turn of its event loop. When CPU is short, turns are long, and clients whose
 * connections are all busy open new ones faster than that. These wait in the kernel, where no log shows them, and their
 * requests come in one by one, too late to share a commit. So requests are held while every turn brings a connection.
 * That makes the turns short, and the held requests then start together.
 */

/** A hold ends after so many turns or so much time, so that a flood of connections cannot stop requests. */
export const MAX_HOLD_TURNS = 64, MAX_HOLD_MS = 500;

export interface AcceptPriorityDeps {
  /** Monotonic ms. */
  clock(): number;
  /** `setImmediate` */
  afterTurn(run: () => void): void;
}

export class AcceptPriority {
  /** Resolves when requests may start. Null: they may start now. */
  hold: Promise<void> | null = null;
  #acceptedInTurn = false;

  constructor(readonly d: AcceptPriorityDeps) {}

  /** The server has accepted a connection, and more may be waiting. */
  accepted(): void {
    this.#acceptedInTurn = true;
    this.hold ??= this.#whileAccepting();
  }

  async #whileAccepting(): Promise<void> {
    const until = this.d.clock() + MAX_HOLD_MS;
    for (let turns = 0; turns < MAX_HOLD_TURNS; turns++) {
      await new Promise<void>((resolve) => this.d.afterTurn(resolve));
      if (!this.#acceptedInTurn || this.d.clock() >= until) break;
      this.#acceptedInTurn = false;
    }
    this.hold = null;
  }
}
