/**
 * One commit for an event and its idempotency key. The event's commit writes the key's row, and checks that there was
 * none. So a new key costs no read and no lease, and neither a crash nor a second instance can create two events.
 *
 * A failed check makes the other changes of a group commit start again. So requests under one key run one at a time,
 * and for a moment after any repeat all keys are read first.
 */
import type { Appended, Owners, Tx } from "../outbox/owner.ts";
import type { TenantId } from "../../lib/ids.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { KeyedMutex } from "../../lib/runtime/keyed_mutex.ts";
import type { RequestRow } from "../../lib/store/rows/control.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import {
  type IdempotencyDeps,
  isClaimRow,
  type KeyState,
  lookUp,
  type RequestKey,
  unusedState,
} from "./lookup.ts";

/** Ends the handler of a request that turns out to be a repeat. */
export class Repeated {
  constructor(readonly row: RequestRow) {}
}

/** The key's row for an event. Null: the request will be refused, and the key stays free. */
export type RowOf = (event: Appended, tenant: TenantId) => RequestRow | null;

const READ_FIRST_MS = SECOND_MS;

/** What the requests of one instance share. */
interface Shared {
  running: KeyedMutex;
  /** When a key was last found used, Unix ms. */
  repeatedAt: number;
}
const SHARED = new WeakMap<Owners, Shared>();

const sharedBy = ({ owners }: IdempotencyDeps): Shared =>
  SHARED.getOrInsertComputed(owners, () => ({ running: new KeyedMutex(), repeatedAt: -Infinity }));

/** Runs `work` after the earlier work of this instance under the same key. */
export const oneAtATime = <T>(
  d: IdempotencyDeps,
  key: RequestKey,
  work: (waited: boolean) => Promise<T>,
): Promise<T> => sharedBy(d).running.run(key.id.join(" "), work);

export class KeyedEvent {
  constructor(readonly d: IdempotencyDeps, readonly key: RequestKey, readonly rowOf: RowOf) {}

  /**
   * `Owners.run` for the command that appends the request's event.
   * @throws Repeated, or ApiError 409 when the key was used for another request
   */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T): Promise<T> {
    const { d, key } = this;
    return oneAtATime(d, key, async (waited) => {
      const readsFirst = waited || Math.abs(d.now() - sharedBy(d).repeatedAt) < READ_FIRST_MS;
      const expected = readsFirst ? await this.requireFree() : unusedState(key);
      let reread: Promise<KeyState> | undefined;
      // The commands of a turn run one after another, so their reads must begin before that.
      const readAgain = (): void => void (reread = this.requireFree()).catch(() => {});
      return await d.owners.run(owner, async (tx) => {
        const { location, checks } = reread === undefined ? expected : await reread;
        const result = await command(tx), event = tx.lastAppended;
        const row = event && this.rowOf(event, owner.tenant);
        if (row === null) return result;
        for (const check of checks) tx.check(check);
        tx.set(location, row, key.ttlMs);
        tx.onConflict(readAgain);
        return result;
      });
    });
  }

  /**
   * Reads the key, where no commit will check it in time. A lease that an earlier release took for the same request
   * counts as free: that release's commit checks the row, too, so only one of the two passes.
   * @throws as `run` does
   */
  async requireFree(): Promise<KeyState> {
    let isUnused = false;
    try {
      const state = await lookUp(this.d, this.key), { row } = state;
      isUnused = state.checks.every(({ versionstamp }) => versionstamp === null);
      if (row === null || isClaimRow(row) && row.response === null && row.ran === undefined) return state;
      throw new Repeated(row);
    } finally {
      if (!isUnused) sharedBy(this.d).repeatedAt = this.d.now();
    }
  }
}
