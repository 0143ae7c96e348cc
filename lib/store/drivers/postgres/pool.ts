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

  /** @param lenders sessions of other pools, which take the calls while the database has no connection for this one */
  constructor(readonly sessions: readonly Session[], readonly lenders: readonly Session[] = []) {
    for (const session of [...sessions, ...lenders]) {
      session.listeners.push(() => {
        if (!session.isAway || this.#borrow() !== undefined) this.#wake();
      });
    }
  }

  /**
   * Without a connection, a call waits for whichever session returns first. So no commit stays behind in a session, to
   * be sent long after it was reported as not written (W1).
   * @throws as `Session.call` does
   */
  async call(name: string, values: readonly Parameter[]): Promise<Values[]> {
    for (;;) {
      const own = this.#leastBusy(), session = own.isAway ? this.#borrow() ?? own : own;
      if (session.isAway) await new Promise<void>((resolve) => this.#waiting.push(resolve));
      else {
        const rows = await session.tryCall(name, values);
        if (rows !== null) return rows;
      }
    }
  }

  /** No other fault allows it: during a failover, a session that is still connected may lead to the old server. */
  #borrow(): Session | undefined {
    return this.sessions.some(({ isRefused }) => isRefused)
      ? this.lenders.findLast(({ isAway }) => !isAway)
      : undefined;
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

  /** Why none of them can connect. Null: one is connected or borrowed, or has yet to try. */
  get fault(): PgFault | null {
    const faults = this.sessions.map(({ fault }) => fault);
    return faults.includes(null) || this.#borrow() !== undefined ? null : faults[0]!;
  }

  close(): void {
    for (const session of this.sessions) session.close();
    this.#wake();
  }
}
