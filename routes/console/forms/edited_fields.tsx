/**
 * Form fields that are sent to the API only when a person has edited them. Each carries the text that it was shown with,
 * so saving a form does not undo what an application changed while it was open.
 */
import { malformed, readJson } from "../../../lib/json/json.ts";
import { isObject } from "../../../lib/json_schema/run.ts";
import { MAX_METADATA_BYTES, type Metadata } from "../../../lib/metadata.ts";
import { escapeBidi } from "../format.ts";
import type { Html } from "../table.ts";
import { described, Field } from "../ui/kit.ts";

const shownName = (name: string): string => `shown_${name}`;
const normal = (text: string | null): string => (text ?? "").replaceAll("\r\n", "\n").trim();

/** The new text of a field. Undefined: it is not in the form, or was not edited. */
export function editedText(form: URLSearchParams, name: string): string | undefined {
  const text = normal(form.get(name));
  return form.has(name) && text !== normal(form.get(shownName(name))) ? text : undefined;
}

export interface EditedFieldProps {
  /** As it was sent; empty when it is shown for the first time. */
  form: URLSearchParams;
  name: string;
  /** The stored value as text. */
  stored: string;
  label: string;
  hint: string;
  error: string | undefined;
  /** Value → words, for a select. */
  choices?: Record<string, string>;
  multiline?: boolean;
  disabled?: boolean;
}

export function EditedField(
  { form, name, stored, label, hint, error, choices, multiline, disabled = false }: EditedFieldProps,
): Html {
  const text = form.get(name) ?? stored, common = { id: name, name, disabled, ...described(name, error) };
  return (
    <Field id={name} label={label} hint={hint} error={error}>
      <input type="hidden" name={shownName(name)} value={form.get(shownName(name)) ?? stored} />
      {choices
        ? (
          <select {...common}>
            {Object.entries(choices).map(([value, words]) => (
              <option value={value} selected={value === text}>{words}</option>
            ))}
          </select>
        )
        : multiline
        ? <textarea {...common} rows={4} spellcheck={false}>{text}</textarea>
        : <input {...common} value={text} autocomplete="off" />}
    </Field>
  );
}

export const METADATA_HINT =
  `A JSON object of strings, such as {"plan": "pro"}. It is not sent to receivers, and the portal does not show it.`;

/** JSON, because keys and values may hold line breaks and any separator. */
export const metadataText = (metadata: Metadata | undefined): string =>
  metadata === undefined ? "" : escapeBidi(JSON.stringify(metadata, null, 2));

/** With escapes and indentation. A longer text is not read (L1). */
const MAX_METADATA_TEXT_CHARS = 16 * MAX_METADATA_BYTES;

/** What was edited in the field `metadata`, as the API takes it. @throws ApiError 400 */
export function metadataBody(form: URLSearchParams): { metadata?: unknown } {
  const text = editedText(form, "metadata");
  if (text === undefined) return {};
  const edited = metadataIn(text), shown = metadataIn(normal(form.get(shownName("metadata"))));
  if (!isObject(edited) || !isObject(shown)) return { metadata: edited };
  const removed = Object.keys(shown).filter((key) => !Object.hasOwn(edited, key)).map((key) => [key, null]);
  const changed = Object.entries(edited).filter(([key, value]) => value !== shown[key]);
  return { metadata: Object.fromEntries([...removed, ...changed]) };
}

function metadataIn(text: string): unknown {
  if (text.length > MAX_METADATA_TEXT_CHARS) throw malformed("is too long", "metadata");
  return readJson(text || "{}", "metadata").value;
}
