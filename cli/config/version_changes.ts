/** The breaking changes and warnings that concern payload versions. Pure. */
import type { Entry, EntryResult } from "../../routes/api/config/protocol.ts";
import { type BreakingChange, breakingChanges } from "../types/breaking/changes.ts";
import type { FieldError } from "../../lib/errors.ts";
import { unlistedSchemas } from "../../lib/events/payload_versions.ts";
import { pathOf } from "./entries.ts";

type Schemas = Record<string, unknown> | null | undefined;

/** Of a type's `schemas`, for the listed versions that have a schema on both sides. */
export const changedForms = (listed: readonly string[], old: unknown, next: unknown): BreakingChange[] =>
  listed.flatMap((name) => {
    const [before, after] = ([old, next] as Schemas[]).map((schemas) => schemas?.[name]);
    return before === undefined || after === undefined
      ? []
      : breakingChanges(before, after, `versions.${name}`);
  });

/** Of the list itself. */
export const removedVersions = ({ fields }: EntryResult): BreakingChange[] =>
  fields.filter(({ field }) => field === "versions").flatMap(({ old, new: next }) =>
    (old as string[]).filter((name) => !(next as string[]).includes(name))
  )
    .map((field) => ({
      field,
      change: "is removed, so events that name it are refused and its endpoints move",
      breaks: "both",
    }));

/**
 * The names in a file's `schemas` that are no versions. The service sees only the types that have changed.
 * @param entries in which the service has found no fault
 * @param stored the service's list, which counts unless the file has one
 */
export function schemaNameWarnings(entries: readonly Entry[], stored: readonly string[] = []): FieldError[] {
  const list = entries.find(({ section }) => section === "payload_versions")?.settings;
  const listed = (list as { versions: string[] } | undefined)?.versions ?? stored;
  return entries.filter(({ section }) => section === "types").flatMap((entry) =>
    unlistedSchemas(Object.keys((entry.settings as { schemas?: Schemas }).schemas ?? {}), listed)
      .map(({ path, message }) => ({ path: pathOf(entry, path), message }))
  );
}
