/** The log context of a fault: the ids of its endpoint and event, where there is exactly one of each (P1). */
import type { LogFields } from "../../../lib/runtime/log.ts";
import type { Job } from "../../../lib/store/rows/jobs.ts";

export type LogContext = Pick<LogFields, "endpoint_id" | "event_id" | "event_key">;

export function logContextOf(job: Job): LogContext {
  if (job.kind === "fanout") return job.events.length === 1 ? { event_key: job.events[0] } : {};
  return { endpoint_id: job.endpoint, ...job.items.length === 1 && { event_id: job.items[0]!.id } };
}
