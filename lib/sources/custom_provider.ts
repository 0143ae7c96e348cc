/** The row of the provider `custom`, which a source fills in itself. */
import * as z from "zod";
import { legacyFormat } from "../signing/legacy_signing.ts";
import type { Place, Provider } from "./provider.ts";

export const customProvider = legacyFormat.extend({
  id_header: z.string().nullable(),
  id_field: z.string().nullable(),
  type_header: z.string().nullable(),
  type_field: z.string().nullable(),
  forward_headers: z.array(z.string()),
});
export type CustomProvider = z.infer<typeof customProvider>;

const placesOf = (header: string | null, field: string | null): Place[][] => [
  [header ?? [], field === null ? [] : `.${field}`].flat(),
];

export function customFields(custom: CustomProvider): Partial<Provider> {
  const { id_header, id_field, type_header, type_field, forward_headers, ...signature } = custom;
  return {
    signatures: [signature],
    id: placesOf(id_header, id_field),
    type: placesOf(type_header, type_field),
    headers: [id_header ?? [], type_header ?? [], forward_headers].flat(),
  };
}
