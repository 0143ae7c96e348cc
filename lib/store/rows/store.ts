/** Rows about the store itself: its format, transfers, local secrets, the progress of maintenance, and commit markers. */
import * as z from "zod";
import type { EndpointId } from "../../ids.ts";
import type { Bound, Key, KvKey, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import type { RetentionRow } from "./retention.ts";

/** Why a store is held (`live/hold.ts`). */
const storedHold = z.object({
  reason: z.enum(["backup", "other_database", "recovered", "moved", "replaced"]),
  /** Up to when it has the data of the live store. Null: unknown. Absent: the next start finds that out. */
  as_of: ms.nullable().optional(),
});
export type StoredHold = z.infer<typeof storedHold>;

/** A PostgreSQL database, by the ids that its server has given. Null: the store's role may not read it. */
const databaseIdentity = z.object({
  cluster: z.string().nullable(),
  database: z.string(),
  /** Of the table with the rows. */
  table: z.string(),
  timeline: z.string().nullable(),
  major_version: z.int(),
});
export type DatabaseIdentity = z.infer<typeof databaseIdentity>;

/** `schema.ts` explains it. */
export const storeSchema = z.object({
  version: z.int().positive(),
  /** How many parts the job rows are spread over. It never changes. */
  job_shards: z.int().positive().optional(),
  raised_at: ms.optional(),
  /** When the store reached each of its earlier versions. 0: it was created in that version. */
  reached_at: z.record(z.string(), ms).optional(),
  // `live/live_state.ts` explains these five.
  environment: z.string().optional(),
  database: databaseIdentity.optional(),
  sequence_floor: z.int().nonnegative().optional(),
  postponed_floor: z.int().nonnegative().optional(),
  hold: storedHold.optional(),
  /** A promotion has repeated the old store's changes up to this time. An export that goes on keeps their entries. */
  repeated_until: ms.optional(),
  /** When it became a staging copy. */
  staging_since: ms.optional(),
  // Only `migrations/background_flags.ts` reads these. Every write of the row keeps them.
  failures_indexed: z.literal(true).optional(),
  jobs_queued: z.literal(true).optional(),
  urls_sealed: z.literal(true).optional(),
  audit_indexed: z.literal(true).optional(),
  troubles_indexed: z.literal(true).optional(),
});
export type StoreSchema = z.infer<typeof storeSchema>;

/** A store that stands still for an export. `schema` is restored when it is thawed. */
const freeze = z.object({ state: z.literal("frozen"), id: z.string(), schema: storeSchema });

/** An import under way. `actors/transfer/import.ts` explains its phases. */
const storeImport = z.object({
  state: z.literal("importing"),
  id: z.string(),
  /** Identifies the store that is copied, so that a repeated command resumes. */
  source: z.string(),
  /** The source's. The store gets it when the import is finished. */
  schema: storeSchema,
  /** What the store was before: its own schema, and its freeze if it had one. */
  before: z.object({ schema: storeSchema, freeze: z.string().nullable() }),
  /** `pylota-webhooks` has opened the store itself, so no service waits on it. */
  direct: z.boolean(),
  phase: z.enum(["draining", "clearing", "writing", "written", "discarding"]),
  /** How far the phase has come. Null: it is at the start. */
  cursor: z.string().nullable(),
  /** Of the last page that was written. */
  checksum: z.string().nullable(),
  rows: z.int(),
  bytes: z.int(),
});
export type StoreImport = z.infer<typeof storeImport>;
export const importPhase = storeImport.shape.phase;

/** The import that filled this store, so that a repeated request to finish it succeeds. */
export const lastImportRow = storeImport.pick({ id: true, source: true, rows: true, bytes: true });
export type LastImportRow = z.infer<typeof lastImportRow>;

/** The version of a store that no service may run on. Every release refuses it, also one that knows no transfer (U1). */
export const NO_VERSION = 1_000_000;

export const schemaRow = storeSchema.extend({
  /** The store is frozen, or is being imported. `version` is `NO_VERSION` meanwhile. */
  transfer: z.discriminatedUnion("state", [freeze, storeImport]).optional(),
  /** `pylota-webhooks store copy` has not finished this store. No service starts on it. */
  unfinished: z.literal(true).optional(),
  /** A cached check of the secrets (`service/wire_secrets.ts`). Any release may drop it. */
  secrets_checked: z.object({ digest: z.string(), at: ms }).optional(),
});
export type SchemaRow = z.infer<typeof schemaRow>;

/** The schema of a store's rows, also during a transfer. */
export const schemaOfRows = (row: SchemaRow): StoreSchema => row.transfer?.schema ?? row;

/**
 * The secrets of a store that is not a file, in base64. Outside production alone: a production store has no
 * such row.
 */
export const localSecretsRow = z.strictObject({
  PM_MASTER_KEY: z.base64(),
  PM_KEY_PEPPER: z.base64(),
  PM_HASH_KEY: z.base64(),
});
export type LocalSecretsRow = z.infer<typeof localSecretsRow>;

/** A secret's check value. */
const recordedSecret = z.object({
  check: z.string(),
  /** The previous release has only guessed the value, so it counts as not recorded. */
  unproven: z.object({}).optional(),
});
export type RecordedSecret = z.infer<typeof recordedSecret>;

/** Which secrets the store's rows depend on. It reveals nothing about them. */
export const secretsRecord = z.object({
  /** The ids of the master keys that last decrypted every endpoint, except those of lost keys. */
  master_keys: z.array(z.string()),
  lost_master_keys: z.array(z.string()),
  pepper: recordedSecret,
  hash_key: recordedSecret,
});
export type SecretsRecord = z.infer<typeof secretsRecord>;

/** How far a rotation of the master key has come: up to the endpoint `after` all is sealed under `kid`. */
export const masterRotationRow = z.object({ kid: z.string(), after: id<EndpointId>() });
export type MasterRotationRow = z.infer<typeof masterRotationRow>;

/** The progress of `migrations/runner.ts`. */
export interface MigrationsRow {
  /** The names of the migrations that have ended. */
  done: string[];
  /** Where the next one resumes, and how many rows it has read. */
  current?: { name: string; cursor: unknown; rows: number };
}

export const storeKeys = {
  schema: (): Key<SchemaRow> => ["schema"],
  localSecrets: (): Key<LocalSecretsRow> => ["local_secrets"],
  lastImport: (): Key<LastImportRow> => ["last_import"],
  /** Every row of the store. */
  all: (): Prefix<unknown> => [],
  /** The position right after a key. No key lies between the two. */
  behind: (key: KvKey): Bound<unknown> => [...key, new Uint8Array()],
  /** The position after all keys that begin with this part. */
  behindFamily: (family: string): Bound<unknown> => [`${family}\x01`],
  retention: (): Key<RetentionRow> => ["retention"],
  /** In this family because every release copies it with the store, and takes a store that has only it for new (U1). */
  secretsRecord: (): Key<SecretsRecord> => ["retention", "secrets"],
  /** Tells this store from another with the same secrets. A backup and a moved store keep it. In this family for the same reason. */
  id: (): Key<string> => ["retention", "store_id"],
  /** In this family for the same reason. It is no part of the schema row, from which a release drops what it does not know. */
  migrations: (): Key<MigrationsRow> => ["retention", "migrations"],
  masterRotation: (): Key<MasterRotationRow> => ["master_rotation"],
  /** Number of the last commit that went through a slot of a process (`drivers/known_commits.ts`). */
  witness: (instance: string, slot: number): Key<number> => ["witness", instance, slot],
  /** What `pylota-webhooks doctor` writes, to see how long that takes. */
  probe: (): Key<number> => ["probe"],
  /** What `faults/write_probe.ts` writes and deletes. No release copies these families, and each has its own table. */
  historyProbe: (row: number): Key<Uint8Array> => ["probe", row],
  queueProbe: (row: number): Key<Uint8Array> => ["witness", "probe", row],
};
