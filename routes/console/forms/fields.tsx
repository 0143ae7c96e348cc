/** Fields that keep what was typed: a line of text, and the choice of a tenant or partner. */
import { holds } from "../../../actors/accounts/model/reach.ts";
import type { List, TenantShown } from "../shapes.ts";
import type { ConsoleContext, Html } from "../table.ts";
import { described, Field } from "../ui/kit.ts";
import type { Refusal } from "./refusal.tsx";

export interface FieldProps {
  form: URLSearchParams;
  refusal: Refusal | null;
  id: string;
  label: string;
  hint?: Html;
}

/** A field's text without the white space around it. */
export const typed = (form: URLSearchParams, id: string): string => form.get(id)?.trim() ?? "";

export function TextField(
  { form, refusal, id, label, hint, required = false }: FieldProps & { required?: boolean },
): Html {
  const error = refusal?.errors.get(id);
  return (
    <Field id={id} label={label} hint={hint} error={error}>
      <input
        id={id}
        name={id}
        value={form.get(id) ?? ""}
        required={required}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        {...described(id, error, Boolean(hint))}
      />
    </Field>
  );
}

/** Pairs of id and name. Null: the key cannot list them, or there are too many for a select. */
export type Choices = (readonly [id: string, name: string])[] | null;

export async function choicesOf(c: ConsoleContext, what: "tenants" | "partners"): Promise<Choices> {
  const { key } = c.visitor;
  if (!holds(key, `${what}:read`)) return null;
  type Named = Pick<TenantShown, "id" | "name"> & Partial<TenantShown>;
  const { data, next_cursor } = await c.api.call<List<Named>>(`GET /v1/${what}`, { query: { limit: "100" } });
  if (next_cursor !== null) return null;
  return data
    .map(({ id, name, external_id, slug }) => [id, slug ? `${name} (${external_id ?? slug})` : name] as const)
    .sort((a, b) => a[1].localeCompare(b[1], "en"));
}

/** A select, or a field for the id where there are no choices. @param none the text of the empty choice */
export function ChoiceField(
  { choices, none, ...field }: FieldProps & { choices: Choices; none: string },
): Html {
  if (choices === null) return <TextField {...field} hint={<>Enter its id. {field.hint}</>} />;
  const { form, refusal, id, label, hint } = field, error = refusal?.errors.get(id);
  return (
    <Field id={id} label={label} hint={hint} error={error}>
      <select id={id} name={id} {...described(id, error, Boolean(hint))}>
        <option value="">{none}</option>
        {choices.map(([value, text]) => (
          <option value={value} selected={value === form.get(id)}>{text}</option>
        ))}
      </select>
    </Field>
  );
}
