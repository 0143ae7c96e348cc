/** An event type as a file defines it, and the checks that it passes before anything is sent. */
import { defineType, SHORT_DESCRIPTION_CHARS } from "../../actors/event_types/custom_types.ts";
import type { WebhookLabels } from "../../actors/event_types/openapi/webhook_labels.ts";
import { catalogue } from "../../actors/owner_kinds.ts";
import { ApiError, type FieldError } from "../../lib/errors.ts";
import { withDoubles } from "../files/exact_numbers.ts";

/** Numbers in `schema` and `example` are exact (`exact_numbers.ts`). An example that is null is none. */
export interface Definition extends WebhookLabels {
  description: string;
  schema: unknown;
  example: unknown;
  /** Only a configuration file states these two. */
  archived?: boolean;
  schemas?: Record<string, unknown> | null;
  /** Only for generated code: each payload version's schema, if the type has one for any of them. */
  forms?: ReadonlyMap<string, unknown>;
}

/** By name. A name may be `__proto__` or `123`, so this is no plain object. */
export type Definitions = ReadonlyMap<string, Definition>;

/** What reading a file has found so far. Each `path` begins with the name of a type. */
export class Findings {
  readonly types = new Map<string, Definition>();
  readonly faults: FieldError[] = [];
  readonly warnings: FieldError[] = [];

  /** Returns whether the definition has no fault. */
  add(name: string, definition: Definition): boolean {
    const faults = this.types.has(name)
      ? [{ path: name, message: "is defined twice" }]
      : ofType(name, faultsOf(name, definition));
    this.faults.push(...faults);
    this.types.set(name, definition);
    return faults.length === 0;
  }
}

/** Puts the type's name in front of each path: `order.paid: schema.type`. */
export const ofType = (name: string, errors: readonly FieldError[]): FieldError[] =>
  errors.map(({ path, message }) => ({ path: `${name}: ${path}`, message }));

/** What the service would refuse, as far as that does not depend on what it has stored. */
export function faultsOf(name: string, definition: Definition): FieldError[] {
  const faults = definition.description.length > SHORT_DESCRIPTION_CHARS
    ? [{ path: "description", message: `must be at most ${SHORT_DESCRIPTION_CHARS} characters` }]
    : [];
  return [...faults, ...schemaFindings(name, definition).faults];
}

/** What the service would say of the name, the schema and the example. */
export function schemaFindings(
  name: string,
  { schema, example }: Definition,
): Pick<Findings, "faults" | "warnings"> {
  try {
    const { warnings } = defineType(
      { name, schema: withDoubles(schema), example: withDoubles(example) },
      catalogue,
    );
    return { faults: [], warnings };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return { faults: (error.details as { errors: FieldError[] }).errors, warnings: [] };
  }
}
