import type { System } from "../../actors/system.ts";
import { MIGRATIONS } from "../../migrations/all.ts";
import { HASH_KEY } from "./isolate.ts";

/** Runs a migration outside the background runner, and stops it after so many steps. */
export const migrateSteps = (name: string, d: Partial<System>, steps: number): Promise<void> =>
  MIGRATIONS[name]!(
    { ...d, hashKey: HASH_KEY } as never,
    { checkpoint: () => steps-- === 0, pace: async () => 0 } as never,
  );
