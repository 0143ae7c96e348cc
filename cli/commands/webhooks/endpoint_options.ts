/**
 * The options that `pylota-webhooks endpoints create` and `update` share. Plain settings come from their declarations, and a
 * setting with richer input adds its `OptionGroup` to `GROUPS`.
 */
import { plainSettings } from "../../../actors/accounts/endpoints/settings/all.ts";
import { rateWords } from "../../../lib/text/rate_words.ts";
import { describeSchedule } from "../../../lib/retries/schedule_text.ts";
import { describeStatuses } from "../../../lib/retries/success_statuses.ts";
import type { Json } from "../../api.ts";
import { CommandLineError, type Line, type Option } from "../../command.ts";
import { authOptions } from "./options/auth_options.ts";
import { basicOptions } from "./options/basic_options.ts";
import { destinationOptions } from "./options/destination_options.ts";
import { labelOptions } from "./options/label_options.ts";
import type { OptionGroup, ShownLine } from "./option_group.ts";
import { plainOptions } from "./options/plain_options.ts";
import { tlsOptions } from "./options/tls_options.ts";
import { receiverOptions } from "./options/receiver_options.ts";

const { description: _, max_per_second, ...general } = plainSettings("general");

const rateLines = ({ max_per_second: own, effective_max_per_second: rate = own }: Json): ShownLine[] => [
  ["rate limit", rate && `${rateWords(rate)}${own ? "" : " (the tenant's)"}`],
];

function retryLines(webhook: Json): ShownLine[] {
  const { effective_retry_schedule: schedule, effective_timeout_seconds: timeout } = webhook;
  const origin = (own: unknown): string => own === null ? " (default)" : "";
  return [
    ["schedule", schedule && describeSchedule(schedule) + origin(webhook.retry_schedule)],
    ["timeout", timeout && `${timeout} s${origin(webhook.timeout_seconds)}`],
    ["success", describeStatuses(webhook.success_statuses)],
  ];
}

/** In the order of the help and of `show`. */
const GROUPS: readonly OptionGroup[] = [
  basicOptions,
  plainOptions(general),
  receiverOptions,
  plainOptions(plainSettings("receiver")),
  plainOptions(plainSettings("format")),
  plainOptions({ max_per_second }, rateLines),
  plainOptions(plainSettings("retries"), retryLines),
  authOptions,
  tlsOptions,
  labelOptions,
  destinationOptions,
];

export const ENDPOINT_OPTIONS: Readonly<Record<string, Option>> = Object.fromEntries(
  GROUPS.flatMap(({ options }) => Object.entries(options)),
);

const UNSET_FIELDS = new Map(GROUPS.flatMap(({ unset }) => Object.entries(unset ?? {})));
const UNSET_NAMES = [...UNSET_FIELDS.keys()].join(", ");

export const UNSET: Option = { value: "NAME", about: `remove a setting: ${UNSET_NAMES}`, many: true };

/** The request body: only the fields that the command line sets or unsets. @throws CommandLineError, Refused */
export async function endpointFields(line: Line): Promise<Record<string, unknown>> {
  const body: Record<string, unknown> = {};
  for (const group of GROUPS) {
    for (const [field, value] of Object.entries(await group.fields(line))) {
      if (value !== undefined) body[field] = value;
    }
  }
  for (const name of line.all("unset").flatMap((names) => names.split(",")).map((name) => name.trim())) {
    const field = UNSET_FIELDS.get(name);
    if (field === undefined) throw new CommandLineError(`--unset must be one of ${UNSET_NAMES}`);
    if ((body[field] ?? null) !== null) throw new CommandLineError(`${name} cannot be both set and unset`);
    body[field] = null;
  }
  return body;
}

export const settingLines = (webhook: Json): ShownLine[] => GROUPS.flatMap((group) => group.show(webhook));
