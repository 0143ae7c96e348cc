/** Opens the store that `PM_STORE` names, with the host's driver for it (`drivers/driver.ts`). */
import { resolve } from "node:path";
import { OperatorError } from "../errors.ts";
import type { Abilities, Opened, StoreDriver, StorePorts } from "./drivers/driver.ts";
import { patiently } from "./faults/patience.ts";
import { NoStoreError } from "./faults/store_fault.ts";
import type { Kv } from "./kv.ts";
import { storeKeys } from "./rows/store.ts";
import { findDriver, type Storage, storeForms } from "./storage.ts";
import { GuardedClock } from "./clock/guarded_clock.ts";
import { RowGuard } from "./damage/row_guard.ts";

export interface OpenedStore extends Opened {
  /** The driver's name, for the log. */
  name: string;
  can: Abilities;
  rowGuard: RowGuard;
  /** The time to use with this store. */
  guardedClock: GuardedClock;
}

/** The store could not be opened; the message says where and what to do. */
export class OpenStoreError extends OperatorError {
  override name = "OpenStoreError";
}

/** The driver for a value of `PM_STORE`. Throws `OpenStoreError`, without the value: it may hold a password. */
export function driverIn(storage: Storage, path: string): StoreDriver {
  const driver = findDriver(storage, path);
  if (driver !== undefined) return driver;
  throw new OpenStoreError(`Cannot open the store: PM_STORE ${storeForms(storage)}.`);
}

/** @param path `PM_STORE`. Throws `OpenStoreError`. */
export async function openStoreIn(storage: Storage, path: string, ports: StorePorts): Promise<OpenedStore> {
  const driver = driverIn(storage, path);
  try {
    if (ports.mustExist && driver.can.file && !storage.files?.isFile(path)) throw new NoStoreError();
    // Another process may be making the same file.
    const opened = await patiently(() => driver.open(path, ports), ports.timers);
    const closeAndThrow = (error: unknown): Promise<never> => (opened.kv.close(), Promise.reject(error));
    if (ports.mustExist) await requireSchemaRow(opened.kv).catch(closeAndThrow);
    const rowGuard = new RowGuard(opened.kv);
    const guardedClock = await GuardedClock.load(opened.kv, {
      wall: opened.time?.now ?? ports.now,
      clock: ports.clock,
      clockFollowsWall: ports.clockFollowsWall,
      heartbeats: driver.can.heartbeats,
    }).catch(closeAndThrow);
    opened.expireBy?.(guardedClock);
    return { ...opened, name: driver.name, can: driver.can, rowGuard, guardedClock };
  } catch (error) {
    if (error instanceof NoStoreError) {
      throw new OpenStoreError(
        `Cannot open the store: there is none at ${
          driver.can.file ? resolve(path) : driver.show(path)
        }. Check that name. ` +
          "To create a new one, run: pylota-webhooks keys create --level platform. Or start the service with PM_FIRST_KEY.",
        { cause: error },
      );
    }
    const reason = error instanceof Error ? error.message : String(error);
    throw new OpenStoreError(driver.explain(path, reason, error), { cause: error });
  }
}

/** An empty file, or an application's own Deno KV, is no store yet. */
async function requireSchemaRow(kv: Kv): Promise<void> {
  if ((await kv.get(storeKeys.schema())).versionstamp === null) throw new NoStoreError();
}
