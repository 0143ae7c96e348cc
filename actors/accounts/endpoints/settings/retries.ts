/** An endpoint's own retry schedule, timeout and success statuses. */
import * as z from "zod";
import { MAX_DEADLINE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import {
  COUNT_RULE,
  DELAY_RULE,
  MAX_DELAY_S,
  MAX_RETRIES,
  MAX_SCHEDULE_S,
  MIN_DELAY_S,
  SPAN_RULE,
  spanOf,
} from "../../../../lib/retries/schedule.ts";
import { formatSchedule, parseDuration, parseSchedule } from "../../../../lib/retries/schedule_text.ts";
import {
  MAX_SUCCESS_STATUSES,
  parseStatuses,
  STATUS_LIST_RULE,
  STATUS_RULE,
  whyReserved,
} from "../../../../lib/retries/success_statuses.ts";
import { nullableColumn, setting } from "./setting.ts";

const MAX_TIMEOUT_S = MAX_DEADLINE_MS / SECOND_MS;
const TIMEOUT_RULE = `must be a whole number of seconds from 1 to ${MAX_TIMEOUT_S}`;

const delay = z.int(DELAY_RULE).min(MIN_DELAY_S, DELAY_RULE).max(MAX_DELAY_S, DELAY_RULE);
const status = z.int(STATUS_RULE).min(200, STATUS_RULE).max(499, STATUS_RULE).superRefine(
  (given, context) => {
    const message = whyReserved(given);
    if (message !== null) context.addIssue({ code: "custom", message });
  },
);

const RETRY = { audit: "value", feature: "delivery_settings", kinds: "all", since: null } as const;

export const retrySettings = {
  retry_schedule: setting({
    label: "Retry schedule",
    traits: { ...RETRY, change: null },
    given: z.array(delay, "must be an array of seconds, such as [30, 300, 7200]").max(MAX_RETRIES, COUNT_RULE)
      .refine((schedule) => spanOf(schedule) <= MAX_SCHEDULE_S, SPAN_RULE).nullable().meta({
        description:
          "Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. " +
          "Null: the service's schedule. A change applies from each delivery's next failure on.",
      }).optional(),
    ...nullableColumn("retry_schedule"),
    shown: z.array(z.int()).nullable().meta({
      description: "The endpoint's own retry schedule. Null: the service's.",
    }),
    plain: {
      section: "retries",
      help: "Delays between attempts, such as 30s, 5m, 2h, or none for a single attempt.",
      parse(text) {
        const parsed = parseSchedule(text);
        return "problem" in parsed ? parsed : parsed.schedule;
      },
      format: formatSchedule,
      option: { value: "30s,5m,2h", about: "delays between attempts, or none (default: the service's)" },
    },
  }),
  timeout_seconds: setting({
    label: "Timeout in seconds",
    traits: { ...RETRY, change: "timeout" },
    given: z.int(TIMEOUT_RULE).min(1, TIMEOUT_RULE).max(MAX_TIMEOUT_S, TIMEOUT_RULE).nullable().meta({
      description:
        "How long the receiver has to respond. Null: 15, or 30 if the tenant's `delivery_rules` are `svix`.",
    }).optional(),
    ...nullableColumn("timeout_seconds"),
    shown: z.int().nullable().meta({ description: "The endpoint's own timeout. Null: the default." }),
    plain: {
      section: "retries",
      help: `How long the receiver has to respond, up to ${MAX_TIMEOUT_S}.`,
      input: { type: "number", min: 1, max: MAX_TIMEOUT_S },
      parse: (text) => parseDuration(text.trim()) ?? { problem: "must be a number of seconds" },
      option: {
        name: "timeout",
        value: "SECONDS",
        about: "how long the receiver has to respond, 1 to 30 (default 15)",
        example: "30",
      },
    },
  }),
  success_statuses: setting({
    label: "Success statuses",
    traits: { ...RETRY, change: "success_statuses", kinds: "receiver" },
    given: z.array(status, "must be an array of HTTP statuses, such as [302]").max(MAX_SUCCESS_STATUSES)
      .nullable()
      .meta({
        description:
          "Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, " +
          "410 and 429. A redirect is never followed.",
      }).optional(),
    ...nullableColumn("success_statuses"),
    shown: z.array(z.int()).nullable().meta({ description: "Statuses that count as delivered, like 2xx." }),
    plain: {
      section: "retries",
      help:
        "Statuses that count as delivered in addition to 2xx, such as 302 for Google Apps Script or 409 for a " +
        "duplicate. A redirect is never followed.",
      input: { placeholder: "Only 2xx" },
      parse: (text) => parseStatuses(text) ?? { problem: STATUS_LIST_RULE },
      format: (statuses: number[]) => statuses.join(", "),
      option: { value: "302,409", about: "statuses that count as delivered, in addition to 2xx" },
    },
  }),
};
