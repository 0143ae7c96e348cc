/** An event type in requests and responses. */
import * as z from "zod";
import { MAX_DESCRIPTION_CHARS } from "../../../actors/event_types/custom_types.ts";
import type { SeenType } from "../../../actors/event_types/seen_types.ts";
import { LABEL, MAX_FEATURE_FLAGS, MAX_LABEL_CHARS } from "../../../actors/event_types/labels.ts";
import { JsonText } from "../../../lib/json/json.ts";
import { scopeNamed } from "../../../lib/store/rows/tenants.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { instantShown, iso, listQuery } from "../../server/schemas.ts";

export const name = z.string().min(1).max(MAX_TYPE_NAME_CHARS);
export const description = z.string().max(MAX_DESCRIPTION_CHARS);
export const label = z.string().max(MAX_LABEL_CHARS).regex(LABEL, "must be letters, digits and . _ -");
const anySchema = z.union([z.record(z.string(), z.unknown()), z.boolean()]);
const schema = anySchema.meta({
  description: "A JSON Schema of the data. With `{}` any data is accepted.",
});

const details = z.object({
  archived: z.boolean().meta({
    description: "Lists leave it out, and no endpoint newly subscribes to it. Its events are still accepted.",
  }),
  deprecated: z.boolean().meta({
    description: "The console and the portal mark it as deprecated. Nothing else changes.",
  }),
  group: label.nullable().meta({ description: "The name of a group of types, shown on its page." }),
  feature_flags: z.array(label).max(MAX_FEATURE_FLAGS).meta({
    description:
      "If there are any, only customers with one of them are shown the type. Deliveries do not change.",
  }),
  schemas: z.record(z.string(), z.unknown()).nullable().meta({
    description:
      "JSON Schemas by version, of any draft. They are shown, and no event is checked against them.",
  }),
});

export const typeShown = z.object({
  name,
  scope: z.enum(["tenant", "partner", "platform"]).meta({
    description: "The scope that the type belongs to.",
  }),
  description,
  schema,
  example: z.unknown(),
  ...details.shape,
  created_at: instantShown,
  updated_at: instantShown,
});

export const typeWritten = typeShown.extend({
  warnings: z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
    description: "What may be a mistake, such as an unknown keyword of the schema.",
  }),
});

/** A whole type, as a configuration file states it. */
export const typeDefinition = z.strictObject({
  schema: schema.optional(),
  example: z.unknown().optional().meta({ description: "Must satisfy the schema. Null: none." }),
  description: description.default(""),
  ...details.partial().shape,
});

export const typePatch = typeDefinition.extend({
  schema: schema.nullish(),
  description: description.nullish(),
  feature_flags: details.shape.feature_flags.nullish(),
  schemas: details.shape.schemas.optional().meta({
    description:
      "JSON Schemas by version. A version that is left out stays. Null removes one, or all of them.",
  }),
});

export const typeListQuery = {
  ...listQuery,
  include_archived: z.enum(["true", "false"]).optional().meta({ description: "Also list archived types." }),
};

export const showType = ({ row, whose }: SeenType) => ({
  name: row.name,
  scope: scopeNamed(whose).level,
  description: row.description,
  // Only the texts go out, so they are not parsed.
  schema: new JsonText(row.schemaText, undefined),
  example: new JsonText(row.exampleText, undefined),
  archived: row.archived ?? false,
  deprecated: row.deprecated ?? false,
  group: row.group ?? null,
  feature_flags: row.feature_flags ?? [],
  schemas: new JsonText(row.schemasText, undefined),
  created_at: iso(row.created_at),
  updated_at: iso(row.updated_at),
});
