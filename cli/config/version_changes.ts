/** The breaking changes that concern payload versions. Pure. */
import type { EntryResult } from "../../routes/api/config/protocol.ts";
import { type BreakingChange, breakingChanges } from "../types/breaking/changes.ts";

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
  fields.flatMap(({ old, new: next }) =>
    (old as string[]).filter((name) => !(next as string[]).includes(name))
  )
    .map((field) => ({
      field,
      change: "is removed, so events that name it are refused and its endpoints move",
      breaks: "both",
    }));
