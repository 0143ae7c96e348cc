/** Guards for rows that an older release would misread (U1). `migrations/versions.ts` lists the versions. */
import type { Schema } from "./schema.ts";

/** The store version that allows compressed payloads, compact idempotency keys and a queue for each endpoint. */
export const COMPACT_VERSION = 8;

/** Undefined where no other release can run on the store. */
export type StoreFormat = Pick<Schema, "version"> | undefined;

export const allowsVersion = (format: StoreFormat, version: number): boolean =>
  format === undefined || format.version >= version;
