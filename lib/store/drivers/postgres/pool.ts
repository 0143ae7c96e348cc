/** A few sessions that share the calls. */
import type { Parameter, Values } from "../../../postgres/connection.ts";
import type { PgFault } from "../../../postgres/faults.ts";
import type { Session } from "./session.ts";

/** So many calls in a row go to one session. To change at each call costs some 3 %. An idle service makes as many in 80 s. */
const IN_A_ROW = 16;

export class Pool {
  #calls = 0;
  /** Calls that found no session connected. */
  readonly #waiting: (() => void)[] = [];

  constructor(readonly sessions: readonly Session[]) {
    for (const session of sessions) session.onConnected = () => this.#wake();
  }

  /**
   * Without a connection, a call waits for whichever session returns first. So no commit stays behind in a session, to
   * be sent long after it was reported as not written (W1).
   * @throws as `Session.call` does
   */
  async call(name: string, values: readonly Parameter[]): Promise<Values[]> {
    for (;;) {
      const session = this.#leastBusy();
      if (session.isAway) await new Promise<void>((resolve) => this.#waiting.push(resolve));
      else {
        const rows = await session.tryCall(name, values);
        if (rows !== null) return rows;
      }
    }
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** All sessions get their turns: a firewall forgets a connection that is idle. */
  #leastBusy(): Session {
    const { length } = this.sessions;
    const turn = Math.trunc(this.#calls++ / IN_A_ROW);
    let least = this.sessions[turn % length]!;
    for (let i = 1; i < length; i++) {
      const next = this.sessions[(turn + i) % length]!;
      if (next.busy < least.busy) least = next;
    }
    return least;
  }

  /** Why none of them can connect. Null: one is connected, or has yet to try. */
  get fault(): PgFault | null {
    const faults = this.sessions.map(({ fault }) => fault);
    return faults.includes(null) ? null : faults[0]!;
  }

  close(): void {
    for (const session of this.sessions) session.close();
    this.#wake();
  }
}
