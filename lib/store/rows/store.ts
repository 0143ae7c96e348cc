/** Rows about the store itself: its format, local secrets, the progress of maintenance, and commit markers. */
import * as z from "zod";
import type { EndpointId } from "../../ids.ts";
import type { Key } from "../key.ts";
import { id, ms } from "./columns.ts";

/** `schema.ts` explains it. Release 0.2.0 wrote the version alone. */
export const schemaRow = z.object({
  version: z.int().positive(),
  /** How many parts the job rows are spread over. It never changes. */
  job_shards: z.int().positive().optional(),
  raised_at: ms.optional(),
  /** `pmail store copy` has not finished this store (`copy.ts`). No service starts on it. */
  unfinished: z.literal(true).optional(),
});
export type SchemaRow = z.infer<typeof schemaRow>;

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

/** How far retention has come in its present pass. `after` is the last tenant or endpoint it is done with. */
export const retentionRow = z.object({
  phase: z.enum(["tenants", "platform", "endpoints"]),
  after: z.string().nullable(),
  /** When to go on, Unix ms. */
  due: ms,
});
export type RetentionRow = z.infer<typeof retentionRow>;

/** How far a rotation of the master key has come: up to the endpoint `after` all is sealed under `kid`. */
export const masterRotationRow = z.object({ kid: z.string(), after: id<EndpointId>() });
export type MasterRotationRow = z.infer<typeof masterRotationRow>;

export const storeKeys = {
  schema: (): Key<SchemaRow> => ["schema"],
  localSecrets: (): Key<LocalSecretsRow> => ["local_secrets"],
  retention: (): Key<RetentionRow> => ["retention"],
  masterRotation: (): Key<MasterRotationRow> => ["master_rotation"],
  /** Number of the last commit that went through a slot of a process (`drivers/known_commits.ts`). */
  witness: (instance: string, slot: number): Key<number> => ["witness", instance, slot],
  /** What `pmail doctor` writes, to see how long that takes. */
  probe: (): Key<number> => ["probe"],
};
