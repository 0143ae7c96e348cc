/** The migrations of a start, with their log lines. */
import { SECOND_MS } from "../lib/limits.ts";
import { realIds } from "../lib/runtime/ports.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import { MIGRATIONS } from "../migrations/all.ts";
import { mayNeedMigrations, runMigrations } from "../migrations/runner.ts";
import type { Foundation } from "./wire_system.ts";
import type { Progress } from "../lib/store/drivers/driver.ts";
import type { Log } from "../lib/runtime/log.ts";

const LOG_EVERY_MS = 5 * SECOND_MS;

type Listener = (progress: Progress) => void;

/** @param onStep see `ServiceOptions.onMigrationStep`. @param clock monotonic ms */
export function loggingProgress(log: Log, clock: () => number, onStep?: Listener): Listener {
  let loggedAt = -Infinity;
  return (progress) => {
    const { name, rows, isDone } = progress;
    if (isDone || clock() - loggedAt >= LOG_EVERY_MS) {
      loggedAt = clock();
      log.info(isDone ? "migrated" : "migrating", { migration: name, rows });
    }
    onStep?.(progress);
  };
}

/** A failure closes the store. */
export async function migrateStore(
  { host: { timers, clock, random }, config, opened, now, schema, telemetry: { log } }: Foundation,
  onStep?: Listener,
): Promise<void> {
  if (!mayNeedMigrations(schema.storedVersion)) return;
  const { masterKey, masterKeyNext, hashKey } = config.secrets;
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
      progressed: loggingProgress(log, clock, onStep),
    });
  } catch (error) {
    opened.kv.close();
    throw error;
  }
}
