/** The failure index. `actors/delivery/attempts/failure_index.ts` explains it. */
import type { AttemptId, EndpointId, EventKey } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";

export const FAILURE_STATUSES = ["failed", "dead"] as const;
export type FailureStatus = typeof FAILURE_STATUSES[number];

/** `open`: a retry or a replay is to come. `ended`: none is, and the last attempt did not succeed. */
export type UndeliveredStage = "open" | "ended";

export const failureKeys = {
  failure: (
    endpoint: EndpointId,
    status: FailureStatus,
    id: AttemptId,
  ): Key<true> => ["failure", endpoint, status, id],
  failuresWith: (endpoint: EndpointId, status: FailureStatus): Prefix<true> => ["failure", endpoint, status],
  failuresOf: (endpoint: EndpointId): Prefix<true> => ["failure", endpoint],
  failures: (): Prefix<true> => ["failure"],
  undelivered: (
    endpoint: EndpointId,
    stage: UndeliveredStage,
    event: EventKey,
  ): Key<true> => ["undelivered", endpoint, stage, event],
  undeliveredIn: (
    endpoint: EndpointId,
    stage: UndeliveredStage,
  ): Prefix<true> => ["undelivered", endpoint, stage],
  undeliveredOf: (endpoint: EndpointId): Prefix<true> => ["undelivered", endpoint],
  allUndelivered: (): Prefix<true> => ["undelivered"],
};
