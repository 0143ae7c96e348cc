/** A tenant's policy in responses, and which keys may set which of its fields. */
import * as z from "zod";
import type { FieldError } from "../../../lib/errors.ts";
import { DAY_S, spanOf } from "../../../lib/retries/schedule.ts";
import { describeSpan } from "../../../lib/retries/schedule_text.ts";
import type { Uses } from "../../server/table.ts";
import { WHEN_ABSENT } from "../../../actors/accounts/tenants/policy.ts";
import { endpointDefaults, type policyPatch, unknownTypes } from "../../../lib/settings/tenant_policy.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { deliveryRules, deliveryRulesOf, type Policy } from "../../../lib/store/rows/tenants.ts";
import { scopeDenied } from "../../server/scope.ts";

export const policyShown = z.object({
  webhook_text_bytes: z.int(),
  retention: z.object({ events_days: z.int() }),
  events_per_second: z.int().nullable(),
  event_bytes_per_second: z.int().nullable(),
  storage_quota_bytes: z.int().nullable(),
  max_endpoints: z.int().nullable(),
  keep_answers: z.boolean(),
  readable_secrets: z.boolean(),
  require_verification: z.boolean(),
  internal_targets: z.boolean(),
  endpoint_defaults: z.object(endpointDefaults.shape),
  endpoint_events: z.boolean(),
  endpoint_max_per_second: z.number().nullable(),
  delivery_rules: deliveryRules,
  unknown_types: unknownTypes,
});

export const showPolicy = (policy: Policy): z.output<typeof policyShown> => ({
  ...WHEN_ABSENT,
  ...policy,
  delivery_rules: deliveryRulesOf(policy),
});

export const LIMIT_FIELDS = [
  "events_per_second",
  "event_bytes_per_second",
  "storage_quota_bytes",
  "max_endpoints",
] as const;

/**
 * The limits protect the service from its tenants, so no tenant or partner sets them. Nor does a tenant make its own
 * secrets readable: a stolen key could.
 * @throws ApiError 403
 */
export function checkMaySet(key: KeyRow, policy: z.output<typeof policyPatch> = {}): void {
  if (LIMIT_FIELDS.some((name) => policy[name] !== undefined) && key.level !== "platform") {
    throw scopeDenied("the limits of a tenant need a platform-level key");
  }
  if (policy.readable_secrets && key.level !== "platform" && key.level !== "partner") {
    throw scopeDenied("readable_secrets needs a platform or partner key");
  }
}

export const policyWarnings = z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
  description: "Present if the request sets a retention period that retries can outlast.",
});

/** Somebody may shorten the period to keep a promise of deletion, and must know what that does not cover. */
export function warningsOfPolicy(
  { scheduleOf }: Uses<"scheduleOf">,
  patch: z.output<typeof policyPatch> | undefined,
): { warnings?: FieldError[] } {
  const span = spanOf(scheduleOf());
  if (span <= (patch?.retention?.events_days ?? Infinity) * DAY_S) return {};
  const message = `is shorter than the ${
    describeSpan(span)
  } of retries, so an event stays until its last retry`;
  return { warnings: [{ path: "policy.retention.events_days", message }] };
}
