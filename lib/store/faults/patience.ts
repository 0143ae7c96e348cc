/**
 * Waits for a store file that another process is writing to: `pylota-webhooks` beside the service, or two services.
 *
 * SQLite says "database is locked" in two cases. At once, when somebody else committed between the checks and
 * the writes of an `atomic()`, or while a file is being made. After 5 s of its own, when another process
 * keeps the file. Nothing was written then, so the same commit may be tried again (J2, D4).
 */
import { SECOND_MS } from "../../limits.ts";
import type { TimerId, Timers } from "../../runtime/ports.ts";
import { pause } from "../../runtime/waits.ts";
import type { Kv } from "../kv.ts";
import { storeFault } from "./store_fault.ts";

/**
 * How long to try after the first refusal. It is less than the 5 s that SQLite itself waits, so a file that
 * is kept is waited for twice.
 */
const PATIENCE_MS = 4 * SECOND_MS;
/** The other process holds the file for one fsync. */
const MAX_PAUSE_MS = 10;

/**
 * Runs `work` until the file is not locked. Once 4 s have passed since the first refusal, the next one is
 * thrown.
 */
export async function patiently<T>(work: () => Promise<T>, timers: Timers): Promise<T> {
  let limit: TimerId | null = null, over = false;
  try {
    for (let tries = 1;; tries++) {
      try {
        return await work();
      } catch (error) {
        if (storeFault(error) !== "locked" || over) throw error;
      }
      limit ??= timers.after(PATIENCE_MS, () => over = true);
      await pause(Math.min(tries, MAX_PAUSE_MS), timers);
    }
  } finally {
    if (limit !== null) timers.cancel(limit);
  }
}

/** The same store, whose commits are patient. */
export function patient<Store extends Pick<Kv, "atomic">>(kv: Store, timers: Timers): Store {
  const begin = kv.atomic.bind(kv);
  kv.atomic = () => {
    const operation = begin();
    const commit = operation.commit.bind(operation);
    // V8 pretenures a function literal that is assigned to a property, which would keep each commit's rows.
    return Object.assign(operation, { commit: () => patiently(commit, timers) });
  };
  return kv;
}
