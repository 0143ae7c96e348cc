/** The event types of a running service: lists them, compares them with a file's, and registers what differs. */
import { MAX_CUSTOM_TYPES } from "../../actors/event_types/custom_types.ts";
import { latestVersion } from "../../actors/event_types/documented.ts";
import type { FieldError } from "../../lib/errors.ts";
import { withDigits } from "../../lib/json/json.ts";
import { type Api, segment } from "../api.ts";
import { Refused } from "../command.ts";
import { exactCanonical } from "../files/exact_numbers.ts";
import { type Definition, type Definitions, ofType } from "./definition.ts";

/** More names than these are counted in a message, not listed. */
const MAX_NAMES_LISTED = 10;

/** What a push keeps, unless its file states it. */
interface Details {
  deprecated?: boolean;
  group?: string | null;
  feature_flags?: string[];
  schemas?: Record<string, unknown> | null;
}

export interface RegisteredType extends Definition {
  scope: "tenant" | "partner" | "platform";
  archived: boolean;
  details: Details;
}

export type Registered = ReadonlyMap<string, RegisteredType>;

/** Every type at `path`, by name. */
export async function listTypes(api: Api, path: string, withArchived = false): Promise<Registered> {
  const rows = await api.list(path, withArchived ? { include_archived: "true" } : {}, Infinity, withDigits);
  rows.sort((a, b) => a.name < b.name ? -1 : 1);
  return new Map(rows.map((row) => {
    const { name, scope, description, schema, example, archived, deprecated, group, feature_flags, schemas } =
      row;
    const details = { deprecated, group, feature_flags, schemas };
    return [name, { scope, description, schema, example, archived, details }];
  }));
}

/**
 * The types for generated code, which are not archived. One without a schema has that of the last payload version, else
 * the latest of its `schemas` that belongs to no payload version.
 */
export const withDocumentedSchemas = (
  types: ReadonlyMap<string, Definition & { details?: Details }>,
  listed: readonly string[],
): Definitions =>
  new Map(
    [...types].filter(([, { archived }]) => !archived).map(([name, type]) => {
      const schemas = (type.details ?? type).schemas ?? {}, names = Object.keys(schemas);
      const version = names.find((one) => one === listed.at(-1)) ??
        latestVersion(names.filter((one) => !listed.includes(one)));
      if (names.some((one) => listed.includes(one))) {
        // The last version's form is `data`, unless it has its own schema. An old form under that name is an easy slip.
        const older = listed.filter((one) => one !== listed.at(-1) || names.includes(one));
        type = {
          ...type,
          forms: new Map(older.map((one) => [one, names.includes(one) ? schemas[one] : undefined])),
        };
      }
      const lacksSchema = version !== undefined && exactCanonical(type.schema) === "{}";
      return [name, lacksSchema ? { ...type, schema: schemas[version] } : type];
    }),
  );

/** Every field of a type, with the value that it has if a definition leaves it out. */
export const TYPE_DEFAULTS: Readonly<Record<string, unknown>> = {
  description: "",
  archived: false,
  deprecated: false,
  group: null,
  feature_flags: [],
  schema: {},
  example: null,
  schemas: null,
};

export const fieldsOf = ({ scope: _, details, ...fields }: RegisteredType): Record<string, unknown> => ({
  ...fields,
  ...details,
});

/** The names of the fields in which two definitions differ. */
export const differingFields = (a: Record<string, unknown>, b: Record<string, unknown>): string[] =>
  Object.keys(TYPE_DEFAULTS).filter((name) => comparable(name, a[name]) !== comparable(name, b[name]));

function comparable(name: string, value: unknown): string {
  // The service keeps a schema that is `true` or `false` as an object.
  if (name === "schema" && typeof value === "boolean") return exactCanonical(value ? {} : { not: {} });
  if (name === "feature_flags" && Array.isArray(value)) return exactCanonical([...new Set(value)].sort());
  return exactCanonical(value ?? TYPE_DEFAULTS[name]);
}

/** The fields of a registered type after a push. */
export const pushedFields = ({ details }: RegisteredType, wanted: Definition): Record<string, unknown> => ({
  ...details,
  ...wanted,
});

/** Whether a push would leave the type as it is. It restores an archived one. */
export const isSame = (registered: RegisteredType, wanted: Definition): boolean =>
  differingFields(fieldsOf(registered), pushedFields(registered, wanted)).length === 0;

/**
 * Refuses a push that would stop halfway at the limit of a scope. The platform's types are not counted, because the
 * list does not say whether they are this key's own.
 * @throws Refused
 */
export function checkRoom(registered: Registered, changes: readonly string[]): void {
  const own = [...registered].filter(([, { scope }]) => scope !== "platform").map(([name]) => name);
  const count = new Set([...own, ...changes]).size;
  if (count <= Math.max(MAX_CUSTOM_TYPES, own.length)) return;
  throw new Refused(
    "invalid_types",
    `Cannot register these types: they would be ${count}, and a scope holds ${MAX_CUSTOM_TYPES}. Nothing was changed.`,
    "Register some of them for single tenants, with --tenant.",
  );
}

/** A file states the whole type, and a request changes only what it names. So what the file lacks is named too. */
function wholeType(definition: Definition, details: Details = {}): Record<string, unknown> {
  const { schemas = details.schemas } = definition;
  const dropped = Object.keys(details.schemas ?? {}).map((version) => [version, null]);
  return {
    ...TYPE_DEFAULTS,
    ...details,
    ...Object.fromEntries(Object.entries(definition).filter(([, value]) => value !== undefined)),
    schemas: schemas ? { ...Object.fromEntries(dropped), ...schemas } : null,
  };
}

/** Registers each type, and reports the service's warnings. @throws Refused that says which are registered by now */
export async function putTypes(
  api: Api,
  path: string,
  types: Definitions,
  warn: (warnings: FieldError[]) => void,
  registered: Registered = new Map(),
): Promise<void> {
  const done: string[] = [];
  for (const [name, definition] of types) {
    try {
      const body = wholeType(definition, registered.get(name)?.details);
      const response = await api.call("PUT", `${path}/${segment(name)}`, body);
      warn(ofType(name, response.warnings ?? []));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      throw new Refused(error.code, `${name}: ${error.message} ${progress(done)}`, error.fix, error.details);
    }
    done.push(name);
  }
}

function progress(done: readonly string[]): string {
  if (done.length === 0) return "Nothing was changed.";
  if (done.length <= MAX_NAMES_LISTED) return `Registered before it: ${done.join(", ")}.`;
  return `Registered before it: ${done.length} types, which the next push skips.`;
}
