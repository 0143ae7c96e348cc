/** An endpoint's retry schedule, timeout and success statuses: their fields in the form, and their rows in its settings. */
import {
  type DeliverySettingName,
  deliverySettingNames,
  type DeliverySettings,
} from "../../../../actors/accounts/endpoints/settings/delivery_settings.ts";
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

export const RETRY_LABELS: Record<keyof RetryTexts, string> = {
  retry_schedule: "Retry schedule",
  timeout_seconds: "Timeout in seconds",
  success_statuses: "Success statuses",
  catch_up: "After an outage",
};

const CATCH_UP_WORDS = { on: "Catch up: send waiting retries early", off: "Keep the retry schedule" };

/** The settings as a form holds them. Empty: not set. */
export type RetryTexts = Record<DeliverySettingName | "catch_up", string>;

const NAMES = [...deliverySettingNames, "catch_up"] as const;

export const retryTexts = (textOf: (name: string) => string): RetryTexts =>
  Object.fromEntries(NAMES.map((name) => [name, textOf(name)])) as RetryTexts;

export const retryTextsOf = (row: EndpointRow): RetryTexts => ({
  retry_schedule: row.retry_schedule ? formatSchedule(row.retry_schedule) : "",
  timeout_seconds: String(row.timeout_seconds ?? ""),
  success_statuses: row.success_statuses?.join(", ") ?? "",
  catch_up: row.catch_up === false ? "off" : "",
});

/** As the API takes them. @throws ApiError 400 for text that cannot be read */
export function retryBody(texts: RetryTexts): DeliverySettings & { catch_up: boolean } {
  const errors: FieldError[] = [];
  const refuse = (path: DeliverySettingName, message: string): null => (errors.push({ path, message }), null);
  const parsed = texts.retry_schedule === "" ? { schedule: null } : parseSchedule(texts.retry_schedule);
  const body = {
    retry_schedule: "problem" in parsed ? refuse("retry_schedule", parsed.problem) : parsed.schedule,
    timeout_seconds: texts.timeout_seconds === ""
      ? null
      : parseDuration(texts.timeout_seconds) ?? refuse("timeout_seconds", "must be a number of seconds"),
    success_statuses: texts.success_statuses === ""
      ? null
      : parseStatuses(texts.success_statuses) ?? refuse("success_statuses", STATUS_LIST_RULE),
    catch_up: texts.catch_up !== "off",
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
  { texts, standard, place, error, help }: {
    help: Html;
    texts: RetryTexts;
    /** The service's schedule. */
    standard: RetrySchedule;
    place: Place;
    error: (name: string) => string | undefined;
  },
): Html {
  const parsed = parseSchedule(texts.retry_schedule);
  const cut = "schedule" in parsed ? shorterRetention(parsed.schedule, place) : null;
  const field = (name: DeliverySettingName, hint: string, attributes: Record<string, string | number>) => (
    <Field id={name} label={RETRY_LABELS[name]} hint={hint} error={error(name)}>
      <input id={name} name={name} value={texts[name]} {...attributes} {...described(name, error(name))} />
    </Field>
  );
  return (
    <details class="group" open={NAMES.some((name) => texts[name] !== "")}>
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
        <Field
          id="catch_up"
          label={RETRY_LABELS.catch_up}
          hint="A catch-up begins when the endpoint succeeds again. It uses none of the scheduled attempts."
          error={error("catch_up")}
        >
          <select id="catch_up" name="catch_up" {...described("catch_up", error("catch_up"))}>
            <option value="">{CATCH_UP_WORDS.on}</option>
            <option value="off" selected={texts.catch_up === "off"}>{CATCH_UP_WORDS.off}</option>
          </select>
        </Field>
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
      <dt>{RETRY_LABELS.retry_schedule}</dt>
      <dd>
        {describeSchedule(schedule)}
        {row.retry_schedule ? "." : " (default)."} {shorterRetention(schedule, place)}
      </dd>
      <dt>{RETRY_LABELS.catch_up}</dt>
      <dd>{CATCH_UP_WORDS[row.catch_up === false ? "off" : "on"]}</dd>
      <dt>Timeout</dt>
      <dd>{timeoutMsOf(row) / SECOND_MS} s{row.timeout_seconds ? "" : " (default)"}</dd>
      <dt>{RETRY_LABELS.success_statuses}</dt>
      <dd>{describeStatuses(row.success_statuses)}</dd>
    </>
  );
}
