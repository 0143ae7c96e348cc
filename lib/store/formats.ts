/** Guards for rows that an older release would misread (U1). `migrations/versions.ts` lists the versions. */
import { ApiError } from "../errors.ts";
import type { Schema } from "./schema.ts";

/** The store version that allows wide type names, built-in names for own types, large schemas and every keyword. */
export const OPEN_TYPES_VERSION = 4;

/** The store version that allows an endpoint's credentials and delivery settings, and code that skips events. */
export const RECEIVER_SETTINGS_VERSION = 5;

/** The store version that allows channels, bare bodies, deleted tenants and archived types. */
export const CHANNELS_VERSION = 6;

/** The store version that allows early retries and the addresses of e-mail alerts. */
export const CATCH_UP_VERSION = 7;

/** The store version that allows compressed payloads, compact idempotency keys and a queue for each endpoint. */
export const COMPACT_VERSION = 8;

/** Undefined where no other release can run on the store. */
export type StoreFormat = Pick<Schema, "version"> | undefined;

export const allowsVersion = (format: StoreFormat, version: number): boolean =>
  format === undefined || format.version >= version;

/** A refusal that ends by itself, once the store's version has risen. */
export class VersionPendingError extends ApiError {
  constructor(what: string) {
    super(
      "invalid_state",
      `Cannot accept ${what} yet: a release that does not know it still runs on this store.`,
      "Try again a few minutes after the older release has stopped.",
    );
  }
}

/**
 * @param what what is to be stored, such as "a filter"
 * @throws ApiError 409 until the store has that version
 */
export function requireVersion(format: StoreFormat, version: number, what: string): void {
  if (!allowsVersion(format, version)) throw new VersionPendingError(what);
}
