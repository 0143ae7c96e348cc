/** `pmail store copy` moves a stopped service to another store: from a file to PostgreSQL, back, or between any two. */
import { keepBeside, keptSecrets } from "../../lib/settings/local_secrets.ts";
import { type CopyDeps, CopyDiffersError, copyRows, finishCopy, isUnused } from "../../lib/store/copy.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { deadAfterOf } from "../../lib/store/rows/jobs.ts";
import { type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { driverIn, type OpenedStore } from "../../lib/store/open_store.ts";
import { SchemaTooNewError, UnfinishedStoreError } from "../../lib/store/schema.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import type { Storage } from "../../lib/store/storage.ts";
import { exists } from "../../runtimes/shared/files.ts";
import type { ProcessHost } from "../../service/host.ts";
import { type Command, CommandLineError, openStore, Refused } from "../command.ts";
import { liveHeartbeats } from "../../actors/doctor/store.ts";
import { storeArgument, storeOption } from "../store_argument.ts";

const SAID_EVERY_MS = 5 * SECOND_MS, LOOK_MS = SECOND_MS / 4;

export const storeCommand: Command = {
  name: "store copy",
  kind: "offline",
  summary: "copy a stopped service's store into a new one of any kind, and compare both",
  options: {
    from: { value: "STORE", about: "the store as it is (default PM_STORE)" },
    to: { value: "STORE", about: "a new file, or a database without a store" },
  },
  examples: [
    "pmail store copy --from ./data/pm.db --to postgres://pylota@db.example.com/pylota",
    "pmail store copy --from postgres://pylota@db.example.com/pylota --to ./data/back.db",
  ],
  async run(line) {
    const { host } = line, shown = (store: string) => driverIn(host.storage, store).show(store);
    const from = storeOption(line, "from") ?? line.need("from");
    const to = storeArgument(line, "--to", line.need("to"));
    mustBeStore(host, "from", from);
    mustBeStore(host, "to", to);
    line.noteIgnoredParameters(from, to);
    await mustExist(host.storage, from);
    const startedAt = realClock();
    const { secrets, ...copied } = await opened(host, from, async (source) => {
      await mustBeStopped(source);
      await mustBeWhole(source);
      return await opened(host, to, (target) => copy(source, target, host.storage));
    });
    const seconds = Math.round((realClock() - startedAt) / 100) / 10;
    line.answer(
      { from: shown(from), to: shown(to), ...copied, seconds, secrets },
      `${
        shown(to)
      }: ${copied.rows} rows, ${copied.bytes} bytes, in ${seconds} s. Each row was read back and compared.\n` +
        (secrets ? "Its secrets went with it.\n" : "Its secrets are those of the service's environment.\n") +
        "Name it in PM_STORE and start the service. Start none on the old store: it would send again what waits there.",
    );
  },
};

interface Place extends OpenedStore {
  /** As it is configured. It may hold a password. */
  store: string;
  /** For people. */
  shown: string;
}

async function opened<T>(host: ProcessHost, store: string, work: (place: Place) => Promise<T>): Promise<T> {
  const place = await openStore(host, store);
  try {
    return await work({ ...place, store, shown: driverIn(host.storage, store).show(store) });
  } finally {
    place.kv.close();
  }
}

async function copy(from: Place, to: Place, storage: Storage) {
  await mustBeStopped(to);
  await mustBeNew(to);
  const secrets = await keptSecrets(from.store, from.kv, storage);
  if (to.can.file && secrets !== null && !await keepBeside(to.store, secrets, realRandom, storage)) {
    throw new Refused(
      "exists",
      `Cannot copy to ${to.store}: the secrets of another store lie beside it.`,
      "Name another file.",
    );
  }
  try {
    const kept = to.can.file ? null : secrets;
    const copied = await copyRows(from.kv, to, { now: realNow, secrets: kept, progress: makeProgress() });
    await mustBeStopped(from);
    await finishCopy(from.kv, to.kv);
    return { ...copied, secrets: secrets !== null };
  } catch (error) {
    if (!(error instanceof CopyDiffersError)) throw error;
    throw new Refused(
      "differs",
      `Cannot use the copy: ${error.message}.`,
      "Stop everything that writes to either store, and run this again: it starts over.",
    );
  }
}

function mustBeStore(host: ProcessHost, option: string, store: string): void {
  const driver = driverIn(host.storage, store);
  if (!driver.can.lasting) {
    throw new CommandLineError(`--${option} must not be ${driver.form}: it ends with this command`);
  }
  const missing = driver.needs?.find((name) => !host.env()[name]);
  if (missing !== undefined) {
    throw new Refused(
      "no_token",
      `Cannot open ${driver.show(store)}: ${missing} is not set.`,
      "Set it to the store's token.",
    );
  }
}

/** Opening a file makes it. */
async function mustExist(storage: Storage, store: string): Promise<void> {
  if (!driverIn(storage, store).can.file || await exists(store)) return;
  throw new Refused("no_store", `Cannot copy ${store}: there is no such file.`, "Check the path.");
}

/** An instance that was killed, or that lived when a backup was made, seems to live for some seconds. That is waited for. */
async function mustBeStopped({ kv, shown }: Place): Promise<void> {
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
        `Cannot copy: a service runs on ${shown}.`,
        "Stop every instance, and run this again.",
      );
    }
    await pause(LOOK_MS, realTimers);
  }
}

const schemaOf = async (kv: Kv): Promise<SchemaRow | null> => (await kv.get(storeKeys.schema())).value;

async function mustBeWhole({ kv, shown }: Place): Promise<void> {
  const schema = await schemaOf(kv);
  if (schema === null) {
    throw new Refused(
      "no_store",
      `Cannot copy ${shown}: no service ever ran on it.`,
      "Check its name.",
    );
  }
  if (schema.unfinished) throw new UnfinishedStoreError();
  if (schema.version > VERSIONS.length) throw new SchemaTooNewError(schema.version, VERSIONS.length);
}

/** One that an interrupted copy left is as good as new. */
async function mustBeNew({ kv, shown }: Place): Promise<void> {
  if ((await schemaOf(kv))?.unfinished || await isUnused(kv)) return;
  throw new Refused(
    "not_empty",
    `Cannot copy to ${shown}: it is in use, and nothing is ever overwritten.`,
    "Name a new file, or an empty database.",
  );
}

/** A line now and then: a large store takes minutes. */
function makeProgress(): CopyDeps["progress"] {
  let saidAt = realClock();
  return (what, rows) => {
    if (realClock() - saidAt < SAID_EVERY_MS) return;
    saidAt = realClock();
    console.error(`${rows} rows ${what}`);
  };
}
