/** Names the store that a command is about to change, and opens it. */
import { findSecrets, requireStoreSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import type { Ids } from "../lib/ids.ts";
import { realIds, realNow, realRandom, realTimers } from "../lib/runtime/ports.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import type { Config } from "../lib/settings/config.ts";
import { type Committer, makeCommitter } from "../lib/store/commit/committer.ts";
import { keyText } from "../lib/store/damage/damaged_row.ts";
import { reportOnly } from "../lib/store/damage/row_guard.ts";
import type { Kv } from "../lib/store/kv.ts";
import { MIGRATIONS } from "../migrations/all.ts";
import { runMigrations } from "../migrations/runner.ts";
import { openSchema } from "../migrations/versions.ts";
import type { Line } from "./command.ts";
import { noteIgnoredParameters, openStore, settingsOf } from "./open_store.ts";
import { shownStore } from "./transfer/places.ts";
import { describeService, identifyService } from "./service_target.ts";

/** Names a store, or the service of an `api+` URL. */
export async function announceStore(line: Line, store: URL | string): Promise<void> {
  if (store instanceof URL) line.remark(describeService(await identifyService(store.href)));
  else if (!line.json) {
    // Scripts read `keys create --json` from a container's terminal, which merges both streams.
    line.remark(`Store: ${shownStore(line.host, store)}`);
  }
}

export interface Store {
  config: Config;
  kv: Kv;
  committer: Committer;
  ids: Ids;
}

/** Opens and migrates the configured store for a change, and closes it after `work`. @throws WrongSecretsError */
export async function withStore<T>(
  line: Line,
  work: (store: Store) => Promise<T>,
  { mustExist = true } = {},
): Promise<T> {
  const parsed = settingsOf(line), { storage } = line.host;
  await announceStore(line, parsed.store);
  noteIgnoredParameters(line, parsed.store);
  const { kv, can, checks, rowGuard } = await openStore(line.host, parsed.store, { mustExist });
  rowGuard.handler = reportOnly((key) => line.notice(`The row ${keyText(key)} is damaged.`));
  try {
    const d = { kv, now: realNow, random: realRandom, storage }, config = await findSecrets(d, parsed);
    await openSchema({ kv, now: realNow, jobShards: config.jobShards ?? can.jobShards });
    await requireStoreSecrets(d, config);
    const { masterKey, masterKeyNext, hashKey } = config.secrets, ids = realIds();
    await runMigrations(MIGRATIONS, {
      ...d,
      ids,
      timers: realTimers,
      checksPerCommit: checks,
      sealer: makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, realRandom),
      hashKey: hashKey.bytes,
      progressed({ name, rows, isDone }) {
        if (isDone && !line.json) line.notice(`Migrated the store: ${name}, ${rows} rows.`);
      },
    });
    return await work({
      config,
      kv,
      committer: makeCommitter(kv, { maxInFlight: can.commitsInFlight, maxChecks: checks }),
      ids,
    });
  } finally {
    kv.close();
  }
}
