/** The parts for settings that are one line of text or one choice. They follow from the settings' declarations. */
import {
  plainSettings,
  type SettingName,
  SETTINGS,
} from "../../../../../actors/accounts/endpoints/settings/all.ts";
import { isUnreadable, type PlainInput } from "../../../../../actors/accounts/endpoints/settings/setting.ts";
import { timeoutMsOf } from "../../../../../actors/delivery/attempts/attempt_rules.ts";
import { MAX_CHANNEL_CHARS, MAX_CHANNELS } from "../../../../../lib/events/channels.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { SECOND_MS } from "../../../../../lib/limits.ts";
import { rateWords } from "../../../../../lib/text/rate_words.ts";
import { formatSchedule, summarizeSchedule } from "../../../../../lib/retries/schedule_text.ts";
import type { Section } from "../../../../../lib/store/rows/endpoint_flags.ts";
import { deliveryRulesOf } from "../../../../../lib/store/rows/tenants.ts";
import { typed } from "../../../forms/fields.tsx";
import { Input, type InputSpec } from "./input.tsx";
import type { EndpointForm, Part } from "./part.ts";

export function defaultTimeoutSeconds(
  { place: { tenant }, kind }: Pick<EndpointForm, "place" | "kind">,
): number {
  const rules = tenant && kind === "webhook" ? deliveryRulesOf(tenant.policy) : "standard";
  return timeoutMsOf({ rules }) / SECOND_MS;
}

/** What a field says beyond its declaration, because it depends on the tenant or the service. */
const OVERRIDES: { [Name in SettingName]?: (f: EndpointForm, help: string) => Partial<InputSpec> } = {
  description: () => ({ optional: true, hint: null }),
  max_per_second({ place }) {
    const rate = place.tenant?.policy.endpoint_max_per_second;
    return { placeholder: rate ? `${rateWords(rate)} (default)` : "Automatic" };
  },
  timeout_seconds: (f) => ({ placeholder: String(defaultTimeoutSeconds(f)) }),
  require_verification: ({ place }) =>
    place.tenant?.policy.require_verification ? { choices: { "": "Required for every new URL" } } : {},
  retry_schedule({ c, row }, help) {
    const schedule = c.services.scheduleOf(row ?? undefined);
    return {
      placeholder: formatSchedule(c.services.scheduleOf()),
      hint: `${help} In use: ${summarizeSchedule(schedule)}.`,
    };
  },
};

function textOf(value: unknown, { choices = {}, parse, format = String }: PlainInput): string {
  if (typeof value === "boolean") return Object.keys(choices).find((text) => parse?.(text) === value) ?? "";
  return value === null || value === undefined ? "" : format(value as never);
}

export function plainPart(name: SettingName): Part {
  const { label, show, default: usual } = SETTINGS[name], plain = SETTINGS[name].plain!;
  const { help, choices, input, parse } = plain;
  return {
    setting: name,
    labels: { [name]: label },
    render(f) {
      const spec = { name, label, hint: help, choices, attributes: input, ...OVERRIDES[name]?.(f, help) };
      const unset = String(spec.placeholder ?? input?.placeholder ?? "None");
      const text = textOf(f.row && show?.(f.row, false), plain);
      return <Input f={f} {...spec} stored={spec.choices && !spec.choices[text] ? "" : text} unset={unset} />;
    },
    read({ c: { form }, row }) {
      // A browser sends each line break as CRLF.
      const text = typed(form, name).replaceAll("\r\n", "\n");
      if (text === "") {
        const resets = row !== null && form.has(name) && (usual === undefined || choices?.[""]);
        return resets ? { [name]: usual ?? null } : {};
      }
      const value = parse?.(text);
      if (isUnreadable(value)) throw malformed(value.problem, name);
      return { [name]: value === undefined ? text : value };
    },
    // The form shows no indexes, so an error about one name of a list quotes that name.
    locate({ path, message }, { c }) {
      if (!path.startsWith(`${name}.`)) return false;
      const index = Number(path.split(".")[1]),
        entry = index < MAX_CHANNELS && Object(parse?.(typed(c.form, name)))[index];
      const quoted = typeof entry === "string" ? `${JSON.stringify(entry.slice(0, MAX_CHANNEL_CHARS))} ` : "";
      return { path: name, message: quoted + message };
    },
  };
}

/** @param except a setting that the form has in another place */
export const plainParts = (section: Section, except?: SettingName): Part[] =>
  (Object.keys(plainSettings(section)) as SettingName[]).filter((name) => name !== except).map(plainPart);
