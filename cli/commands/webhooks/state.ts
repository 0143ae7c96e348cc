/** An endpoint's state and audience in words. */
import type { Json } from "../../api.ts";
import { isUnverified } from "./options/receiver_options.ts";

export function stateOf(webhook: Json): string {
  if (!webhook.enabled) return `disabled (${webhook.disabled_reason})`;
  if (isUnverified(webhook)) return "unverified";
  return webhook.paused_at ? "paused" : webhook.throttled_until ? "throttled" : "enabled";
}

/** Whose events an endpoint of no tenant receives. Null for a tenant's. */
export const audienceOf = ({ tenant_id, partner_id }: Json): string | null =>
  tenant_id ? null : partner_id ? `all customers of the partner ${partner_id}` : "all customers";
