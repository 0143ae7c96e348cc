/**
 * The index of troubled endpoints (`actors/incidents/index/`). It holds ids and codes only (P1).
 *
 *   ["trouble", "whk_1"]    { as_of: 1790000000000, failure: { error: "connect", cause: "connection_refused", … } }
 *   ["given_up", "whk_1"]   { events: 6, hour: 1789999200000, replays: "00000000000000a10000", left: 0 }
 *
 * The commit that records a failed attempt, or disables an endpoint, also writes the endpoint's entry. A success writes
 * nothing, so an entry can outlive the trouble. Readers take the status from the endpoint's own rows.
 */
import * as z from "zod";
import type { EndpointId } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { type AttemptRow, attemptRow } from "./attempts.ts";
import { ms } from "./columns.ts";
import type { HealthRow } from "./endpoints.ts";

/** What a diagnosis needs of a failed attempt. */
const failure = attemptRow.pick({
  id: true,
  error: true,
  cause: true,
  http_status: true,
  duration_ms: true,
  created_at: true,
  event_type: true,
  tenant_id: true,
  missing_form: true,
});
export type Failure = z.infer<typeof failure>;

export const troubleEntry = z.object({
  /** The health's `last_failure_at` when the entry was written. If that is later now, `failure` is outdated. */
  as_of: ms,
  failure: failure.nullable(),
});
export type TroubleEntry = z.infer<typeof troubleEntry>;

/** An entry whose failure readers have to look up. */
export const UNEXPLAINED: TroubleEntry = { as_of: 0, failure: null };

export const isCurrentEntry = (entry: TroubleEntry | undefined, health: HealthRow | null): boolean =>
  entry !== undefined && entry.as_of >= (health?.last_failure_at ?? 0);

export function troubleEntryOf(health: HealthRow | null, failed: AttemptRow | null): TroubleEntry {
  const as_of = health?.last_failure_at ?? 0;
  if (failed === null) return { as_of, failure: null };
  const { id, error, cause, http_status, duration_ms, created_at, event_type, tenant_id, missing_form } =
    failed;
  return {
    as_of,
    failure: {
      id,
      error,
      http_status,
      duration_ms,
      created_at,
      event_type,
      tenant_id,
      ...cause && { cause },
      ...missing_form && { missing_form },
    },
  };
}

/**
 * Of `events` that were given up, the last of them in `hour`, `left` had not been resent when the endpoint's `replays` row
 * had this versionstamp. With `estimated`, only the newest of them were looked up.
 */
export const givenUpRow = z.object({
  events: z.int(),
  hour: ms,
  replays: z.string(),
  left: z.int(),
  estimated: z.literal(true).optional(),
});
export type GivenUpRow = z.infer<typeof givenUpRow>;

export const troubleKeys = {
  entry: (endpoint: EndpointId): Key<TroubleEntry> => ["trouble", endpoint],
  entries: (): Prefix<TroubleEntry> => ["trouble"],
  givenUp: (endpoint: EndpointId): Key<GivenUpRow> => ["given_up", endpoint],
};
