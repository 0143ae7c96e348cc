/** Reviews a file's filters against the same file's schemas, which the service does not have during its dry run. Pure. */
import { catalogue } from "../../actors/owner_kinds.ts";
import type { FieldError } from "../../lib/errors.ts";
import { takes } from "../../lib/events/match.ts";
import { contradictions, type Evidence, reviewFilter } from "../../lib/filter/review/review.ts";
import { References } from "../../lib/json_schema/references.ts";
import type { Entry } from "../../routes/api/config/protocol.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import { fieldsOf, type Registered } from "../types/registry.ts";
import { pathOf } from "./entries.ts";

interface Subscription {
  filter?: object | null;
  events: string[];
  payload_version?: string;
}

interface TypeFields {
  schema?: unknown;
  example?: unknown;
  schemas?: Record<string, unknown> | null;
}

/** Whether the service has seen the entry's filter beside a type that one of the `changed` entries replaces. */
export const takesChangedType = (entry: Entry, changed: readonly Entry[]): boolean =>
  entry.section === "endpoints" && entry.settings !== null &&
  changed.some(({ section, name }) =>
    section === "types" && takes((entry.settings as Subscription).events, name)
  );

export class FilterReview {
  /** The types as they will be, by name. */
  readonly #types: Map<string, unknown>;

  /** @param entries in which the service has found no fault */
  constructor(entries: readonly Entry[], registered: Registered) {
    this.#types = new Map([
      ...Array.from(registered, ([name, type]): [string, unknown] => [name, fieldsOf(type)]),
      ...entries.filter(({ section }) => section === "types").map((
        { name, settings },
      ): [string, unknown] => [name, settings]),
    ]);
  }

  /** The parts of the filter that the schemas rule out, and whose correction is known. */
  faults(entry: Entry): FieldError[] {
    return this.#review(entry, contradictions);
  }

  warnings(entry: Entry): FieldError[] {
    return this.#review(entry, (text, evidence) => reviewFilter(text, { ...evidence, complete: false }));
  }

  #review(entry: Entry, review: (filter: string, evidence: Evidence) => FieldError[]): FieldError[] {
    const { filter, events, payload_version } = entry.settings as Subscription;
    if (!filter) return [];
    const types = [...this.#types].filter(([name]) => takes(events, name))
      .map(([, type]) => withDoubles(type) as TypeFields)
      .map((type) =>
        payload_version && type.schemas ? { schema: type.schemas[payload_version], example: null } : type
      );
    const evidence = {
      schemas: types.map(({ schema }) => schema ?? {}).map((schema) => ({
        schema,
        references: new References(schema),
      })),
      samples: types.flatMap(({ example }) => example ? [example] : []),
      // Who filters `*` means the application's own events.
      complete: events.includes("*") || ![...catalogue.keys()].some((name) => takes(events, name)),
    };
    return review(JSON.stringify(filter), evidence).map(({ path, message }) => ({
      path: pathOf(entry, path),
      message,
    }));
  }
}
