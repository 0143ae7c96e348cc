/**
 * Tells a copy of a store from the store itself, by what the schema row has recorded of its surroundings. Pure.
 *
 * Only evidence counts that no restart or redeployment produces. So neither a path nor a host name does.
 */
import { MINUTE_MS } from "../../limits.ts";
import type { Server } from "../kv.ts";
import type { DatabaseIdentity, StoredHold, StoreSchema } from "../rows/store.ts";
import type { Hold } from "./hold.ts";

/** A standby runs before its primary fails. A server that starts this long after the last heartbeat has replayed a backup. */
const RECOVERY_GAP_MS = 15 * MINUTE_MS;

/** A trial's store may go on under any value of `PM_ENV`, but not under a name. */
const TRIALS = ["local", "test"], UNNAMED = [...TRIALS, "production"];

/** What a store records as its environment. */
export const environmentOf = ({ env, envName }: { env: string; envName?: string | undefined }): string =>
  (envName ?? env).toLowerCase();

/** Whether a copy of the store may get its generated secrets. A name that the caller does not have may be production's. */
export const isTrial = (recorded: string | undefined, env: Readonly<Record<string, string>>): boolean =>
  ![env.PM_ENV, recorded].includes("production") &&
  [undefined, ...TRIALS, env.PM_ENV_NAME?.toLowerCase()].includes(recorded);

export const isOwnEnvironment = (recorded: string | undefined, environment: string): boolean =>
  recorded === undefined || recorded === environment ||
  TRIALS.includes(recorded) && UNNAMED.includes(environment);

export function holdOf({ hold, environment: recorded }: StoreSchema, environment: string): Hold | null {
  if (hold !== undefined || isOwnEnvironment(recorded, environment)) return hold ?? null;
  return { reason: "other_environment", recorded: recorded!, environment };
}

export interface Evidence {
  server: Server;
  /** This process has used the store without a restart since it was last recorded. */
  wasRunning: boolean;
  /** The newest heartbeat that the store has, Unix ms. Null: its instances had stopped. */
  lastHeartbeatAt: number | null;
}

/** `failover`: the same store goes on, but may have lost its last commits. */
export type Verdict = "same" | "failover" | Extract<StoredHold["reason"], "other_database" | "recovered">;

export function judgeDatabase(
  before: DatabaseIdentity,
  { server: { identity: now, startedAt }, wasRunning, lastHeartbeatAt }: Evidence,
): Verdict {
  const differ = <T>(a: T | null, b: T | null): boolean => a !== null && b !== null && a !== b;
  // A dump gets new tables. `pg_upgrade` keeps their ids, in another cluster.
  if (before.table !== now.table) return "other_database";
  if (now.major_version > before.major_version) return "same";
  if (differ(before.cluster, now.cluster)) return wasRunning ? "same" : "other_database";
  if (before.database !== now.database) return "other_database";
  if (!differ(before.timeline, now.timeline)) return "same";
  return startedAt - (lastHeartbeatAt ?? Infinity) > RECOVERY_GAP_MS ? "recovered" : "failover";
}
