/**
 * An endpoint's `external_id` and `metadata` in its form and its settings. They belong to the application, so the portal
 * changes neither and shows only the id.
 */
import { SETTINGS } from "../../../../../actors/accounts/endpoints/settings/all.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { escapeBidi } from "../../../format.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import {
  EditedField,
  editedText,
  METADATA_HINT,
  metadataBody,
  metadataText,
} from "../../../forms/edited_fields.tsx";
import { Fact } from "../plain_settings.tsx";

/** What was edited, as the API takes it. @throws ApiError 400 */
export function labelsBody({ form, visitor }: ConsoleContext): Record<string, unknown> {
  if (visitor.portal) return {};
  const id = editedText(form, "external_id");
  return { ...id !== undefined && { external_id: id || null }, ...metadataBody(form) };
}

export function LabelFields(
  { c: { form, visitor }, row, error }: {
    c: ConsoleContext;
    row: EndpointRow | null;
    error: (name: string) => string | undefined;
  },
): Html {
  if (visitor.portal) return null;
  const isUsed = (["external_id", "metadata"] as const).some((name) => form.get(name) || row?.[name]);
  return (
    <details class="group" open={isUsed}>
      <summary>External id and metadata</summary>
      <div class="form">
        <EditedField
          form={form}
          name="external_id"
          stored={row?.external_id ?? ""}
          label={SETTINGS.external_id.label}
          hint="Your own id of this endpoint. The search finds it, and no other endpoint here may have it."
          error={error("external_id")}
        />
        <EditedField
          form={form}
          name="metadata"
          stored={metadataText(row?.metadata)}
          label={SETTINGS.metadata.label}
          hint={METADATA_HINT}
          error={error("metadata")}
          multiline
        />
      </div>
    </details>
  );
}

export function LabelRows({ row, portal }: { row: EndpointRow; portal: boolean }): Html {
  const texts = { ...row, metadata: portal ? undefined : metadataText(row.metadata) };
  return (["external_id", "svix_id", "metadata"] as const).map((name) => (
    <Fact label={SETTINGS[name].label}>
      {texts[name] && <code class="wrap">{escapeBidi(texts[name])}</code>}
    </Fact>
  ));
}
