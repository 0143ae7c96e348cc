/**
 * The controls of an endpoint's forms. Each shows what was sent, or else what is stored. A typed secret therefore comes
 * back only in the response to its own form, which is never cached, and a stored secret never appears.
 */
import type { Labels } from "../../../forms/refusal.tsx";
import type { Html } from "../../../table.ts";
import { Check, described, Facts, Field } from "../../../ui/kit.ts";
import type { EndpointForm } from "./part.ts";

export interface InputSpec {
  name: string;
  label: string;
  hint?: Html;
  placeholder?: string;
  optional?: boolean;
  secret?: boolean;
  /** Value → words, for a select. */
  choices?: Readonly<Record<string, string>>;
  /** The least height of a text area for code. */
  rows?: number;
  attributes?: Readonly<Record<string, unknown>>;
}

interface InputProps extends InputSpec {
  f: Pick<EndpointForm, "c" | "refusal" | "isReadOnly">;
  /** Default: its name. */
  id?: string;
  stored?: string;
  /** What a reader sees where nothing is stored. Without it they do not see the field. */
  unset?: string;
  children?: Html;
}

const MAX_ROWS = 20;

export const labelsFor = (inputs: readonly InputSpec[]): Labels =>
  Object.fromEntries(inputs.map(({ name, label }) => [name, label]));

export function Input(
  { f, name, id = name, label, hint, choices, rows, stored = "", ...p }: InputProps,
): Html {
  const text = f.c.form.get(name) ?? stored, error = f.refusal?.errors.get(id);
  if (f.isReadOnly) {
    const words = choices?.[stored] ?? (stored || p.unset);
    return words && <Facts of={{ [label]: rows && stored ? <pre class="break">{words}</pre> : words }} />;
  }
  const control = { id, name, ...described(id, error, Boolean(hint)) };
  const typing = {
    ...control,
    placeholder: p.placeholder,
    autocomplete: p.secret && !rows ? "new-password" : "off",
    autocapitalize: "none" as const,
    spellcheck: false,
    ...p.attributes,
  };
  const lines = text.split(/\r\n?|\n/, MAX_ROWS).length;
  return (
    <Field id={id} label={label} optional={p.optional} hint={hint} error={error}>
      {choices
        ? (
          <select {...control}>
            {Object.entries(choices).map(([value, words]) => (
              <option value={value} selected={value === text}>{words}</option>
            ))}
          </select>
        )
        // An input would drop the line breaks. HTML drops the first one of a textarea.
        : rows || lines > 1
        ? (
          <textarea {...typing} class={rows ? "input mono" : "input"} rows={Math.max(rows ?? 0, lines)}>
            {`\n${text}`}
          </textarea>
        )
        : <input type={p.secret ? "password" : "text"} {...typing} value={text} />}
      {p.children}
    </Field>
  );
}

export function Checkbox(
  { f, name, label, hint, isOn = false }: InputSpec & { f: EndpointForm; isOn?: boolean },
): Html {
  if (f.isReadOnly) return isOn && <Facts of={{ [label]: "On" }} />;
  const { form } = f.c;
  return (
    <Check name={name} value="1" hint={hint} checked={form.size > 0 ? form.has(name) : isOn}>{label}</Check>
  );
}

/** Shows its content while one of these kinds, or one of these methods of authentication, is chosen (`styles.ts`). */
export const When = (p: { kinds?: readonly string[]; auth?: string; children?: Html }): Html => (
  <div class="when" data-kind={p.kinds?.join(" ")} data-auth={p.auth}>{p.children}</div>
);
