/**
 * The history of endpoints' incidents. A resolved one has a row in each scope that sees it. The rows hold ids and codes
 * (P1), and earlier releases ignore them.
 *
 *   ["incident_begun", "whk_1", 1790000000000]          { since: 1790000000000, failure: { http_status: 502, … }, … }
 *   ["incident_resolved", "platform", "01K6….whk_1.failing"] { status: "failing", since, ended_at, failure, … }
 */
import { type EndpointId, type PartnerId, type TenantId, ulidFloor } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import type { AttemptRow } from "./attempts.ts";
import type { DelayCause } from "./delays.ts";
import type { ScopeName } from "./tenants.ts";

export const RESOLVED_KEPT_DAYS = 90;
export const RESOLVED_KEPT_MS: number = RESOLVED_KEPT_DAYS * DAY_MS;

/** An endpoint has begun to fail. That is over once its health has another `last_success_at`. */
export interface BegunIncident {
  since: number;
  failure: Pick<AttemptRow, "http_status" | "error" | "cause">;
  last_success_at: number | null;
}

export interface ResolvedIncident extends Pick<BegunIncident, "since"> {
  /** Null: its transformation failed, so there was no attempt. */
  failure: BegunIncident["failure"] | null;
  endpoint: EndpointId;
  tenant: TenantId | null;
  status: "failing" | "degraded";
  /** The types that were the last to fail. None: the incident was not about certain types. */
  types: string[];
  /** Its events waited too long. It has no `failure` then. */
  delay?: DelayCause;
  ended_at: number;
}

export const resolvedKeys = {
  begun: (endpoint: EndpointId, since: number): Key<BegunIncident> => ["incident_begun", endpoint, since],
  begunOf: (endpoint: EndpointId): Prefix<BegunIncident> => ["incident_begun", endpoint],
  resolvedOf: (scope: ScopeName): Prefix<ResolvedIncident> => ["incident_resolved", scope],
};

/** The tenant's key is the last, because a deletion finds the others through its row. */
export const keysOfResolved = (
  { endpoint, tenant, status, ended_at }: ResolvedIncident,
  partner: PartnerId | null,
): Key<ResolvedIncident>[] =>
  (["platform", partner, tenant] as const).filter((scope) => scope !== null)
    .map((scope) => [...resolvedKeys.resolvedOf(scope), `${ulidFloor(ended_at)}.${endpoint}.${status}`]);
