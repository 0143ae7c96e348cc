/** Guards for rows that an older release would misread (U1). `migrations/versions.ts` lists the versions. */
import { invalidState } from "../../errors.ts";
import type { Schema } from "./schema.ts";

/** The store version of release 0.12.0. Its forms are always written, and `migrations/` converts the older ones. */
export const FORMAT_8 = 8;
/** The store version that allows an event to have both a computed id and its producer's id. */
export const EMITTED_ID_VERSION = 9;
/** The store version that allows a wildcard in the origins that may embed the portal. */
export const WILDCARD_ORIGIN_VERSION = 9;
/** The store version that allows a file to hold expiry times with `EXPIRY_OFFSET_MS`. */
export const DEFERRED_EXPIRY_VERSION = 9;
/** The store version that allows an S3 endpoint to have S3's own request headers, and a path in `endpoint_url`. */
export const S3_REQUEST_VERSION = 9;
/** The store version that allows compressed responses, and an endpoint that keeps its successful ones. */
export const RESPONSES_VERSION = 9;
/** The store version that allows `policy.internal_targets`, and a URL that leads to an internal target. */
export const INTERNAL_TARGETS_VERSION = 9;
/** The store version that allows an internal target to get `Host` and `X-Forwarded-Proto`. */
export const ROUTING_HEADERS_VERSION = 10;
/** The store version that allows the row of a probe, which an older release would take for an outage. */
export const PROBE_VERSION = 9;
/** The store version that allows payload versions, and an event's own headers. */
export const EXTRAS_VERSION = 9;
/** The store version that allows sources, their events, and endpoints with `source`. */
export const SOURCES_VERSION = 9;
/** The store version in which every instance maintains the index of troubled endpoints. */
const TROUBLE_INDEX_VERSION = 9;

/** The store version that allows a delay among the resolved incidents, which an older release would take for failed code. */
export const DELAYS_VERSION = 10;
/** The store version that allows a source to have `forward_headers`, a prefix among them, or a `standard` key as text. */
export const SOURCE_OPTIONS_VERSION = 10;
/** The store version that allows a source whose name begins a built-in type, such as `billing`. */
export const SOURCE_NAMES_VERSION = 10;
/** The store version that allows an idempotency key to be stored by its time, where an older release would not look. */
export const TIMED_KEYS_VERSION = 10;

/** The store version of release 0.16.0. `migrations/versions.ts` lists its forms. */
export const FORMAT_11 = 11;

/** The flag of each migration in the schema row, and the store version to which that migration converts rows. */
export const MIGRATION_VERSIONS = {
  failures_indexed: FORMAT_8,
  jobs_queued: FORMAT_8,
  urls_sealed: FORMAT_8,
  audit_indexed: FORMAT_8,
  troubles_indexed: TROUBLE_INDEX_VERSION,
} as const;
export type MigrationFlag = keyof typeof MIGRATION_VERSIONS;
/** The store version from which every running release counts usage. */
export const COUNTS_VERSION = 9;

/** Undefined where no other release can run on the store. */
export type StoreFormat = Pick<Schema, "version"> | undefined;

export const allowsVersion = (format: StoreFormat, version: number): boolean =>
  format === undefined || format.version >= version;

/** For a setting that an older release would ignore. @throws ApiError 409 while such a release may be running */
export function requireVersion(format: StoreFormat, version: number, setting: string): void {
  if (allowsVersion(format, version)) return;
  throw invalidState(
    `Cannot turn on ${setting} yet: an earlier release may still be running on this store.`,
    "Try again a few minutes after the last instance has been upgraded.",
  );
}
