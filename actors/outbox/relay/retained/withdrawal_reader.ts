/** A relay's place in the service's log of withdrawals (`../withdrawals.ts`). It outlives the relay's sessions. */
import type { Withdrawn } from "../service.ts";
import type { OutboxSession } from "../session.ts";

export class WithdrawalReader {
  /** Every entry up to here is applied. Undefined: the service has not named the log's start yet. */
  #cursor: number | undefined;
  /** The page that is being applied, and how far back the copies have been searched for it. */
  #pending: { page: Withdrawn; before: string | null } | null = null;

  /** What to ask the service for. Undefined asks for no entries. */
  get cursor(): number | undefined {
    return this.#pending === null ? this.#cursor : undefined;
  }

  /**
   * Takes one turn at most, so that events keep flowing while many copies are searched.
   * @param page the response to `cursor`
   * @returns whether there is more to do
   */
  async apply(session: OutboxSession, page: Withdrawn | undefined): Promise<boolean> {
    if (page === undefined) return false;
    const pending = this.#pending ??= { page, before: null };
    if (pending.page.tenants.length + pending.page.events.length > 0) {
      if (await session.take("none") === null) return true;
      pending.before = await session.withdraw(pending.page, pending.before);
      if (pending.before !== null) return true;
    }
    const { cursor, hasMore } = pending.page, hasAdvanced = cursor !== this.#cursor;
    this.#pending = null;
    this.#cursor = cursor;
    return hasMore && hasAdvanced;
  }
}
