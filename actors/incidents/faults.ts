/** Keeps a fault of the service apart from a customer's receiver that is down. Pure. */
import { MINUTE_MS } from "../../lib/limits.ts";
import { outageSince } from "../delivery/endpoints/outage.ts";
import type { Surveyed, Trouble } from "./trouble.ts";

/** Who has to act: the service's operator, the application that sends the events, or an endpoint's owner. */
export const FAULTS = ["service", "sender", "receiver"] as const;
export type Fault = typeof FAULTS[number];

/** The causes that the last failed attempt explains. */
const OF_FAILURES: readonly Trouble["cause"][] = [
  "failing",
  "degraded",
  "backoff",
  "blocked",
  "stopped",
  "given_up",
];

/** The form that the sender has left out, if that is why the endpoint's events fail. */
export function missingFormOf({ cause, last, degraded }: Trouble): { type: string; version: string } | null {
  const version = last?.error === "missing_form" && OF_FAILURES.includes(cause)
    ? last.missing_form
    : undefined;
  if (version === undefined || degraded?.types.some(({ type }) => type !== last!.event_type)) return null;
  return { type: last!.event_type, version };
}

export function faultOf(trouble: Trouble): Fault {
  const { cause, last } = trouble;
  if (missingFormOf(trouble) !== null) return "sender";
  const isOurs = cause === "own_fault" || cause === "held_up" ||
    cause === "failing" && last?.error === "secret_unavailable";
  return isOurs ? "service" : "receiver";
}

export const RECENT_OUTAGE_MS = 15 * MINUTE_MS;
/** `WebhooksManyReceiversDown` in `ops/alerts.yml` has the same thresholds, and a test compares them. */
export const WIDESPREAD = { tenants: 10, share: 0.02 } as const;

/** Tenants are counted, so that one customer with many endpoints pages nobody. */
export interface Outages {
  /** Tenants with a receiver that is down. */
  tenants: number;
  /** Tenants with a receiver that went down within `RECENT_OUTAGE_MS`. */
  recent: number;
  /** So many went down at once that they probably share a cause, which may be the service's network. */
  widespread: boolean;
}

export function outagesOf(endpoints: readonly Surveyed[], now: number): Outages {
  const down = new Set<string>(), recent = new Set<string>();
  for (const { row, health, status, reason } of endpoints) {
    if (health === null || status === "disabled" || status === "paused") continue;
    // An endpoint with few events has an outage long before it has enough failures to be shown as failing.
    if (reason !== "attempts_failing" && outageSince(health) === null) continue;
    const owner = row.tenant_id ?? row.partner_id ?? row.id;
    down.add(owner);
    if (health.failing_since! > now - RECENT_OUTAGE_MS) recent.add(owner);
  }
  const widespread = recent.size >= Math.max(WIDESPREAD.tenants, WIDESPREAD.share * down.size);
  return { tenants: down.size, recent: recent.size, widespread };
}

/** @param shown the incidents that the caller's key may see */
export function serviceStateOf(
  { incidents, outages }: { incidents: readonly { fault: Fault }[]; outages: Outages },
  shown: readonly { fault: Fault }[],
  isDelivering: boolean,
): "ok" | "unknown" | "incident" {
  const isOurs = ({ fault }: { fault: Fault }): boolean => fault === "service";
  if (!isDelivering || outages.widespread || shown.some(isOurs)) return "incident";
  return incidents.some(isOurs) ? "unknown" : "ok";
}

export const widespreadText = ({ recent }: Pick<Outages, "recent">): string =>
  `The receivers of ${recent.toLocaleString("en-US")} tenants began to fail in the last ${
    RECENT_OUTAGE_MS / MINUTE_MS
  } minutes.`;

export const WIDESPREAD_ADVICE =
  "They may share a cause. Check the service's network, and recent changes to your events.";
