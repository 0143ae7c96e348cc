/** Reviews a file's filters against the same file's schemas, which the service does not have during its dry run. Pure. */
import type { FieldError } from "../../lib/errors.ts";
import { takes } from "../../lib/events/match.ts";
import { reviewFilter } from "../../lib/filter/review/review.ts";
import { References } from "../../lib/json_schema/references.ts";
import type { Entry } from "../../routes/api/config/protocol.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import { pathOf } from "./entries.ts";

/** @param entries in which the service has found no fault */
export const filterWarnings = (entries: readonly Entry[]): FieldError[] =>
  entries.flatMap((entry) => {
    const { filter, events, payload_version } = entry.settings as {
      filter?: object | null;
      events: string[];
      payload_version?: string;
    };
    if (!filter) return [];
    const types = entries.filter(({ section, name }) => section === "types" && takes(events, name))
      .map(({ settings }) =>
        withDoubles(settings) as { schema?: unknown; example?: unknown; schemas?: Record<string, unknown> }
      )
      .map((type) =>
        payload_version && type.schemas ? { schema: type.schemas[payload_version], example: null } : type
      );
    const schemas = types.flatMap(({ schema }) =>
      schema ? { schema, references: new References(schema) } : []
    );
    if (schemas.length === 0) return [];
    const samples = types.flatMap(({ example }) => example ? [example] : []);
    return reviewFilter(JSON.stringify(filter), { schemas, samples, complete: false })
      .map(({ path, message }) => ({ path: pathOf(entry, path), message }));
  });

/** Whether the service has judged a filter by a schema that one of the `changed` entries replaces. */
export const isOutdated = ({ path }: FieldError, entry: Entry, changed: readonly Entry[]): boolean =>
  /^filter\b/.test(path) &&
  changed.some(({ section, name, settings }) =>
    section === "types" && Boolean((settings as { schema?: unknown }).schema) &&
    takes((entry.settings as { events: string[] }).events, name)
  );
