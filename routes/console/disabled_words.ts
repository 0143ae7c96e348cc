/** What pages say about an endpoint that the service has disabled. */
import { DISABLED_REASONS, type DisabledReason } from "../../lib/failures/disabled_reasons.ts";
import { CHAT_SERVICES, serviceOf } from "../../lib/destinations/chat/services.ts";
import type { Endpoint } from "./reach.ts";

type Disabled = Pick<Endpoint, "row" | "health">;

/** Whether its last failure was at a URL that it no longer has. */
export const hasNewUrl = ({ row, health }: Disabled): boolean =>
  row.url_replaced_at !== undefined && row.url_replaced_at >= (health?.last_failure_at ?? 0);

export const NEW_URL = "Its URL has changed since. Enable it and deliver what it missed.";

/** Why it is disabled, and what to do. */
export function disabledText(endpoint: Disabled, reason: DisabledReason): string {
  if (hasNewUrl(endpoint)) return NEW_URL;
  const service = serviceOf(endpoint.row);
  if (reason !== "gone" || service === null) return DISABLED_REASONS[reason];
  return `${CHAT_SERVICES[service].title} says that this webhook or its channel is gone. ` +
    "Create a new webhook and save its URL here, then enable the endpoint and deliver what it missed.";
}
