/** The row of a recovery that is about to start. */
import type { EndpointId, Ids } from "../../../../lib/ids.ts";
import type { Loss, RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { begin } from "./losses.ts";

export interface NewRecoveryDeps {
  now(): number;
  ids: Ids;
}

/** Times of occurrence, Unix ms, half-open. Without `until`: up to now. */
export interface RecoverySelection {
  what: readonly Loss[];
  types?: readonly string[] | null | undefined;
  since?: number | null | undefined;
  until?: number | null | undefined;
  /** See `RecoveryRow`. */
  by_attempts?: true;
  resend?: true;
  stored?: RecoveryRow["stored"];
}

export function newRecovery(
  d: NewRecoveryDeps,
  endpoint: EndpointId,
  { what, types, since, until, by_attempts, resend, stored }: RecoverySelection,
): RecoveryRow {
  const now = d.now();
  const row: RecoveryRow = {
    id: d.ids.next("recovery"),
    endpoint,
    what: [...what],
    types: types ? [...types] : null,
    since: since ?? null,
    until: until ?? now + 1,
    ...by_attempts && { by_attempts },
    ...resend && { resend },
    ...stored && { stored },
    state: "running",
    stopped_by: null,
    ...{ count: 0, queued: 0, delivered: 0, failed: 0, gone: 0, failures: 0 },
    from: "",
    open: [],
    created_at: now,
    updated_at: now,
  };
  return { ...row, from: begin(row) };
}
