/** The parts for `external_id` and `metadata`. The application may change them while the form is open. */
import { SETTINGS } from "../../../../../actors/accounts/endpoints/settings/all.ts";
import {
  EditedField,
  editedText,
  METADATA_HINT,
  metadataBody,
  metadataText,
} from "../../../forms/edited_fields.tsx";
import type { Part } from "./part.ts";

const labelPart = (name: "external_id" | "metadata", hint: string, read: Part["read"]): Part => ({
  setting: name,
  labels: { [name]: SETTINGS[name].label },
  isInternal: true,
  read,
  render: ({ c, row, refusal, isReadOnly }) => (
    <EditedField
      form={c.form}
      name={name}
      label={SETTINGS[name].label}
      hint={hint}
      stored={name === "metadata" ? metadataText(row?.metadata) : row?.external_id ?? ""}
      error={refusal?.errors.get(name)}
      multiline={name === "metadata"}
      disabled={isReadOnly}
    />
  ),
});

export const labelParts: readonly Part[] = [
  labelPart("external_id", "Your own id of this endpoint. The search finds it.", ({ c }) => {
    const id = editedText(c.form, "external_id");
    return { external_id: id === "" ? null : id };
  }),
  labelPart("metadata", METADATA_HINT, ({ c }) => metadataBody(c.form)),
];
