/**
 * The queues of an endpoint. A Deliver job waits in one of them until it is claimed:
 *
 *   ["job", "whk_1", 1790000300000, "01K6…"]            a retry
 *   ["job", "whk_1/deferred", 1790000020000, "01K6…"]   deliveries that found their lane full
 *   ["job_wake", 1790000020000, "whk_1"]                when the pump has to look at these queues
 *
 * The pump reads a queue only up to the first job that cannot start. So jobs that are admitted on different terms
 * have different queues, which prevents head-of-line blocking. All queues of an endpoint form one range of keys.
 */
import type { EndpointId } from "../../ids.ts";
import type { KvKey } from "../key.ts";
import { type DeliverJob, isLow, isRetry, isUrgent, type QueueName } from "../rows/jobs.ts";

export function queueOf({ endpoint, items, early, cancelled }: DeliverJob): QueueName {
  if (cancelled) return `${endpoint}/cancelled`;
  if (items.some(isUrgent)) return `${endpoint}/urgent`;
  const kind = items.some(({ replay }) => replay) ? "/replay" : isForward({ items }) ? "/forward" : "";
  const priority = items.every(isLow) ? "/low" : kind;
  // A shared host may hold back retries, but no first attempt.
  return `${endpoint}${priority}${early ? "/deferred" : items.every(isRetry) ? "" : "/first"}`;
}

/** Whether the queue is one in which first attempts wait for room. */
export const holdsUntried = (queue: QueueName): boolean =>
  queue.endsWith("/deferred") && !queue.includes("/forward");

/** Whether a catch-up has brought some of the job's deliveries forward. */
export const isForward = ({ items }: Pick<DeliverJob, "items">): boolean =>
  items.some(({ forward }) => forward !== undefined);

/** The endpoint whose range has this job key. Null: the key is in a shard. */
export const endpointOfKey = ([, queue]: KvKey): EndpointId | null =>
  typeof queue === "string" ? queue.split("/")[0] as EndpointId : null;
