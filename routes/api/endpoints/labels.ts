/** `metadata`, `external_id` and `svix_id` in the endpoint routes. */
import * as z from "zod";
import { endpointExternalId, endpointName } from "../../../actors/accounts/endpoints/names.ts";
import { metadataInput } from "../../../lib/metadata.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

export const labelsGiven = {
  external_id: endpointExternalId.nullish().meta({
    description: "Your own id of the endpoint, unique among the endpoints of its scope. Null removes it.",
  }),
  metadata: metadataInput.nullish().meta({
    description:
      "Your own notes, never sent to the receiver. It replaces all of them; null and `{}` remove them.",
  }),
};

export const svixIdGiven = endpointName.nullish().meta({
  description:
    "Its id in the Svix that it is imported from. It names the endpoint as `external_id` does, and never changes.",
});

export const labelsQuery = {
  external_id: endpointName.optional().meta({
    description: "Only the endpoint with this `external_id`, `svix_id` or id.",
  }),
};

export const labelsShown = {
  external_id: z.string().nullable().meta({ description: "Your own id of the endpoint." }),
  svix_id: z.string().nullable().meta({ description: "Its id in the Svix that it was imported from." }),
  metadata: z.record(z.string(), z.string()),
};

export const showLabels = (row: EndpointRow): z.infer<z.ZodObject<typeof labelsShown>> => ({
  external_id: row.external_id ?? null,
  svix_id: row.svix_id ?? null,
  metadata: row.metadata ?? {},
});
