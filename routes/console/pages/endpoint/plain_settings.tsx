/** The plain settings of an endpoint as people meet them: their words, their inputs in the form, their rows on the endpoint's page. */
import * as z from "zod";
import {
  type SettingName,
  settingNames,
  settings,
} from "../../../../actors/accounts/endpoints/settings/plain.ts";
import { parseRate, rateWords } from "../../../../lib/rate_words.ts";
import type { EffectiveEndpoint } from "../../../../actors/delivery/model/endpoint_policy.ts";
import { described, Field } from "../../ui.tsx";

const RATE_HINT = "A rate limit, including retries and replays: 0.5 is 30 a minute.";

/** `choices`: the words for each value. The empty one is "not set". */
export const SETTING_WORDS: Record<
  SettingName,
  { label: string; hint: string; choices?: Record<string, string> }
> = {
  description: { label: "Description", hint: "What this endpoint is for." },
  max_per_second: {
    label: "Requests a second",
    hint: `${RATE_HINT} Empty: concurrency adapts to its response time.`,
  },
  ordering: {
    label: "Order",
    hint:
      "An owner is what events are about, such as one invoice. While one of its events fails, its later ones wait. Other owners are not blocked.",
    choices: { "": "None", owner: "One by one for each owner" },
  },
  on_dead: {
    label: "After a lost event",
    hint:
      "Only with ordering. Lost: its last attempt failed, or the endpoint was disabled. A stopped owner waits until someone resends or skips that event.",
    choices: { "": "Send the next event", stop: "Stop its owner" },
  },
};

/** The settings as a form holds them. Empty: not set. */
export type SettingTexts = Record<SettingName, string>;

export const settingTexts = (valueOf: (name: SettingName) => unknown): SettingTexts =>
  Object.fromEntries(settingNames.map((name) => [name, String(valueOf(name) ?? "")])) as SettingTexts;

/** The attributes of a setting's input, from the bounds that the API keeps it to. */
function inputOf(name: SettingName) {
  // A number input drops a decimal comma in some browsers.
  if (name === "max_per_second") return { inputmode: "decimal" as const };
  const { type, maxLength, minimum, maximum } = z.toJSONSchema(settings[name].unwrap());
  return type === "string" ? { maxlength: maxLength } : { type: "number", min: minimum, max: maximum };
}

/** The settings as the API takes them. What is no number goes as it is, for the API to refuse. */
export const settingsBody = (texts: SettingTexts) =>
  Object.fromEntries(settingNames.map((name) => {
    if (name === "max_per_second") return [name, parseRate(texts[name]) ?? (texts[name].trim() || null)];
    // A browser sends each line break as CRLF.
    const text = texts[name].replaceAll("\r\n", "\n"),
      number = inputOf(name).type === "number" ? Number(text) : NaN;
    return [name, text === "" ? null : Number.isFinite(number) ? number : text];
  }));

export function SettingFields(
  { texts, tenantRate, error }: {
    texts: SettingTexts;
    /** The tenant's `endpoint_max_per_second`. */
    tenantRate?: number | undefined;
    error: (name: string) => string | undefined;
  },
) {
  const hintOf = (name: SettingName): string =>
    name === "max_per_second" && tenantRate !== undefined
      ? `${RATE_HINT} Empty: ${rateWords(tenantRate)}, the default here.`
      : SETTING_WORDS[name].hint;
  return (
    <>
      {settingNames.map((name) => (
        <Field id={name} {...SETTING_WORDS[name]} hint={hintOf(name)} error={error(name)}>
          {SETTING_WORDS[name].choices
            ? (
              <select id={name} name={name} {...described(name, error(name))}>
                {Object.entries(SETTING_WORDS[name].choices).map(([value, text]) => (
                  <option value={value} selected={value === texts[name]}>{text}</option>
                ))}
              </select>
            )
            // An input would drop the line breaks. HTML drops the first one of a textarea.
            : /[\n\r]/.test(texts[name])
            ? (
              <textarea id={name} name={name} rows={3} {...inputOf(name)} {...described(name, error(name))}>
                {`\n${texts[name]}`}
              </textarea>
            )
            : (
              <input
                id={name}
                name={name}
                {...inputOf(name)}
                value={texts[name]}
                {...described(name, error(name))}
              />
            )}
        </Field>
      ))}
    </>
  );
}

/** The description has no row: it stands under the page's title. */
const IN_ROWS: SettingName[] = settingNames.filter((name) => name !== "description");

function wordsFor(name: SettingName, value: string | number): string | number {
  if (name === "max_per_second" && typeof value === "number") return rateWords(value);
  const { choices } = SETTING_WORDS[name];
  return choices === undefined ? value || "Not set" : choices[value] ?? choices[""]!;
}

export function SettingRows({ row }: { row: EffectiveEndpoint }) {
  return (
    <>
      {IN_ROWS.filter((name) => name !== "on_dead" || row.ordering).map((name) => (
        <>
          <dt>{SETTING_WORDS[name].label}</dt>
          <dd>
            {wordsFor(name, row[name] ?? "")}
            {name === "max_per_second" && row.inherits_rate ? " (default)" : ""}
          </dd>
        </>
      ))}
    </>
  );
}
