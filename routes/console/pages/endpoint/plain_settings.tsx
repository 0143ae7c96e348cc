/** The plain settings of an endpoint, from their declarations: their fields in the form, and their rows on its page. */
import { plainSettings, type SettingName } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { isUnreadable, type Setting } from "../../../../actors/accounts/endpoints/settings/setting.ts";
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import type { Section } from "../../../../lib/store/rows/endpoint_flags.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { described, Field } from "../../ui/kit.ts";

/** The settings as a form holds them. Empty: null, or the empty choice, or else not given. */
export type SettingTexts = Record<string, string>;
type BySetting<T> = { [Name in SettingName]?: T };

/** Forms and pages have the catch-up next to the schedule, and else the order of the list. */
const isEarly = (name: string): number => Number(name === "retry_schedule" || name === "catch_up");

const entriesOf = (section?: Section) =>
  Object.entries(plainSettings(section)).map(([name, setting]) => [name as SettingName, setting] as const)
    .sort(([a], [b]) => isEarly(b) - isEarly(a));

function textOf(value: unknown, { plain }: Setting): string {
  const { choices = {}, parse, format = String } = plain!;
  if (typeof value === "boolean") return Object.keys(choices).find((text) => parse?.(text) === value) ?? "";
  return value === null || value === undefined ? "" : format(value as never);
}

export const settingTexts = (textOf: (name: string, setting: Setting) => string): SettingTexts =>
  Object.fromEntries(entriesOf().map(([name, setting]) => [name, textOf(name, setting)]));

export const settingTextsOf = (row: EndpointRow): SettingTexts =>
  settingTexts((_, setting) => textOf(setting.show?.(row, false), setting));

/** The settings as the API takes them. @throws ApiError 400 for texts that cannot be read */
export function settingsBody(texts: SettingTexts): Record<string, unknown> {
  const body: Record<string, unknown> = {}, errors: FieldError[] = [];
  for (const [name, { default: usual, plain: { choices, parse } }] of entriesOf()) {
    // A browser sends each line break as CRLF.
    const text = texts[name]!.replaceAll("\r\n", "\n"), value = text === "" ? usual ?? null : parse?.(text);
    if (isUnreadable(value)) errors.push({ path: name, message: value.problem });
    else if (text !== "" || usual === undefined || choices?.[""]) {
      body[name] = value === undefined ? text : value;
    }
  }
  if (errors.length > 0) throw invalidRequest(errors);
  return body;
}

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
const isSectionUsed = ({ section, texts, place, error }: SectionProps): boolean =>
  entriesOf(section).some(([name, setting]) =>
    error(name) !== undefined || !["", defaultText(place, name, setting)].includes(texts[name]!)
  );

export function SettingFields({ section, texts, place, error, own }: SectionProps): Html {
  return entriesOf(section).map(([name, setting]) => {
    const { help, choices, input } = { ...setting.plain, ...own?.[name] };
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
          ? <textarea id={name} name={name} rows={3} {...input} {...aria}>{`\n${text}`}</textarea>
          : <input id={name} name={name} {...input} value={text} {...aria} />}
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
  { section, row, own, labels }: {
    section: Section;
    row: EndpointRow;
    own?: BySetting<Html>;
    labels?: BySetting<string>;
  },
): Html {
  const texts = settingTextsOf(row);
  return entriesOf(section).map(([name, { label, plain: { choices } }]) => {
    const text = texts[name]!, words = choices ? choices[text] ?? choices[""] : text || "Not set";
    return <Fact label={labels?.[name] ?? label}>{own?.[name] === undefined ? words : own[name]}</Fact>;
  });
}

/** A row of an endpoint's settings. It is left out while it has no value. */
export function Fact({ label, children }: { label: string; children?: Html }): Html {
  if (!children) return null;
  return (
    <>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </>
  );
}
