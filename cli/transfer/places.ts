/** Stores that `pylota-webhooks` opens itself, and what they must be for a copy. */
import { resolve } from "node:path";
import { storeFault } from "../../lib/store/faults/store_fault.ts";
import { withHold } from "../../lib/store/live/hold.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { realClock, realNow, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { driverIn, type OpenedStore } from "../../lib/store/open_store.ts";
import { deadAfterOf } from "../../lib/store/rows/jobs.ts";
import { schemaOfRows, type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { FORMAT_11 } from "../../lib/store/versions/formats.ts";
import { SchemaTooNewError, UnfinishedStoreError } from "../../lib/store/versions/schema.ts";
import type { Storage } from "../../lib/store/storage.ts";
import { isUnused } from "../../lib/store/transfer/is_empty.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { exists } from "../../runtimes/shared/files.ts";
import type { ProcessHost } from "../../service/host.ts";
import { CommandLineError, Refused } from "../command.ts";
import { openStore } from "../open_store.ts";
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";

const LOOK_MS = SECOND_MS / 4;

export interface Place extends OpenedStore {
  /** As it is configured. It may hold a password. */
  store: string;
  /** For people. */
  shown: string;
  /** It is a temporary copy of a damaged file. */
  isStandIn?: true;
}

export async function opened<T>(
  host: ProcessHost,
  store: string,
  work: (place: Place) => Promise<T>,
  options?: { mustExist: boolean },
): Promise<T> {
  const place = await openStore(host, store, options);
  try {
    return await work({ ...place, store, shown: driverIn(host.storage, store).show(store) });
  } finally {
    place.kv.close();
  }
}

export function mustBeStore(host: ProcessHost, option: string, store: string): void {
  const driver = driverIn(host.storage, store);
  if (!driver.can.lasting) {
    throw new CommandLineError(`--${option} must not be ${driver.form}: it ends with this command`);
  }
  const missing = driver.needs?.find((name) => !host.env()[name]);
  if (missing !== undefined) {
    throw new Refused(
      "no_token",
      `Cannot open ${driver.show(store)}: ${missing} is not set.`,
      "Set it to the store's token. For a running service, write its URL as api+https://…",
    );
  }
}

/** Opening a file makes it. */
export async function mustExist(storage: Storage, store: string, verb = "copy"): Promise<void> {
  if (!driverIn(storage, store).can.file || await exists(store)) return;
  throw new Refused("no_store", `Cannot ${verb} ${store}: there is no such file.`, "Check the path.");
}

/** An instance that was killed, or that lived when a backup was made, seems to live for some seconds. That is waited for. */
export async function mustBeStopped({ kv, shown }: Place, verb = "copy"): Promise<void> {
  const first = await liveHeartbeats(kv, realNow),
    known = new Set(first.map(({ versionstamp }) => versionstamp));
  const until = realClock() + Math.max(0, ...first.map(({ value }) => deadAfterOf(value)));
  for (
    let signs = first;
    signs.length > 0 && realClock() < until;
    signs = await liveHeartbeats(kv, realNow)
  ) {
    if (signs.some(({ versionstamp }) => !known.has(versionstamp))) {
      throw new Refused(
        "in_use",
        `Cannot ${verb}: a service runs on ${shown}.`,
        "Stop every instance, and run this again.",
      );
    }
    await pause(LOOK_MS, realTimers);
  }
}

/**
 * Keeps a service from sending from a stopped store whose place another one takes (H1). A store that cannot be written
 * cannot serve either, until somebody repairs it, so that is only reported.
 */
export async function holdStore(
  { kv, shown, guardedClock, isStandIn }: Place,
  reason: "moved" | "replaced",
  notice: (text: string) => void,
): Promise<void> {
  const unwritable = `${shown} cannot be written, so it is not held. Start no service on it.`;
  if (isStandIn) return notice(unwritable);
  try {
    const row = withHold((await schemaOf(kv))!, { reason, as_of: guardedClock.now() });
    await kv.atomic().set(storeKeys.schema(), row).commit();
    // A higher version would make that release refuse the store, but would also say that the store is migrated.
    if (schemaOfRows(row).version < FORMAT_11) {
      notice(`${shown} is held, but the earlier release that wrote it ignores that. Do not start it there.`);
    }
  } catch (error) {
    if (storeFault(error) === null) throw error;
    notice(unwritable);
  }
}

/** The same for all names of a file or a database, as far as a name tells. */
export function shownStore({ storage }: ProcessHost, store: string): string {
  const { can, show } = driverIn(storage, store);
  return can.file ? resolve(store) : show(store);
}

export const schemaOf = async (kv: Kv): Promise<SchemaRow | null> => (await kv.get(storeKeys.schema())).value;

export async function mustBeWhole({ kv, shown }: Place): Promise<void> {
  const schema = await schemaOf(kv);
  if (schema === null) {
    throw new Refused(
      "no_store",
      `Cannot copy ${shown}: no service ever ran on it.`,
      "Check its name.",
    );
  }
  if (schema.unfinished) throw new UnfinishedStoreError();
  const { version } = schemaOfRows(schema);
  if (version > VERSIONS.length) throw new SchemaTooNewError(version, VERSIONS.length);
}

/** One that an interrupted copy left is as good as new. */
export async function mustBeNew({ kv, shown }: Place): Promise<void> {
  if ((await schemaOf(kv))?.unfinished || await isUnused(kv)) return;
  throw new Refused(
    "not_empty",
    `Cannot copy to ${shown}: it is in use, and nothing is ever overwritten.`,
    "Name a new file, or an empty database.",
  );
}
