/** The plain settings of an endpoint, from their declarations: their fields in the form, and their rows on its page. */
import * as z from "zod";
import { plainSettings, type SettingName } from "../../../../actors/accounts/endpoints/settings/all.ts";
import type { Setting } from "../../../../actors/accounts/endpoints/settings/setting.ts";
import type { Section } from "../../../../lib/store/rows/endpoint_flags.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { described, Field } from "../../ui.tsx";

/** The settings as a form holds them. Empty: null, or the empty choice, or else not given. */
export type SettingTexts = Record<string, string>;
type BySetting<T> = { [Name in SettingName]?: T };

const entriesOf = (section?: Section) =>
  Object.entries(plainSettings(section)).map(([name, setting]) => [name as SettingName, setting] as const);

function textOf(value: unknown, { plain }: Setting): string {
  if (typeof value !== "boolean") return String(value ?? "");
  return Object.keys(plain!.choices!).find((text) => plain!.parse!(text) === value) ?? "";
}

export const settingTexts = (valueOf: (name: string, setting: Setting) => unknown): SettingTexts =>
  Object.fromEntries(entriesOf().map(([name, setting]) => [name, textOf(valueOf(name, setting), setting)]));

export const settingTextsOf = (row: EndpointRow): SettingTexts =>
  settingTexts((_, { show }) => show?.(row, false));

/** The settings as the API takes them. A text that cannot be read goes as it is, for the API to refuse. */
export const settingsBody = (texts: SettingTexts): Record<string, unknown> =>
  Object.fromEntries(
    entriesOf().flatMap(([name, setting]): [string, unknown][] => {
      // A browser sends each line break as CRLF.
      const text = texts[name]!.replaceAll("\r\n", "\n");
      const { default: usual, plain: { choices, parse } } = setting;
      if (text !== "") return [[name, parse?.(text) ?? text]];
      return usual === undefined || choices?.[""] ? [[name, usual ?? null]] : [];
    }),
  );

interface SectionProps {
  section: Section;
  texts: SettingTexts;
  place: Place;
  error: (name: string) => string | undefined;
  /** What this form says in place of a declaration's `help` or `choices`. */
  own?: BySetting<{ help?: string; choices?: Record<string, string> } | false | undefined>;
}

function defaultText({ tenant }: Place, name: string, setting: Setting): string {
  const defaults: Record<string, unknown> | undefined = tenant?.policy.endpoint_defaults;
  return textOf(defaults?.[name] ?? setting.default, setting);
}

/** Whether a folded section opens: one of its settings has an error, or another value than its default. */
export const isSectionUsed = ({ section, texts, place, error }: SectionProps): boolean =>
  entriesOf(section).some(([name, setting]) =>
    error(name) !== undefined || !["", defaultText(place, name, setting)].includes(texts[name]!)
  );

/** The attributes of a text's input, from the bounds that the API keeps it to. */
function inputOf({ shown, update }: Setting): { inputmode?: "decimal"; maxlength?: number } {
  // A number input drops a decimal comma in some browsers.
  if (shown?.safeParse(1).success) return { inputmode: "decimal" };
  const schema = z.toJSONSchema(update!);
  return { maxlength: (schema.anyOf?.[0] ?? schema).maxLength };
}

export function SettingFields({ section, texts, place, error, own }: SectionProps): Html {
  return entriesOf(section).map(([name, setting]) => {
    const { help, choices } = { ...setting.plain, ...own?.[name] };
    const text = texts[name] || defaultText(place, name, setting), aria = described(name, error(name));
    return (
      <Field id={name} label={setting.label} hint={help} error={error(name)}>
        {choices
          ? (
            <select id={name} name={name} {...aria}>
              {Object.entries(choices).map(([value, words]) => (
                <option value={value} selected={value === text}>{words}</option>
              ))}
            </select>
          )
          // An input would drop the line breaks. HTML drops the first one of a textarea.
          : /[\n\r]/.test(text)
          ? <textarea id={name} name={name} rows={3} {...inputOf(setting)} {...aria}>{`\n${text}`}</textarea>
          : <input id={name} name={name} {...inputOf(setting)} value={text} {...aria} />}
      </Field>
    );
  });
}

/** A section that is folded until it is used. */
export function SettingGroup(props: SectionProps & { title: string; help?: Html }): Html {
  return (
    <details class="group" open={isSectionUsed(props)}>
      <summary>{props.title}</summary>
      <div class="form">
        <SettingFields {...props} />
        {props.help}
      </div>
    </details>
  );
}

/** @param own what the page shows in place of a setting's value. Null: the setting has no row. */
export function SettingRows(
  { section, row, own }: { section: Section; row: EndpointRow; own?: BySetting<Html> },
): Html {
  const texts = settingTextsOf(row);
  return entriesOf(section).map(([name, { label, plain: { choices } }]) =>
    own?.[name] === null ? null : (
      <>
        <dt>{label}</dt>
        <dd>{own?.[name] ?? (choices ? choices[texts[name]!] ?? choices[""] : texts[name] || "Not set")}</dd>
      </>
    )
  );
}
