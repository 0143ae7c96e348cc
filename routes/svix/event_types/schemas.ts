/** An event type as Svix's API writes and shows it. */
import * as z from "zod";
import type { TypeDefinition } from "../../../actors/event_types/custom_types.ts";
import { MAX_FEATURE_FLAGS } from "../../../actors/event_types/labels.ts";
import { JsonText } from "../../../lib/json/json.ts";
import type { StoredType, TypeSummary } from "../../../lib/store/events/type_row.ts";
import { isUnset } from "../../../lib/svix/unset.ts";
import { description, label } from "../../api/event_types/schemas.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import { echoed, unsupported } from "../dialect/inputs.ts";
import { uid } from "../dialect/schemas.ts";

const schemas = z.record(z.string(), z.unknown());

export const eventTypePatch = z.object({
  description: description.nullish(),
  archived: z.boolean().nullish(),
  deprecated: z.boolean().nullish(),
  schemas: schemas.nullish(),
  groupName: label.nullish(),
  featureFlag: label.nullish(),
  featureFlags: z.array(label).max(MAX_FEATURE_FLAGS).nullish(),
  featureFlagsQuery: unsupported("list the flags that show the type in featureFlags"),
  descriptionTranslations: z.unknown().optional()
    .refine(isUnset, "is not supported: a type has one description, so leave the translations out"),
  name: echoed,
  createdAt: echoed,
  updatedAt: echoed,
  warnings: echoed,
});
export const eventTypeUpdate = eventTypePatch.extend({ description });
export const eventTypeIn = eventTypeUpdate.extend({ name: uid });

export const eventTypeOut = z.object({
  name: uid,
  description: z.string(),
  archived: z.boolean(),
  deprecated: z.boolean(),
  schemas: schemas.nullable(),
  groupName: label.nullable(),
  featureFlag: label.nullable(),
  featureFlags: z.array(label).nullable(),
  createdAt: instantShown,
  updatedAt: instantShown,
});

/**
 * A field that the input lacks is undefined.
 * @param schemas as written
 */
export function definitionOf(
  name: string,
  input: z.output<typeof eventTypePatch>,
  schemas: JsonText | undefined,
): TypeDefinition {
  const { featureFlag, featureFlags } = input;
  return {
    name,
    description: input.description ?? undefined,
    archived: input.archived ?? undefined,
    deprecated: input.deprecated ?? undefined,
    group: input.groupName,
    feature_flags: featureFlags ?? (featureFlag ? [featureFlag] : featureFlag === null ? null : featureFlags),
    schemas,
  };
}

/** `schemas` with a single version. */
export const asVersion1 = (schemaText: string): string => `{"1":${schemaText}}`;

export const schemasTextOf = ({ schemasText, schemaText }: StoredType): string =>
  schemasText === "null" && schemaText !== "{}" ? asVersion1(schemaText) : schemasText;

export const showEventType = (type: TypeSummary, schemasText: string) => ({
  name: type.name,
  description: type.description,
  archived: type.archived ?? false,
  deprecated: type.deprecated ?? false,
  schemas: new JsonText(schemasText, undefined),
  groupName: type.group ?? null,
  featureFlag: type.feature_flags?.[0] ?? null,
  featureFlags: type.feature_flags ?? null,
  createdAt: iso(type.created_at),
  updatedAt: iso(type.updated_at),
});
