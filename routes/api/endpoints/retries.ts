/** An endpoint's retry schedule, timeout and success statuses, as the API shows them: its own, and those in force. */
import * as z from "zod";
import { catchUpSetting } from "../../../actors/accounts/endpoints/settings/catch_up.ts";
import { deliverySettingsOf } from "../../../actors/accounts/endpoints/settings/delivery_settings.ts";
import { timeoutMsOf } from "../../../actors/delivery/attempts/attempt_rules.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { DAY_S, spanOf } from "../../../lib/retries/schedule.ts";
import { describeSpan } from "../../../lib/retries/schedule_text.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { Services } from "../../server/services.ts";

export const retriesShown = {
  retry_schedule: z.array(z.int()).nullable().meta({
    description: "The endpoint's own retry schedule. Null: the service's.",
  }),
  timeout_seconds: z.int().nullable().meta({ description: "The endpoint's own timeout. Null: the default." }),
  success_statuses: z.array(z.int()).nullable().meta({
    description: "Statuses that count as delivered, like 2xx.",
  }),
  ...catchUpSetting,
  effective_retry_schedule: z.array(z.int()).meta({
    description: "The effective backoff schedule: seconds from each failed attempt to the next.",
  }),
  effective_timeout_seconds: z.int().meta({ description: "The effective timeout." }),
};

export const showRetries = (
  { scheduleOf }: Pick<Services, "scheduleOf">,
  row: EndpointRow,
): z.infer<z.ZodObject<typeof retriesShown>> => ({
  ...deliverySettingsOf(row),
  catch_up: row.catch_up ?? true,
  effective_retry_schedule: [...scheduleOf(row)],
  effective_timeout_seconds: timeoutMsOf(row) / SECOND_MS,
});

/** Warns of an own schedule that lasts longer than the tenant keeps its events. */
export async function scheduleWarnings(
  { kv }: Pick<Services, "kv">,
  row: EndpointRow,
): Promise<FieldError[]> {
  if (!row.retry_schedule || row.tenant_id === null) return [];
  const days = (await kv.get(tenantKeys.tenant(row.tenant_id))).value?.policy.retention.events_days;
  const span = spanOf(row.retry_schedule);
  if (days === undefined || span <= days * DAY_S) return [];
  return [{
    path: "retry_schedule",
    message: `lasts ${describeSpan(span)}, but events are kept for ${describeSpan(days * DAY_S)}: ` +
      "a delivery ends as event_unavailable once its event is gone",
  }];
}
