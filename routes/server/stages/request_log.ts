/** The log line and the metrics of each request. */
import type { Id } from "../../../lib/ids.ts";
import type { Client } from "../../../lib/listen/client.ts";
import type { LogFields } from "../../../lib/runtime/log.ts";
import type { Services } from "../services.ts";

export type Env = { Bindings: Partial<Client>; Variables: { requestId: Id<"request">; started: number } };

const KNOWN_METHODS = new Set(["GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"]);

export function note(
  { requestId, started }: Env["Variables"],
  method: string,
  route: string,
  status: number,
  code: string,
  services: Services,
  key: { id: string } | null,
  rejected?: LogFields,
): void {
  const ms = Math.max(0, services.now() - started);
  tell({ id: requestId, method, route, status, code, ms, key_id: key?.id, rejected }, services);
}

interface Answered {
  id: Id<"request">;
  method: string;
  route: string;
  status: number;
  code: string;
  ms: number;
  key_id?: string | undefined;
  /** What is logged of the request's rejected events. */
  rejected?: LogFields | undefined;
}

/** Writes one log line and two metrics for a request. They name the route's pattern, never the path itself. */
export function tell(
  { id, method, route, status, code, ms, key_id, rejected }: Answered,
  { metrics, log }: Services,
): void {
  const known = KNOWN_METHODS.has(method) ? method : "other";
  const labels = { route, method: known, status: `${Math.floor(status / 100)}xx`, code };
  metrics.count("http_requests_total", labels);
  metrics.observe("http_ms", ms, labels);
  const fields = { request_id: id, route, method: known, status, code, ms, key_id };
  log.info("http_request", rejected === undefined ? fields : { ...fields, ...rejected });
}
