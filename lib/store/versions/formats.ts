/** Guards for rows that the previous release would misread (U1). `migrations/versions.ts` lists the versions. */
import { invalidState } from "../../errors.ts";
import type { Schema } from "./schema.ts";

/** The store version of the previous release. Its forms are written without asking: a start raises an older store to it. */
export const ALWAYS_WRITTEN = 10;
/** The store version of this release. */
export const FORMAT_11 = 11;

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
