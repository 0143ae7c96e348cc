/** The migrations of a start, with their log lines. */
import { SECOND_MS } from "../lib/limits.ts";
import { realIds } from "../lib/runtime/ports.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import { MIGRATIONS } from "../migrations/all.ts";
import { mayNeedMigrations, type Progress, runMigrations } from "../migrations/runner.ts";
import type { Foundation } from "./wire_system.ts";

const LOG_EVERY_MS = 5 * SECOND_MS;

/** A failure closes the store. @param onStep see `ServiceOptions.onMigrationStep` */
export async function migrateStore(
  { host: { timers, clock, random }, config, opened, now, schema, telemetry: { log } }: Foundation,
  onStep?: (progress: Progress) => void,
): Promise<void> {
  if (!mayNeedMigrations(schema.storedVersion)) return;
  const { masterKey, masterKeyNext, hashKey } = config.secrets;
  let loggedAt = -Infinity;
  try {
    await runMigrations(MIGRATIONS, {
      kv: opened.kv,
      checksPerCommit: opened.checks,
      now,
      timers,
      random,
      ids: realIds(now),
      sealer: makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, random),
      hashKey: hashKey.bytes,
      progressed(progress) {
        const { name, rows, isDone } = progress;
        if (isDone || clock() - loggedAt >= LOG_EVERY_MS) {
          loggedAt = clock();
          log.info(isDone ? "migrated" : "migrating", { migration: name, rows });
        }
        onStep?.(progress);
      },
    });
  } catch (error) {
    opened.kv.close();
    throw error;
  }
}
