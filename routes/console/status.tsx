/** What states are called, and how bad they are. */
import { FAILING_FROM } from "../../actors/delivery/endpoints/outage.ts";
import { throttledUntil } from "../../actors/delivery/endpoints/throttle.ts";
import { causeText } from "../../lib/destinations/causes.ts";
import { type EndpointRow, isUnverified } from "../../lib/store/rows/endpoints.ts";
import type { RetrySchedule } from "../../lib/retries/schedule.ts";
import type { Endpoint } from "./reach.ts";
import type { Delivery } from "./shapes.ts";
import { Pill, StatusBadge, type Tone } from "./ui/kit.ts";
import type { Html } from "./table.ts";
import { endpointStatus, type StatusFacts } from "../../actors/accounts/endpoints/status.ts";

export { FAILING_FROM };

export interface Health {
  tone: Tone;
  word: string;
}

export function healthOf({ row, health, codeFails, onlySkips }: Endpoint, now: number): Health {
  if (row.deleted_at !== null) return { tone: "idle", word: "Deleted" };
  if (!row.enabled) return disabled(row);
  if (row.paused_at) return { tone: "warn", word: isUnverified(row) ? "Unverified" : "Paused" };
  const streak = health?.consecutive_failures ?? 0;
  if (streak >= FAILING_FROM) return { tone: "bad", word: "Failing" };
  if (codeFails) return { tone: "bad", word: "Code fails" };
  if (throttledUntil(row, now) !== null) return { tone: "warn", word: "Throttled" };
  if (streak > 0) return { tone: "warn", word: "Unsteady" };
  if (onlySkips) return { tone: "idle", word: "Code skips events" };
  if (health === null || health.last_success_at === null) return { tone: "idle", word: "No deliveries" };
  return { tone: "ok", word: "Healthy" };
}

const disabled = ({ disabled_reason: reason }: EndpointRow): Health =>
  reason === null || reason === "manual"
    ? { tone: "idle", word: "Disabled" }
    : { tone: "bad", word: `Disabled: ${reason}` };

export function HealthPill({ endpoint, now }: { endpoint: Endpoint; now: number }): Html {
  const { tone, word } = healthOf(endpoint, now);
  return <Pill tone={tone}>{word}</Pill>;
}

export const EndpointBadge = (
  { endpoint, now, quiet = false }: { endpoint: StatusFacts; now: number; quiet?: boolean },
): Html => <StatusBadge status={endpointStatus(endpoint, now)} quiet={quiet} />;

/** `204`, `503`, or why there was no answer: `timeout`, `no connection` */
export const outcomeText = (
  { status, http_status, error, cause }:
    & Pick<Delivery, "http_status" | "error" | "cause">
    & Partial<Pick<Delivery, "status">>,
): string =>
  status === "skipped"
    ? "skipped by the code"
    : http_status !== null
    ? String(http_status)
    : causeText(cause)?.label ?? (error === "connect" ? "no connection" : error?.replaceAll("_", " ") ?? "–");

/**
 * `3 of 13`, counted within its run, or `early, after 3 of 13` for one that used none. A test is never tried again.
 * @param schedule the one in force. The attempt may have been made under a longer one.
 */
export function attemptText(
  d: Pick<Delivery, "early" | "scheduled_attempts" | "event_type" | "status">,
  schedule: RetrySchedule,
): string {
  if (d.event_type === "webhook.test") return "1 of 1";
  const k = d.scheduled_attempts;
  return `${d.early ? "early, after " : ""}${k} of ${
    Math.max(schedule.length + 1, d.status === "failed" ? k + 1 : k)
  }`;
}
