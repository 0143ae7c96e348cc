/** What an application notes on an endpoint for itself. No delivery depends on these settings. */
import * as z from "zod";
import { MAX_ENDPOINT_DESCRIPTION_CHARS } from "../../../../lib/store/rows/endpoints.ts";
import { changedMetadata, metadataChanges, metadataInput, sameMetadata } from "../../../../lib/metadata.ts";
import { multilineText } from "../../../../lib/text/text_schemas.ts";
import { endpointExternalId, endpointName } from "../names.ts";
import { nullableColumn, setting, withColumn } from "./setting.ts";

export const svixVersion: z.ZodInt = z.int().min(1).max(65_535);

const NOTE = { audit: "value", change: null, feature: null, kinds: "all", since: null } as const;

export const labelSettings = {
  external_id: setting({
    label: "External id",
    traits: { ...NOTE, isInternal: true },
    given: endpointExternalId.nullish().meta({
      description: "Your own id of the endpoint, unique among the endpoints of its scope. Null removes it.",
    }),
    apply: (row, id = row.external_id) => withColumn(row, "external_id", id ?? undefined),
    shown: z.string().nullable().meta({ description: "Your own id of the endpoint." }),
    show: (row) => row.external_id ?? null,
  }),
  metadata: setting({
    label: "Metadata",
    traits: { ...NOTE, audit: ["*"], isInternal: true },
    create: metadataInput.nullish().meta({ description: "Your own notes, never sent to the receiver." }),
    update: metadataChanges.nullish(),
    apply: (row, changes, { input }) =>
      withColumn(
        row,
        "metadata",
        changedMetadata(input.replaces && changes ? undefined : row.metadata, changes),
      ),
    shown: z.record(z.string(), z.string()),
    show: (row) => row.metadata ?? {},
    isSame: sameMetadata,
  }),
  svix_id: setting({
    label: "Id in Svix",
    traits: { ...NOTE, isInternal: true },
    create: endpointName.nullish().meta({
      description:
        "Its id in the Svix that it is imported from. It names the endpoint as `external_id` does, and never changes.",
    }),
    apply: (row, id) => withColumn(row, "svix_id", id || undefined),
    shown: z.string().nullable().meta({ description: "Its id in the Svix that it was imported from." }),
    show: (row) => row.svix_id ?? null,
  }),
  svix_version: setting({
    label: "Version in Svix",
    traits: { ...NOTE, isInternal: true },
    given: svixVersion.optional().meta({
      description: "The `version` that Svix's API shows. It has no effect.",
    }),
    apply: (row, version = row.svix_version) =>
      withColumn(row, "svix_version", version === 1 ? undefined : version),
    shown: z.int().meta({ description: "The `version` that Svix's API shows." }),
    show: (row) => row.svix_version ?? 1,
  }),
};

export const description = setting({
  label: "Description",
  traits: NOTE,
  given: multilineText(MAX_ENDPOINT_DESCRIPTION_CHARS).nullish(),
  ...nullableColumn("description"),
  shown: z.string().nullable(),
  plain: {
    section: "general",
    help: "What this endpoint is for.",
    input: { maxlength: MAX_ENDPOINT_DESCRIPTION_CHARS },
    option: { value: "TEXT", about: "for people" },
    line: "description",
  },
});
