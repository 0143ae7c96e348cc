/** Which store the environment names, and what is wrong with that. */
import { findDriver, type Storage } from "../store/storage.ts";
import { artifactIn } from "./clean_text.ts";
import { locateStore } from "./store_location.ts";

type Env = Readonly<Record<string, string | undefined>>;

export interface CheckedStore {
  /** Undefined when there is a fault. */
  store?: string;
  faults: string[];
  warnings: string[];
}

/** Whether opening the store would create its file. */
export const isNewFile = (store: string, storage: Storage): boolean =>
  findDriver(storage, store)?.can.file === true && !storage.files?.isFile(store);

/** @param env with its empty variables @param fallback the store of a service that names none */
export function checkStore(env: Env, fallback: string, storage: Storage): CheckedStore {
  const refuse = (...faults: string[]): CheckedStore => ({ faults, warnings: [] });
  const value = env.PM_STORE;
  if (!value || (value.trim() === "" && !storage.files?.isFile(value))) {
    // An empty value counts as not set. But it is also what `PM_STORE=$DATABASE_URL` leaves when that is missing.
    const isNew = value !== undefined && isNewFile(fallback, storage);
    if (isNew && value !== "") {
      return refuse(`PM_STORE is only white space or a CR. Name the store, or unset it to use ${fallback}.`);
    }
    const warnings = isNew ? [`PM_STORE is empty, so the store is a new file at ${fallback}.`] : [];
    return { store: fallback, faults: [], warnings };
  }
  const { store, fault } = locateStore(value, storage);
  if (fault !== undefined) return refuse(`PM_STORE ${fault}`);
  return { store, faults: tokenFaults(env, store, storage), warnings: [] };
}

/** The runtime reads a store's token itself, so it cannot be cleaned. */
function tokenFaults(env: Env, store: string, storage: Storage): string[] {
  const driver = findDriver(storage, store)!;
  return (driver.needs ?? []).flatMap((name) => {
    const token = env[name];
    if (!token) return [`${name} must be set: the store at ${driver.show(store)} opens only with its token.`];
    return /[\r\n]/.test(token) ? [`${name} ${artifactIn(token)}.`] : [];
  });
}
