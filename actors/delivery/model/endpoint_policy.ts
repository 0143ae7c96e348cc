/** What a tenant's policy changes about its own endpoints. It is applied when they are read, and never stored. Pure. */
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type DeliveryRules, deliveryRulesOf, type Policy } from "../../../lib/store/rows/tenants.ts";

export interface EffectiveEndpoint extends EndpointRow {
  /** Its `max_per_second` is the tenant's `endpoint_max_per_second`. */
  inherits_rate?: true;
  /** It gets none of the events that the service creates itself. */
  service_events?: false;
  /** Its tenant's `delivery_rules`. Absent: they have always been `standard`. */
  rules?: DeliveryRules;
  /** Its tenant has `internal_targets`. */
  internal_targets?: true;
}

/** Whether it may use `PM_INTERNAL_TARGETS`. A platform endpoint always may, and a partner's never. */
export const mayBeInternal = (row: EffectiveEndpoint): boolean =>
  row.tenant_id === null ? row.partner_id === null : row.internal_targets === true;

const rulesOf = (policy: Policy | undefined): DeliveryRules | undefined =>
  policy && deliveryRulesOf(policy) === "svix" ? "svix" : policy?.delivery_rules;

/** The row itself, unless the policy changes something. @param policy undefined: it is no tenant's endpoint */
export function withPolicy(row: EndpointRow, policy: Policy | undefined): EffectiveEndpoint {
  const rate = row.max_per_second ? undefined : policy?.endpoint_max_per_second;
  const isQuiet = policy?.endpoint_events === false;
  // Chats and other destinations are no receivers that were written for Svix.
  const rules = row.integration || row.destination ? undefined : rulesOf(policy);
  if (rate === undefined && !isQuiet && rules === undefined && !policy?.internal_targets) return row;
  return {
    ...row,
    ...rate !== undefined && { max_per_second: rate, inherits_rate: true },
    ...isQuiet && { service_events: false },
    ...rules && { rules },
    ...policy?.internal_targets && { internal_targets: true },
  };
}

/** The endpoint's own settings. */
export function withoutPolicy(
  { inherits_rate, service_events: _, rules: __, internal_targets: ___, ...row }: EffectiveEndpoint,
): EndpointRow {
  return inherits_rate ? { ...row, max_per_second: null } : row;
}

/** Whether endpoints that were read under one policy are right under the other. */
export const sameForEndpoints = (a: Policy | undefined, b: Policy | undefined): boolean =>
  a?.endpoint_max_per_second === b?.endpoint_max_per_second && a?.endpoint_events === b?.endpoint_events &&
  rulesOf(a) === rulesOf(b) && a?.internal_targets === b?.internal_targets;
