/** An endpoint's own retry schedule, timeout and success statuses: what may be given, and how it is stored. */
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
import { MAX_SUCCESS_STATUSES, STATUS_RULE, whyReserved } from "../../../../lib/retries/success_statuses.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

const MAX_TIMEOUT_S = MAX_DEADLINE_MS / SECOND_MS;
const TIMEOUT_RULE = `must be a whole number of seconds from 1 to ${MAX_TIMEOUT_S}`;

const delay = z.int(DELAY_RULE).min(MIN_DELAY_S, DELAY_RULE).max(MAX_DELAY_S, DELAY_RULE);
const status = z.int(STATUS_RULE).min(200, STATUS_RULE).max(499, STATUS_RULE).superRefine(
  (given, context) => {
    const message = whyReserved(given);
    if (message !== null) context.addIssue({ code: "custom", message });
  },
);

/** What may be given. */
export const deliverySettings = {
  retry_schedule: z.array(delay, "must be an array of seconds, such as [30, 300, 7200]")
    .max(MAX_RETRIES, COUNT_RULE)
    .refine((schedule) => spanOf(schedule) <= MAX_SCHEDULE_S, SPAN_RULE)
    .nullable().meta({
      description:
        "Seconds from each failed attempt to the next, at most 14 days in all. `[]`: one attempt. " +
        "Null: the service's schedule. A change applies from each delivery's next failure on.",
    }),
  timeout_seconds: z.int(TIMEOUT_RULE).min(1, TIMEOUT_RULE).max(MAX_TIMEOUT_S, TIMEOUT_RULE).nullable().meta({
    description: "How long the receiver has to respond. Null: 15.",
  }),
  success_statuses: z.array(status, "must be an array of HTTP statuses, such as [302]")
    .max(MAX_SUCCESS_STATUSES).nullable().meta({
      description:
        "Statuses that count as delivered in addition to 2xx: any 3xx or 4xx except 401, 407, 408, " +
        "410 and 429. A redirect is never followed.",
    }),
};

export type DeliverySettingName = keyof typeof deliverySettings;
export type DeliverySettings = { [K in DeliverySettingName]: z.output<(typeof deliverySettings)[K]> };

export const deliverySettingNames = Object.keys(deliverySettings) as DeliverySettingName[];

/** What a response holds: the columns without bounds, null where one is not set. */
export const deliverySettingsOf = (row: EndpointRow): DeliverySettings => ({
  retry_schedule: row.retry_schedule ?? null,
  timeout_seconds: row.timeout_seconds ?? null,
  success_statuses: row.success_statuses ?? null,
});

/** The row with the given settings. A column that was never set stays absent. */
export function withDeliverySettings(
  row: EndpointRow,
  given: Partial<DeliverySettings>,
): EndpointRow {
  for (const name of deliverySettingNames) {
    const value = given[name];
    if (value === undefined || value === null && row[name] === undefined) continue;
    row = { ...row, [name]: value };
  }
  return row;
}
