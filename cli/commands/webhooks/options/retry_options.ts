/** An endpoint's retry schedule, timeout and success statuses on the command line. */
import { describeSchedule, parseDuration, parseSchedule } from "../../../../lib/retries/schedule_text.ts";
import {
  describeStatuses,
  parseStatuses,
  STATUS_LIST_RULE,
} from "../../../../lib/retries/success_statuses.ts";
import { CommandLineError } from "../../../command.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";
import type { Json } from "../../../api.ts";

function scheduleOf(text: string | undefined): number[] | undefined {
  if (text === undefined) return undefined;
  const parsed = parseSchedule(text);
  if ("problem" in parsed) throw new CommandLineError(`--retry-schedule ${parsed.problem}`);
  return parsed.schedule;
}

function timeoutOf(text: string | undefined): number | undefined {
  const seconds = text === undefined ? undefined : parseDuration(text.trim());
  if (seconds === null) throw new CommandLineError("--timeout must be a number of seconds, such as 30");
  return seconds;
}

function statusesOf(text: string | undefined): number[] | undefined {
  const statuses = text === undefined ? undefined : parseStatuses(text);
  if (statuses === null) throw new CommandLineError(`--success-statuses ${STATUS_LIST_RULE}`);
  return statuses;
}

export const retryOptions: OptionGroup = {
  options: {
    "retry-schedule": {
      value: "30s,5m,2h",
      about: "delays between attempts, or none (default: the service's)",
    },
    timeout: { value: "SECONDS", about: "how long the receiver has to respond, 1 to 30 (default 15)" },
    "success-statuses": { value: "302,409", about: "statuses that count as delivered, in addition to 2xx" },
  },
  unset: {
    "retry-schedule": "retry_schedule",
    timeout: "timeout_seconds",
    "success-statuses": "success_statuses",
  },
  fields: (line) => ({
    retry_schedule: scheduleOf(line.text("retry-schedule")),
    timeout_seconds: timeoutOf(line.text("timeout")),
    success_statuses: statusesOf(line.text("success-statuses")),
  }),
  show(webhook: Json): ShownLine[] {
    const { effective_retry_schedule: schedule, effective_timeout_seconds: timeout } = webhook;
    const origin = (own: unknown): string => own === null ? " (default)" : "";
    return [
      ["schedule", schedule && describeSchedule(schedule) + origin(webhook.retry_schedule)],
      ["timeout", timeout && `${timeout} s${origin(webhook.timeout_seconds)}`],
      ["success", describeStatuses(webhook.success_statuses)],
    ];
  },
};
