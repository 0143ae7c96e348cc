/** An endpoint's badge, and an attempt's result in words. */
import { causeText } from "../../lib/destinations/causes.ts";
import type { Delivery } from "./shapes.ts";
import { StatusBadge } from "./ui/kit.ts";
import type { Html } from "./table.ts";
import { endpointStatus, type StatusFacts } from "../../actors/delivery/endpoints/status.ts";

export const EndpointBadge = (
  { endpoint, now, quiet = false }: { endpoint: StatusFacts; now: number; quiet?: boolean },
): Html => <StatusBadge status={endpointStatus(endpoint, now).status} quiet={quiet} />;

/** `204`, `503`, or why there was no answer: `timeout`, `no connection` */
export const outcomeText = (
  { status, http_status, error, cause }: Delivery,
): string =>
  status === "skipped"
    ? "skipped by the code"
    : http_status !== null
    ? String(http_status)
    : causeText(cause)?.label ?? (error === "connect" ? "no connection" : error?.replaceAll("_", " ") ?? "–");
