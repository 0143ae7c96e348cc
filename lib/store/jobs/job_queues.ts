/**
 * The queues of an endpoint. From store format 8 on, a Deliver job waits in one of them until it is claimed:
 *
 *   ["job", "whk_1", 1790000300000, "01K6…"]            a retry
 *   ["job", "whk_1/deferred", 1790000020000, "01K6…"]   deliveries that found their lane full
 *   ["job_wake", 1790000020000, "whk_1"]                when the pump has to look at these queues
 *
 * The pump reads a queue only up to the first job that cannot start. So jobs that are admitted on different terms
 * have different queues, which prevents head-of-line blocking. All queues of an endpoint form one range of keys.
 */
import type { EndpointId } from "../../ids.ts";
import { allowsVersion, COMPACT_VERSION } from "../versions/formats.ts";
import type { KvKey } from "../key.ts";
import { type DeliverJob, isUrgent, type QueueName } from "../rows/jobs.ts";
import type { Schema } from "../versions/schema.ts";

/**
 * Where unclaimed Deliver jobs are. `shards`: among all other jobs, as an older release expects. `moving`: new jobs
 * go to the queues, and old jobs may still be in the shards. `queues`: the old jobs have moved.
 */
export type JobLayout = "shards" | "moving" | "queues";

export function layoutOf(schema: Pick<Schema, "version" | "jobsQueued"> | undefined): JobLayout {
  if (!allowsVersion(schema, COMPACT_VERSION)) return "shards";
  return schema === undefined || schema.jobsQueued ? "queues" : "moving";
}

export function queueOf({ endpoint, items, early, cancelled }: DeliverJob): QueueName {
  if (cancelled) return `${endpoint}/cancelled`;
  if (items.some(isUrgent)) return `${endpoint}/urgent`;
  const priority = items.some(({ replay }) => replay) ? "/replay" : isForward({ items }) ? "/forward" : "";
  return `${endpoint}${priority}${early ? "/deferred" : ""}`;
}

/** Whether a catch-up has brought some of the job's deliveries forward. */
export const isForward = ({ items }: Pick<DeliverJob, "items">): boolean =>
  items.some(({ forward }) => forward !== undefined);

/** The endpoint whose range has this job key. Null: the key is in a shard. */
export const endpointOfKey = ([, queue]: KvKey): EndpointId | null =>
  typeof queue === "string" ? queue.split("/")[0] as EndpointId : null;
