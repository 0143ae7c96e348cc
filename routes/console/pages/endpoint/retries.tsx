/** What the form and the settings of an endpoint say about the retry schedule and the timeout that are in force. */
import { SETTINGS } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { timeoutMsOf } from "../../../../actors/delivery/attempts/attempt_rules.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { DAY_S, type RetrySchedule, spanOf } from "../../../../lib/retries/schedule.ts";
import { describeSchedule, describeSpan, parseSchedule } from "../../../../lib/retries/schedule_text.ts";
import { describeStatuses } from "../../../../lib/retries/success_statuses.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { SettingRows } from "./plain_settings.tsx";

/** A warning when the tenant's events are deleted before the schedule ends. Else null. */
function shorterRetention(schedule: RetrySchedule, { tenant }: Place): string | null {
  const keptS = (tenant?.policy.retention.events_days ?? Infinity) * DAY_S;
  return spanOf(schedule) > keptS
    ? `Events are kept for ${describeSpan(keptS)}, so retries end before the schedule does.`
    : null;
}

/** @param standard the service's schedule */
export function scheduleHelp(text: string, standard: RetrySchedule, place: Place): string {
  const parsed = parseSchedule(text);
  return ("schedule" in parsed ? shorterRetention(parsed.schedule, place) : null) ??
    `${SETTINGS.retry_schedule.plain?.help} Empty: ${describeSchedule(standard)}.`;
}

/** @param schedule the one in force */
export function RetryRows(
  { row, schedule, place }: { row: EndpointRow; schedule: RetrySchedule; place: Place },
): Html {
  const origin = (own: unknown): string => own ? "" : " (default)", cut = shorterRetention(schedule, place);
  const own = {
    retry_schedule: `${describeSchedule(schedule)}${origin(row.retry_schedule)}. ${cut ?? ""}`,
    timeout_seconds: `${timeoutMsOf(row) / SECOND_MS} s${origin(row.timeout_seconds)}`,
    success_statuses: row.destination ? null : describeStatuses(row.success_statuses),
  };
  return <SettingRows section="retries" row={row} own={own} labels={{ timeout_seconds: "Timeout" }} />;
}
