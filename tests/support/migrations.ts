import { realIds, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { makeSealer } from "../../lib/runtime/seal.ts";
import { type Kv, LEAST_CHECKS_PER_COMMIT } from "../../lib/store/kv.ts";
import { MIGRATIONS } from "../../migrations/all.ts";
import { runMigrations, type RunnerDeps } from "../../migrations/runner.ts";
import { openSchema } from "../../migrations/versions.ts";
import { HASH_KEY, MASTER_KEY } from "./isolate.ts";

/** Raises and migrates a store as a start does, with the secrets of a `World`. */
export async function migrateStore(kv: Kv, more: Partial<RunnerDeps> = {}): Promise<void> {
  const { now = Date.now } = more;
  await openSchema({ kv, now, jobShards: 8 });
  await runMigrations(MIGRATIONS, {
    kv,
    checksPerCommit: LEAST_CHECKS_PER_COMMIT,
    now,
    timers: realTimers,
    random: realRandom,
    ids: realIds(now),
    sealer: makeSealer(MASTER_KEY, null, realRandom),
    hashKey: HASH_KEY,
    progressed() {},
    ...more,
  });
}

/** Ends a run after so many steps of one migration, as a stop does. */
export async function migrateSteps(
  kv: Kv,
  name: string,
  steps: number,
  more: Partial<RunnerDeps> = {},
): Promise<void> {
  const stop = new Error("stopped");
  await migrateStore(kv, {
    ...more,
    progressed(progress) {
      if (progress.name === name && --steps === 0) throw stop;
    },
  }).catch((error) => error === stop || Promise.reject(error));
}
