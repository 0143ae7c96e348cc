/** An endpoint's retry schedule, timeout and success statuses: their fields in the form, and their rows in its settings. */
import { type EndpointPatch, SETTINGS } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { timeoutMsOf } from "../../../../actors/delivery/attempts/attempt_rules.ts";
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import { DEADLINE_MS, MAX_DEADLINE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { DAY_S, type RetrySchedule, spanOf } from "../../../../lib/retries/schedule.ts";
import {
  describeSchedule,
  describeSpan,
  formatSchedule,
  parseDuration,
  parseSchedule,
} from "../../../../lib/retries/schedule_text.ts";
import {
  describeStatuses,
  parseStatuses,
  STATUS_LIST_RULE,
} from "../../../../lib/retries/success_statuses.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../reach.ts";
import { described, Field } from "../../ui.tsx";
import type { Html } from "../../table.ts";
import { isSectionUsed, SettingFields, SettingRows, type SettingTexts } from "./plain_settings.tsx";

export const RETRY_NAMES = ["retry_schedule", "timeout_seconds", "success_statuses"] as const;
type RetryName = (typeof RETRY_NAMES)[number];

/** The settings as a form holds them. Empty: not set. */
export type RetryTexts = Record<RetryName, string>;

export const retryTexts = (textOf: (name: string) => string): RetryTexts =>
  Object.fromEntries(RETRY_NAMES.map((name) => [name, textOf(name)])) as RetryTexts;

export const retryTextsOf = (row: EndpointRow): RetryTexts => ({
  retry_schedule: row.retry_schedule ? formatSchedule(row.retry_schedule) : "",
  timeout_seconds: String(row.timeout_seconds ?? ""),
  success_statuses: row.success_statuses?.join(", ") ?? "",
});

/** As the API takes them. @throws ApiError 400 for text that cannot be read */
export function retryBody(texts: RetryTexts): EndpointPatch {
  const errors: FieldError[] = [];
  const refuse = (path: RetryName, message: string): null => (errors.push({ path, message }), null);
  const parsed = texts.retry_schedule === "" ? { schedule: null } : parseSchedule(texts.retry_schedule);
  const body = {
    retry_schedule: "problem" in parsed ? refuse("retry_schedule", parsed.problem) : parsed.schedule,
    timeout_seconds: texts.timeout_seconds === ""
      ? null
      : parseDuration(texts.timeout_seconds) ?? refuse("timeout_seconds", "must be a number of seconds"),
    success_statuses: texts.success_statuses === ""
      ? null
      : parseStatuses(texts.success_statuses) ?? refuse("success_statuses", STATUS_LIST_RULE),
  };
  if (errors.length > 0) throw invalidRequest(errors);
  return body;
}

/** A warning when the tenant's events are deleted before the schedule ends. Else null. */
function shorterRetention(schedule: RetrySchedule, { tenant }: Place): string | null {
  const keptS = (tenant?.policy.retention.events_days ?? Infinity) * DAY_S;
  return spanOf(schedule) > keptS
    ? `Events are kept for ${describeSpan(keptS)}, so retries end before the schedule does.`
    : null;
}

export function RetryFields(
  { texts, settings, standard, place, error, help }: {
    help: Html;
    texts: RetryTexts;
    settings: SettingTexts;
    /** The service's schedule. */
    standard: RetrySchedule;
    place: Place;
    error: (name: string) => string | undefined;
  },
): Html {
  const parsed = parseSchedule(texts.retry_schedule);
  const cut = "schedule" in parsed ? shorterRetention(parsed.schedule, place) : null;
  const field = (name: RetryName, hint: string, attributes: Record<string, string | number>) => (
    <Field id={name} label={SETTINGS[name].label} hint={hint} error={error(name)}>
      <input id={name} name={name} value={texts[name]} {...attributes} {...described(name, error(name))} />
    </Field>
  );
  const plain = { section: "retries", texts: settings, place, error } as const;
  return (
    <details class="group" open={RETRY_NAMES.some((name) => texts[name] !== "") || isSectionUsed(plain)}>
      <summary>Retries and timeout</summary>
      <div class="form">
        {field(
          "retry_schedule",
          cut ??
            `Delays between attempts, such as 30s, 5m, 2h, or none for a single attempt. Empty: ${
              describeSchedule(standard)
            }.`,
          { autocapitalize: "off", spellcheck: "false" },
        )}
        <SettingFields {...plain} />
        {field(
          "timeout_seconds",
          `How long the receiver has to respond, up to ${MAX_DEADLINE_MS / SECOND_MS}. Empty: ${
            DEADLINE_MS / SECOND_MS
          }.`,
          { type: "number", min: 1, max: MAX_DEADLINE_MS / SECOND_MS },
        )}
        {field(
          "success_statuses",
          "Statuses that count as delivered in addition to 2xx, such as 302 for Google Apps Script or 409 for a " +
            "duplicate. A redirect is never followed.",
          {},
        )}
        {help}
      </div>
    </details>
  );
}

/** @param schedule the one in force */
export function RetryRows(
  { row, schedule, place }: { row: EndpointRow; schedule: RetrySchedule; place: Place },
): Html {
  return (
    <>
      <dt>{SETTINGS.retry_schedule.label}</dt>
      <dd>
        {describeSchedule(schedule)}
        {row.retry_schedule ? "." : " (default)."} {shorterRetention(schedule, place)}
      </dd>
      <SettingRows section="retries" row={row} />
      <dt>Timeout</dt>
      <dd>{timeoutMsOf(row) / SECOND_MS} s{row.timeout_seconds ? "" : " (default)"}</dd>
      <dt>{SETTINGS.success_statuses.label}</dt>
      <dd>{describeStatuses(row.success_statuses)}</dd>
    </>
  );
}
