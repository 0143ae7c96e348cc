/** Names the store that a command is about to change, notices when the env file names another one, and opens it. */
import { resolve } from "node:path";
import { findSecrets, requireStoreSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import type { Ids } from "../lib/ids.ts";
import { realIds, realNow, realRandom } from "../lib/runtime/ports.ts";
import { STORE_NAMES } from "../lib/settings/clean_text.ts";
import type { Config } from "../lib/settings/config.ts";
import { type Committer, makeCommitter } from "../lib/store/commit/committer.ts";
import { keyText } from "../lib/store/damage/damaged_row.ts";
import { reportOnly } from "../lib/store/damage/row_guard.ts";
import type { Kv } from "../lib/store/kv.ts";
import { driverIn } from "../lib/store/open_store.ts";
import { openSchema } from "../migrations/versions.ts";
import type { Line } from "./command.ts";
import { noteIgnoredParameters, openStore, settingsOf } from "./open_store.ts";
import { confirm } from "./confirm.ts";
import { describeService, identifyService } from "./service_target.ts";

/**
 * Null unless the env file and the shell give one of these settings different values. The values may hold passwords.
 * @param names the setting, and then its former names
 */
export function settingConflict(line: Line, names: readonly string[], noun: string): string | null {
  const { file, shell } = line.sources, inFile = names.find((name) => file.read(name) !== undefined);
  const inShell = inFile && names.find((name) => shell.read(name) !== undefined);
  // `data/pm.db` and `./data/pm.db` are one store.
  if (!inFile || !inShell || resolve(file.read(inFile)!.trim()) === resolve(shell.read(inShell)!.trim())) {
    return null;
  }
  if (names.indexOf(inFile) < names.indexOf(inShell)) {
    return `The shell's ${inShell} names another ${noun} than ${file.placeOf(inFile)}. Unset ${inShell}.`;
  }
  return `${file.placeOf(inFile)} names another ${noun}, but the shell's ${inShell} wins. ` +
    `To use the file, unset ${inShell}.`;
}

/** @param option takes the place of `PM_STORE` if it is given */
const storeConflict = (line: Line, option?: string): string | null =>
  option !== undefined && option in line.values ? null : settingConflict(line, STORE_NAMES, "store");

/** For a command that only reads the store, and for the service, which must start unattended. */
export function warnOfStore(line: Line, option?: string): void {
  const conflict = storeConflict(line, option);
  if (conflict !== null) line.remark(`warning: ${conflict}`);
}

/**
 * Names a store, or the service of an `api+` URL, and confirms a conflict with the env file.
 * @param option takes the place of `PM_STORE` if it is given
 * @throws Refused
 */
export async function announceStore(line: Line, store: URL | string, option?: string): Promise<void> {
  const conflict = storeConflict(line, option);
  if (store instanceof URL) line.remark(describeService(await identifyService(store.href)));
  else if (!line.json || conflict !== null) {
    // Scripts read `keys create --json` from a container's terminal, which merges both streams.
    const driver = driverIn(line.host.storage, store);
    line.remark(`Store: ${driver.can.file ? resolve(store) : driver.show(store)}`);
  }
  if (conflict !== null) await confirm(line, conflict);
}

export interface Store {
  config: Config;
  kv: Kv;
  committer: Committer;
  ids: Ids;
}

/** Opens the configured store for a change, and closes it after `work`. @throws WrongSecretsError */
export async function withStore<T>(line: Line, work: (store: Store) => Promise<T>): Promise<T> {
  const parsed = settingsOf(line), { storage } = line.host;
  await announceStore(line, parsed.store);
  noteIgnoredParameters(line, parsed.store);
  const { kv, can, checks, rowGuard } = await openStore(line.host, parsed.store);
  rowGuard.handler = reportOnly((key) => line.notice(`The row ${keyText(key)} is damaged.`));
  try {
    const d = { kv, now: realNow, random: realRandom, storage }, config = await findSecrets(d, parsed);
    await openSchema({ kv, now: realNow, jobShards: config.jobShards ?? can.jobShards });
    await requireStoreSecrets(d, config);
    return await work({
      config,
      kv,
      committer: makeCommitter(kv, { maxInFlight: can.commitsInFlight, maxChecks: checks }),
      ids: realIds(),
    });
  } finally {
    kv.close();
  }
}
