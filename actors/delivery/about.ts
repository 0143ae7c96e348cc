/** What a fault is about, for its log line: the ids of an endpoint and an event, as far as it is one alone (P1). */
import type { LogFields } from "../../lib/runtime/log.ts";
import type { Job } from "../../lib/store/rows/jobs.ts";

export type About = Pick<LogFields, "endpoint_id" | "event_id" | "event_key">;

export function aboutJob(job: Job): About {
  if (job.kind === "fanout") return job.events.length === 1 ? { event_key: job.events[0] } : {};
  return { endpoint_id: job.endpoint, ...job.items.length === 1 && { event_id: job.items[0]!.id } };
}
